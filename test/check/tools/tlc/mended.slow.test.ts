// Goal: TLC runs with its patches or not at all, and a Java that cannot start it is named, with exit code 4.
// Method: run the commands with a cache of their own, and with a script in front of the real `java`.
import { copyFileSync, globSync, mkdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs"
import { delimiter, join } from "node:path"
import { beforeAll, describe, expect, test } from "vitest"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { findProgram } from "../../../../check/tools/support/findProgram.ts"
import { JarName } from "../../../../check/tools/tlc/cache.ts"
import { mended } from "../../../../check/tools/tlc/mended.ts"
import { hasJava } from "../../../support/hasJava.ts"
import { main } from "../../../support/Program.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { pinnedJar } from "../protocol/spec/jars.ts"
import { moduleWriter } from "../protocol/spec/modules.ts"

const root = join(import.meta.dirname, "../../../..")
const { write } = moduleWriter()

/** The invariant holds only with a patch. */
const module = write(
  "Halves",
  "\nEXTENDS Naturals\nVARIABLE n\nInit == n = 0\nNext == n' = n\nInv == (n - 1) \\div 2 < 0",
  "INIT Init NEXT Next INVARIANT Inv"
)
const algorithm = write("Skip", "\n(* --algorithm Skip { { skip } } *)", "SPECIFICATION Spec")

/** A cache with only the jar, and a `java` that logs its arguments and then runs the script `before`, if there is one. */
const machine = async () => {
  const home = temporaryDirectory()
  const [cache, log, before] = ["lockstep", "log", "before"].map((name) => join(home, name))
  mkdirSync(cache)
  copyFileSync(await pinnedJar(), join(cache, JarName))
  const script = `#!/bin/sh\necho "$*" >> ${log}\n[ ! -f ${before} ] || . ${before}\nexec ${
    findProgram(["java"])
  } "$@"\n`
  writeFileSync(join(home, "java"), script, { mode: 0o755 })
  const env = { ...process.env, PATH: home + delimiter + process.env.PATH, XDG_CACHE_HOME: home, TLA2TOOLS_JAR: "" }
  const run = (args, more = {}) => {
    const options = { cwd: root, env: { ...env, ...more }, encoding: "utf8" }
    const { status, stderr } = spawnSync(process.execPath, [main(), ...args], options)
    return { status, stderr }
  }
  return { before, cache, log, run }
}

describe.skipIf(!hasJava)("The patched classes (needs Java)", () => {
  test("are made once, and a corrupt copy gives no verdict", async () => {
    const { cache, log, run } = await machine()
    expect([run(["tlc", module]).status, run(["tlc", module]).status]).toEqual([0, 0])
    expect(readFileSync(log, "utf8").match(/lockstep\.Patcher/g)).toHaveLength(1)
    const [patches] = globSync(join(cache, "patches-*.jar"))
    const bytes = readFileSync(patches)
    for (const corrupt of ["", bytes.with(bytes.length >> 1, ~bytes[bytes.length >> 1])]) {
      writeFileSync(patches, corrupt)
      expect(run(["tlc", module])).toEqual({ status: 4, stderr: expect.stringContaining(`${patches} is corrupt`) })
    }
  })

  test("outlast the old archives that a start removes", async () => {
    const { cache, log, run } = await machine()
    expect(run(["tlc", module]).status).toBe(0)
    const [patches, archive] = ["patches-*", "classes-*"].map((pattern) => globSync(join(cache, pattern))[0])
    // The jar's new date calls for a new archive, as an update of Java does.
    for (const file of [patches, archive]) utimesSync(file, new Date(2020, 0), new Date(2020, 0))
    expect(run(["tlc", module]).status).toBe(0)
    expect(globSync([patches, archive])).toEqual([patches])
    expect(readFileSync(log, "utf8").match(/lockstep\.Patcher/g)).toHaveLength(1)
  })

  test("are made for each start if the cache is full", async () => {
    const { cache, log, run } = await machine()
    const fullDisk = join(temporaryDirectory(), "fullDisk.cjs")
    writeFileSync(
      fullDisk,
      `const fs = require("node:fs"), write = fs.writeFileSync
      fs.writeFileSync = (file, ...rest) => {
        if (!String(file).startsWith(${JSON.stringify(cache)})) return write(file, ...rest)
        throw Object.assign(new Error("no space left on device"), { code: "ENOSPC", syscall: "write" })
      }
      require("node:module").syncBuiltinESMExports()`
    )
    expect(run(["tlc", module], { NODE_OPTIONS: `--require ${fullDisk}` }).status).toBe(0)
    expect(globSync("*", { cwd: cache })).toEqual([JarName])
    expect(readFileSync(log, "utf8")).not.toContain("ArchiveClassesAtExit")
  })

  test("are made for each start if no cache can be written", async () => {
    const { log, run } = await machine()
    const temporary = temporaryDirectory()
    const file = join(temporary, `lockstep-cache-${process.getuid()}`)
    writeFileSync(file, "")
    expect(run(["tlc", module], { XDG_CACHE_HOME: file, TMPDIR: temporary, TLA2TOOLS_JAR: await pinnedJar() }).status)
      .toBe(0)
    expect(readFileSync(log, "utf8")).toContain("lockstep.Patcher")
    expect(globSync("**/*.jar", { cwd: temporary })).toEqual([])
  })

  test.skipIf(findProgram(["javac"]) === undefined)(
    "keep TLC's finalizer from its pool of buffers (needs a JDK)",
    async () => {
      const directory = temporaryDirectory()
      const source = `void main() throws Exception {
      try {
        var sets = tlc2.tool.fp.FPSetFactory.getFPSet(new tlc2.tool.fp.FPSetConfiguration(0.001)).init(1, ".", "set");
        ((tlc2.tool.fp.DiskFPSet) ((tlc2.tool.fp.MultiFPSet) sets).getFPSets()[0]).finalize();
        IO.print(lockstep.Fields.<Integer>get(tlc2.util.BufferedRandomAccessFile.class, "numAvailBuffs", null));
      } finally {
        System.exit(0); // A set of fingerprints starts a server, which would keep Java running.
      }
    }`
      writeFileSync(join(directory, "Pool.java"), source)
      const args = await mended({ jar: await pinnedJar(), program: "checker", directory, main: "tlc2.TLC" })
      const [patches, jar] = args[args.indexOf("-cp") + 1].split(delimiter)
      const pooled = (...jars) =>
        spawnSync("java", ["-cp", jars.join(delimiter), "Pool.java"], { cwd: directory, encoding: "utf8" }).stdout
      expect([pooled(jar, patches), pooled(patches, jar)]).toEqual([expect.stringMatching(/^[1-9]/), "0"])
    }
  )
})

describe.skipIf(!hasJava).each(["an empty", "a filled"])("With %s cache (needs Java)", (state) => {
  const commands = [
    ["tlc", module],
    ["tlc", algorithm],
    ["tlc", "one-server"],
    ["equal", "one-server"],
    ["validate", "traces/crash.ndjson"],
    ["twin", module, join(temporaryDirectory(), "twin.ts")]
  ]
  let it
  beforeAll(async () => {
    it = await machine()
    if (state === "a filled") expect(it.run(["tlc", algorithm]).status).toBeLessThan(4)
  })

  test.for(commands)("%s names an old Java", (args) => {
    writeFileSync(
      it.before,
      `[ "$1" = -version ] && echo 'openjdk version "17.0.2"' && exit; echo Invalid -Xlog option; exit 1`
    )
    expect(it.run(args)).toEqual({
      status: 4,
      stderr: expect.stringMatching(/Java 17 is too old: TLC needs Java 25 or newer\n$/)
    })
  })

  test.for(commands)("%s names an option that Java refuses", (args) => {
    writeFileSync(it.before, "")
    expect(it.run(args, { JAVA_TOOL_OPTIONS: "-XX:NoSuchFlag" }))
      .toEqual({ status: 4, stderr: expect.stringMatching(/Java could not start TLC: .*NoSuchFlag.*\n$/) })
  })
})
