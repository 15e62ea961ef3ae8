// Goal: TLC's result does not depend on what its JVM ran before.
// Method: run modules with different outcomes in one JVM, in both orders, and compare with a fresh JVM for each.
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import { spawn } from "node:child_process"
import { once } from "node:events"
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { describe, expect, test } from "vitest"
import { until } from "../../../check/tools/support/until.ts"
import { layerOf } from "../../../check/models/compare/Layer.ts"
import { loadModels, specDirectory } from "../../../check/models/table/load.ts"
import { projectJar } from "../../../check/models/compare/TlcModel.ts"
import { runTlc } from "../../../check/tools/tlc/Tlc.ts"
import { hasJava } from "../../support/hasJava.ts"
import { temporaryDirectory } from "../../support/temporary.ts"

const dir = temporaryDirectory()

const run = <A, E>(effect: Effect.Effect<A, E, NodeServices.NodeServices>) =>
  Effect.runPromise(Effect.provide(effect, NodeServices.layer))

/** Its names, numbers and values are those of other modules, too, and mean something else. */
const Small = `---- MODULE Small ----
EXTENDS Memo, Naturals, Sequences, TLC
VARIABLES servers, log
vars == <<log, servers>>
Init == servers = [s2 |-> 0, s1 |-> 0] /\\ log = <<>>
Add(s) == servers[s] < 2 /\\ servers' = [servers EXCEPT ![s] = @ + 1] /\\ log' = Append(log, s)
Next == \\E s \\in DOMAIN servers : Add(s)
Spec == Init /\\ [][Next]_vars /\\ WF_vars(Next)
Double(n) == 2 * n
Few == Memo1(Double, servers["s1"]) < 4
Comes == <>(Len(log) = 5)
Odd == servers["s2"] = 2 => log[9] = "s1"
====
`

/** Modules with configurations, and what becomes of them. */
const cases = (): ReadonlyArray<
  { readonly name: string; readonly ends: string; readonly tla: string; readonly cfg: string }
> => {
  const small = (ends: string, what: string, tla = Small) => ({
    name: `${ends}: ${what}`,
    ends,
    tla,
    cfg: `SPECIFICATION Spec\n${what}\n`
  })
  const model = (name: string) => ({
    ...layerOf(loadModels().find((spec) => spec.name === name)!).module,
    name,
    ends: "ok"
  })
  return [
    model("lost-batch"),
    small("invariant", "INVARIANT Few"),
    small("property", "PROPERTY Comes\nCHECK_DEADLOCK FALSE"),
    small("refused", "", Small.replace("Len(log)", "Length(log)")),
    model("kv-retry"),
    small("error", "INVARIANT Odd"),
    small("deadlock", "")
  ]
}

/** All that TLC says, and its graph: states and edges by their values. */
const told = async ({ cfg, tla }: { readonly tla: string; readonly cfg: string }, brief: boolean) => {
  const module = /MODULE (\w+)/.exec(tla)![1]!
  writeFileSync(join(dir, `${module}.tla`), tla)
  writeFileSync(join(dir, `${module}.cfg`), cfg)
  const states = new Map<string, string>()
  const edges: Array<readonly [string, string, string]> = []
  const graph = {
    state: (fingerprint: string, variables: unknown) => void states.set(fingerprint, JSON.stringify(variables)),
    edge: (from: string, label: string, to: string) => void edges.push([from, label, to])
  }
  const found = await run(Effect.result(Effect.gen(function*() {
    return yield* runTlc({
      jar: yield* projectJar,
      dir,
      module,
      library: fileURLToPath(specDirectory),
      workers: 1,
      brief,
      // TLC adds edges of its own where it looks for what must come.
      ...(cfg.includes("PROPERTY Comes") ? {} : { graph })
    })
  })))
  const steps = edges.map(([from, label, to]) => `${states.get(from)} ${label} ${states.get(to)}`).toSorted()
  return {
    ...(Result.isSuccess(found)
      ? { ...found.success, seconds: 0 }
      : { outcome: "refused", why: found.failure.message }),
    steps
  }
}

describe.skipIf(!hasJava)(`A reused JVM${hasJava ? "" : " (not run: no Java 25 or newer on the PATH)"}`, () => {
  test("gives the same result for each module as a fresh JVM, whatever it ran before", async () => {
    const all = []
    for (const each of cases()) all.push({ ...each, fresh: await told(each, false) })
    expect(all.map(({ fresh }) => fresh.outcome)).toEqual(all.map(({ ends }) => ends))
    for (const order of [all, all.toReversed()]) {
      for (const { fresh, name, ...module } of order)
        expect({ name, ...(await told(module, true)) }).toEqual({ name, ...fresh })
    }
  })

  test("exits with its parent process, even if the parent is killed while TLC runs", async () => {
    const temporary = join(dir, "temporary")
    mkdirSync(temporary)
    const endless = "---- MODULE Endless ----\nEXTENDS Naturals\nVARIABLE n\nInit == n = 0\nNext == n' = n + 1\n====\n"
    writeFileSync(join(dir, "Endless.tla"), endless)
    writeFileSync(join(dir, "Endless.cfg"), "INIT Init\nNEXT Next\n")
    writeFileSync(join(dir, "Ends.tla"), endless.replace("Endless", "Ends").replace("n + 1", "1 - n"))
    writeFileSync(join(dir, "Ends.cfg"), "INIT Init\nNEXT Next\n")
    const script = `
      import * as Effect from "effect/Effect"
      import * as NodeServices from "@effect/platform-node/NodeServices"
      import { projectJar } from "./check/models/compare/TlcModel.ts"
      import { runTlc } from "./check/tools/tlc/Tlc.ts"
      const [dir, module] = process.argv.slice(1)
      const tlc = Effect.flatMap(projectJar, (jar) => runTlc({ jar, dir, module, workers: 1, brief: true, onLine: console.log }))
      await Effect.runPromise(Effect.provide(tlc, NodeServices.layer))`
    for (const module of ["Ends", "Endless"]) {
      const child = spawn(process.execPath, ["--input-type=module", "-e", script, dir, module], {
        cwd: fileURLToPath(new URL("../../../", import.meta.url)),
        env: { ...process.env, TMPDIR: temporary },
        stdio: ["ignore", "pipe", "inherit"]
      })
      const ended = once(child, "close")
      let said = ""
      child.stdout.setEncoding("utf8").on("data", (text: string) => {
        said += text
        if (module === "Endless" && said.includes("initial states")) child.kill("SIGKILL")
      })
      expect(await ended).toEqual(module === "Ends" ? [0, null] : [null, "SIGKILL"])
      expect(said).toContain("initial states")
      // The last that Java does is to remove its folder.
      await until(
        "the end of Java",
        () => readdirSync(temporary).every((name) => !existsSync(join(temporary, name, "classes")))
      )
    }
  })
})
