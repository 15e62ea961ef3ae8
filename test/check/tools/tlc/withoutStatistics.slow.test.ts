// Goal: no TLC that Lockstep starts reports execution statistics.
// Method: a `java` in front of the real one records the choice that TLC's collector would read at each start.
import { NodeServices } from "@effect/platform-node"
import { Effect } from "effect"
import { readFileSync, writeFileSync } from "node:fs"
import { delimiter, join } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { findProgram } from "../../../../check/tools/support/findProgram.ts"
import { projectJar } from "../../../../check/models/compare/TlcModel.ts"
import { mainOf } from "../../../../check/tools/tlc/distributed/Main.ts"
import { hasJava } from "../../../support/hasJava.ts"
import { main } from "../../../support/Program.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const findJar = projectJar.pipe(Effect.provide(NodeServices.layer))

test.skipIf(!hasJava)("the class archive, a search and the evaluator opt out", async () => {
  const dir = temporaryDirectory()
  const log = join(dir, "starts.txt")
  const script = `#!/bin/sh
choice=none
for arg; do case "$arg" in -Duser.home=*) choice=$(cat "\${arg#*=}/.tlaplus/esc.txt");; esac; done
case "$*" in -version | *lockstep.Patcher*) ;; *) echo "$choice $*" >> "${log}";; esac
exec "${findProgram(["java"])}" "$@"
`
  writeFileSync(join(dir, "java"), script, { mode: 0o755 })
  const env = {
    ...process.env,
    PATH: `${dir}${delimiter}${process.env["PATH"]}`,
    XDG_CACHE_HOME: dir,
    TLA2TOOLS_JAR: await Effect.runPromise(findJar)
  }
  for (const command of ["tlc", "equal"]) {
    expect(spawnSync(process.execPath, [main(), command, "one-server"], { env }).status).toBe(0)
  }
  const starts = readFileSync(log, "utf8").trim().split("\n")
  expect(starts.filter((start) => !start.startsWith("NO_STATISTICS "))).toEqual([])
  for (const mark of ["-XX:ArchiveClassesAtExit", "lockstep.Main tlc2.TLC", "Oracle"])
    expect(starts.join()).toContain(mark)
})

test.skipIf(!hasJava).for(["TLCServer", "TLCWorker"] as const)("the distributed %s opts out", async (name) => {
  const choice = await Effect.runPromise(findJar.pipe(
    Effect.flatMap((jar) => mainOf(jar, name, "127.0.0.1", 0)),
    Effect.map((args) => {
      const home = args.find((arg) => arg.startsWith("-Duser.home="))!.slice("-Duser.home=".length)
      return readFileSync(join(home, ".tlaplus", "esc.txt"), "utf8")
    }),
    Effect.scoped,
    Effect.provide(NodeServices.layer)
  ))
  expect(choice).toBe("NO_STATISTICS\n")
})
