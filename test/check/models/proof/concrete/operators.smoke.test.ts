/** The evaluator's standard operators against TLC. */
import { NodeServices } from "@effect/platform-node"
import { Effect } from "effect"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { projectJar } from "../../../../../check/models/compare/projectJar.ts"
import { Evaluator, show } from "../../../../../check/models/proof/concrete/index.ts"
import { Modules, parseExpression } from "../../../../../check/models/proof/tla/index.ts"
import { spawnSync } from "../../../../../check/tools/support/childProcess.ts"
import { findProgram } from "../../../../../check/tools/support/findProgram.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const expressions = String.raw`
{<<a, b, a \div b, a % b>> : a \in -7..7, b \in 1..4}
<<1 + 7 \div 2, 9 - 7 \div 2, -7 \div 2, -7 % 3>>
<<2 * 5 % 3, 7 % 2 * 3, 1 < 7 % 4>>
{ToString(n) : n \in {-12, 0, 7, 2000000000}}
<<"a" \o "" \o "bc", <<1>> \o <<2>>>>
{1, 2} \X {"a", "b"}
{1} \X {}
{1} \X {2} \cup {<<3, 4>>}
{<<a, b>> \in (1..3) \X (1..4) : a < b /\ b # 3}
3 :> 1 + 1
3 :> "a" @@ 5 :> "b" @@ 3 :> "c"
[a |-> 1, b |-> 2] @@ [b |-> 3, c |-> 4]
([n \in {} |-> 0] @@ [a |-> 1]).a
("a" :> 1 @@ [k \in {"a", "b"} |-> 2])["b"]
<<7>> @@ <<8, 9>>
<<Head(<<4, 5>>), Head([n \in 1..2 |-> n + 1])>>
<<Tail(<<4, 5, 6>>), Tail(<<4>>)>>
<<SelectSeq(<<3, 1, 4, 3>>, LAMBDA n : n > 1), SelectSeq(<<>>, LAMBDA n : TRUE)>>
{<<a, b, <<a /= b, a =< b, a \leq b, a + 0 \geq b>>>> : a, b \in 1..2}
{<<a, b, <<a \land b, a \lor b, a \equiv b>>>> : a, b \in BOOLEAN}
{<<a, b, \lnot a \land b, \neg a \lor b \equiv a>> : a, b \in BOOLEAN}
<<{1, 2} \union {2, 3} \cup {4}, {1, 2} \intersect {2, 3}, {1} \times {2}, <<1>> \circ <<2>>>>
<<\forall n \in 1..2 : n = 1, \exists n \in 1..2 : n = 1, "/=" = "#">>
`.trim().split("\n")

/** Each list has another value if its synonym is read as a bullet. */
const bulletedLists = ["\n  /\\ FALSE\n  \\land TRUE => TRUE", "\n  \\/ TRUE\n  \\lor TRUE => FALSE"]

const evaluator = new Evaluator(new Modules({}), {})
const valueOf = (text: string): string => show(evaluator.value(parseExpression(text)))

/** The output of TLC for a module with these assumptions. */
const assume = async (claims: ReadonlyArray<string>): Promise<string> => {
  const jar = await Effect.runPromise(Effect.provide(projectJar, NodeServices.layer))
  const cwd = temporaryDirectory()
  const lines = ["---- MODULE M ----", "EXTENDS Integers, Sequences, TLC", ...claims.map((c) => `ASSUME ${c}`), "===="]
  writeFileSync(join(cwd, "M.tla"), lines.join("\n"))
  writeFileSync(join(cwd, "M.cfg"), "")
  return spawnSync("java", [`-Djava.io.tmpdir=${cwd}`, "-cp", jar, "tlc2.TLC", "M"], { cwd, encoding: "utf8" }).stdout
}

const withJava = test.skipIf(findProgram(["java"]) === undefined)

withJava("TLC gives each expression the evaluator's value (needs Java)", async () => {
  const claims = [...expressions, ...bulletedLists].map((text) => `(${text}) = ${valueOf(text)}`)
  const line = claims.join("\n").split("\n").length + 3
  // TLC stops at the first false assumption, which must be the added one.
  expect(await assume([...claims, "1 = 2"])).toMatch(new RegExp(`Assumption line ${line},.* is false`))
})

test.each(["Head(<<>>)", "Tail(<<>>)", "1 \\div 0", "1 % 0", "ToString({})"])("the evaluator refuses %s", (text) => {
  expect(() => valueOf(text)).toThrow(/expected|has no element/)
})
