// Goal: SANY knows that an expression with a standard operator changes with its variables, although the standard
// modules define many operators only by placeholders.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { execFileSync } from "../../../../../check/tools/support/childProcess.ts"
import { findProgram } from "../../../../../check/tools/support/findProgram.ts"
import { javaCommand, quickly } from "../../../../../check/tools/tlc/javaOptions.ts"
import { mended } from "../../../../../check/tools/tlc/mended.ts"
import { hasJava } from "../../../../support/hasJava.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"
import { jars, live, safe, testCases } from "./cases.ts"

const r = String.raw

/** A side of a square is chosen after the call that has `argument`. */
const square = (argument: string, inv: string): string => r`EXTENDS Naturals, TLC
VARIABLES side, area
ASSUME \A k \in 1..3 : TLCSet(k, k * k)
Cut(length, size) == length \in 1..3 /\ area' = size
Grow(length) == Cut(length, ${argument})
Init == side = 0 /\ area = 0
Next == Grow(side')
Inv == ${inv}`

const counter = (property: string): string => r`EXTENDS Naturals, FiniteSets, Randomization
VARIABLE n
Next == n' = IF n < 3 THEN n + 1 ELSE n
Spec == n = 0 /\ [][Next]_n /\ WF_n(Next)
Prop == ${property}`

/** Prints each parameter that does not count for the level of its operator. */
const omissions = `import tla2sany.semantic.*;
void main() throws Exception {
  var spec = new tla2sany.modanalyzer.SpecObj("All.tla", new util.SimpleFilenameToStream());
  var quiet = new PrintStream(OutputStream.nullOutputStream());
  util.ToolIO.out = quiet;
  tla2sany.drivers.SANY.frontEndMain(spec, "All.tla", quiet);
  for (OpDefNode operator : spec.getExternalModuleTable().getRootModule().getOpDefs()) {
    for (FormalParamNode parameter : operator.getParams()) {
      if (!operator.getBody().getLevelParams().contains(parameter)) IO.println(operator.getName() + " " + parameter.getName());
    }
  }
}`

describe.skipIf(!hasJava).each(jars)("The standard modules of the %s jar (needs Java)", (_, jarOf) => {
  testCases([
    ["a product follows each choice of its operands", square("length * length", "area = side * side"), safe, "holds"],
    ["a product reaches its last value", square("3 * length", "area # 9"), safe, "violated"],
    ["TLCGet follows each choice of its register", square("TLCGet(length)", "area # 9"), safe, "violated"],
    [
      "a product in Init follows each choice",
      r`EXTENDS Naturals
VARIABLES price, total
Order(each, sum) == each \in 1..3 /\ total = sum
Init == Order(price, 10 * price)
Next == UNCHANGED <<price, total>>
Inv == total # 30`,
      safe,
      "violated"
    ],
    ["a product is eventually 6", counter("<>(n * 3 = 6)"), live, "holds"],
    ["a product is never 7", counter("<>(n * 3 = 7)"), live, "violated"],
    ["a product does not stay small", counter("[](n * n < 5)"), live, "violated"],
    ["a product does not return to 0", counter("(n * n = 1) ~> (n * n = 0)"), live, "violated"],
    ["a primed product is an action", counter("[][n' * n' < 5]_n"), live, "violated"],
    ["the size of a random subset grows", counter("[](Cardinality(RandomSubset(n, 1..5)) < 3)"), live, "violated"]
  ], { jarOf })

  test.skipIf(findProgram(["javac"]) === undefined)(
    "omit only parameters on which no value depends (needs a JDK)",
    async () => {
      const directory = temporaryDirectory()
      // RealTime has only temporal formulas, whose level is the highest whatever their arguments are.
      const modules = "Bags, FiniteSets, Randomization, Reals, Sequences, TLC, Toolbox"
      writeFileSync(join(directory, "All.tla"), `---- MODULE All ----\nEXTENDS ${modules}\n====\n`)
      writeFileSync(join(directory, "Omissions.java"), omissions)
      const args = await mended({ jar: await jarOf(), program: "checker", directory, main: "tlc2.TLC" })
      const command = javaCommand(directory, [...quickly, "-cp", args[args.indexOf("-cp") + 1]!, "Omissions.java"])
      const lines = execFileSync(...command, { cwd: directory, encoding: "utf8" }).trim().split(/\r?\n/)
      expect([...new Set(lines)].toSorted()).toEqual(["Assert out", "Print out", "PrintT out", "TLCSet i", "TLCSet v"])
    }
  )
})
