// Goal: the oracle's JVM ends on close, on abort and with its parent, and a missing tool has one message.
// Method: a module whose step never finishes, and Node programs with their own environment.
import { spawn } from "node:child_process"
import { once } from "node:events"
import { mkdirSync, readdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test, vi } from "vitest"
import { tla } from "../../../../../check/tools/protocol/spec/index.ts"
import { execFileSync, spawnSync } from "../../../../../check/tools/support/childProcess.ts"
import { moduleWriter } from "./modules.ts"
import { hasJava } from "../../../../support/hasJava.ts"

const { directory, write } = moduleWriter()
const endless = write(
  "Endless",
  String.raw`
EXTENDS Naturals, TLC
VARIABLE x
Init == x = 0
Next == PrintT(x) /\ (\A a, b, c \in 1 .. 100000 : a + b + c > x) = TRUE /\ x' = x`
)

let programs = 0
/** Node's arguments and options for a program with `spec`, and the program's own temporary directory. */
const program = (text, env = {}) => {
  const temporary = join(directory, `tmp${programs++}`)
  mkdirSync(temporary)
  const index = new URL("../../../../../check/tools/protocol/spec/index.ts", import.meta.url)
  const source = `import { tla } from "${index}"; const spec = tla(${JSON.stringify(endless)}); ${text}`
  const options = { encoding: "utf8", env: { ...process.env, TMPDIR: temporary, ...env } }
  return { args: ["--input-type=module", "-e", source], options, temporary }
}
const failureWith = (env) => {
  const { args, options } = program("await spec.init().catch((e) => console.log(`${e.name}: ${e.message}`))", env)
  return execFileSync(process.execPath, args, options)
}
/** Waits until no process mentions the directory, and the directory is empty. */
const expectEnded = (temporary) =>
  vi.waitFor(() => {
    expect(spawnSync("ps", ["-A", "-ww", "-o", "args"], { encoding: "utf8" }).stdout).not.toContain(temporary)
    expect(readdirSync(temporary)).toEqual([])
  }, { timeout: 300_000, interval: 200 })

test("without Java, the questions are rejected with ToolMissing", () => {
  expect(failureWith({ PATH: directory })).toMatch(/^ToolMissing: no Java found.*\n$/)
})

test("a missing module or configuration throws at once", () => {
  expect(() => tla(join(directory, "Absent.tla"))).toThrow(/Absent.tla: no such file/)
  expect(() => tla(endless, { config: "absent.cfg" })).toThrow(/absent.cfg: no such file/)
})

describe.skipIf(!hasJava)("With Java", () => {
  test("a user's jar without TLC's internals is refused with ToolMissing", () => {
    const jar = join(directory, "other.jar")
    writeFileSync(jar, "tlc2/TLC.class")
    expect(failureWith({ TLA2TOOLS_JAR: jar })).toMatch(/^ToolMissing: .*other.jar does not fit.*\n$/)
  })

  test("close ends an evaluation, and rejects the open and the later questions", async () => {
    const spec = tla(endless, { onPrint: () => void spec.close() })
    await expect(spec.next([(await spec.init())[0].to])).rejects.toThrow(
      "Endless.tla: the specification has been closed"
    )
    await spec.close()
    await expect(spec.init()).rejects.toThrow("has been closed")
  })

  test("an abort ends an evaluation with the signal's reason, also before Java has started", async () => {
    const controller = new AbortController()
    await using spec = tla(endless, { signal: controller.signal, onPrint: () => controller.abort(new Error("enough")) })
    await expect(spec.next([(await spec.init())[0].to])).rejects.toThrow("enough")
    await using late = tla(endless, { signal: controller.signal })
    await expect(late.init()).rejects.toThrow("enough")
  })

  test("a JVM that cannot start rejects the questions", async () => {
    await using spec = tla(endless, { java: ["-XX:NoSuchFlag"] })
    await expect(spec.init()).rejects.toThrow(/^Java could not start TLC: .*NoSuchFlag/)
  })

  test("a program that forgets close still exits, and leaves nothing behind", async () => {
    const { args, options, temporary } = program("console.log((await spec.init()).length)")
    expect(execFileSync(process.execPath, args, options)).toBe("1\n")
    await expectEnded(temporary)
  })

  test("the JVM ends in the middle of an evaluation when its parent is killed", async () => {
    const { args, options, temporary } = program("await spec.next([(await spec.init())[0].to])")
    const parent = spawn(process.execPath, args, options)
    expect(String(await once(parent.stderr, "data"))).toBe("Endless.tla:5: 0\n")
    expect(readdirSync(temporary)).toHaveLength(1)
    parent.kill("SIGKILL")
    await expectEnded(temporary)
  })
})
