import { afterEach, expect, test, vi } from "vitest"
import { AdapterError } from "../../../../../check/tools/driver/adapter/Adapter.ts"
import type { Adapter, ProcessOptions } from "../../../../../check/tools/driver/adapter/Adapter.ts"
import { spawnAdapter } from "../../../../../check/tools/driver/adapter/spawnAdapter.ts"
import { Run } from "../../../../../check/tools/driver/run/Run.ts"
import { spawnSync } from "../../../../../check/tools/support/childProcess.ts"
import { until } from "../../../../../check/tools/support/until.ts"

const traits =
  `{"traits":{"electionTimeoutMs":300,"heartbeatMs":50,"transport":"datagrams","restart":false,"runsPerProcess":2}}`
const state = `{"state":{"term":0,"leader":false,"commit":0,"log":[]}}`

const adapters: Array<Adapter> = []

afterEach(async () => {
  vi.useRealTimers()
  vi.unstubAllEnvs()
  for (const adapter of adapters.splice(0)) await adapter.close()
})

/** An adapter that writes its process id to stderr, and runs `onTick` at a tick. */
const shell = (onTick: string, options: ProcessOptions = {}, atEnd = ""): Adapter => {
  const script = `echo $$ >&2; while read -r line; do case $line in
    *reset*) echo '${traits}';; *tick*) ${onTick};; *) echo '${state}';; esac; done; ${atEnd}`
  adapters.push(spawnAdapter("/bin/sh", ["-c", script], { timeoutMs: 600_000, ...options }))
  return adapters.at(-1)!
}

const begin = (adapter: Adapter): Promise<Run> => Run.begin(adapter, { servers: 3, seed: 1 })

const failureAtTick = async (adapter: Adapter): Promise<AdapterError> => {
  const error: unknown = await (await begin(adapter)).tick(1, 5).catch((error: unknown) => error)
  expect(error).toBeInstanceOf(AdapterError)
  return error as AdapterError
}

const pidsIn = (text: string): ReadonlyArray<string> => text.match(/^\d+$/gm) ?? []

const ended = (pid: string): Promise<void> =>
  until(
    `the end of ${pid}`,
    () => /^(Z.*)?$/.test(spawnSync("ps", ["-o", "stat=", "-p", pid], { encoding: "utf8" }).stdout.trim())
  )

test.for(
  [
    ["exits", "echo boom >&2; exit 3", "died", "exited with code 3"],
    ["is killed", "kill -9 $$", "died", "was ended by SIGKILL"],
    ["logs to stdout", "printf 'hello \\033[2J\\n'", "nonsense", `"hello \\u001b[2J", which is not JSON`],
    ["logs JSON before its reply", `printf '%s\\n%s\\n' '{"msg":"up"}' '${state}'`, "nonsense", '{"msg":"up"}'],
    ["omits the state", "echo {}", "nonsense", "state is missing"],
    ["writes two lines", `printf '%s\\n%s\\n' '${state}' '${state}'`, "flooded", "a second line"],
    ["writes an endless line", "yes | tr -d '\\n'", "flooded", "more than 16 MiB"]
  ] as const
)("an adapter that %s is reported, and ends with its children", async ([, onTick, failure, text]) => {
  const error = await failureAtTick(shell(`sleep 1000 & echo $! >&2; ${onTick}`))
  expect(error.failure).toBe(failure)
  expect(error.message).toContain(text)
  expect(error.requests.map(({ op }) => op)).toEqual(["reset", "start", "start", "start", "tick"])
  expect(pidsIn(error.stderr)).toHaveLength(2)
  for (const pid of pidsIn(error.stderr)) await ended(pid)
})

test("an adapter that hangs is ended at its timeout, and the next reset starts another process", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] })
  const onStderr = (text: string): void => void (text.includes("stuck") && vi.advanceTimersByTime(600_000))
  const adapter = shell("echo stuck >&2; sleep 1000", { onStderr })
  const error = await failureAtTick(adapter)
  vi.useRealTimers()
  expect([error.failure, error.message]).toEqual(["hung", "the adapter has not answered within 600 s"])
  await ended(pidsIn(error.stderr)[0]!)
  expect((await begin(adapter)).transcript).toHaveLength(3)
})

test("a signal ends an adapter that hangs", async () => {
  const controller = new AbortController()
  const onStderr = (text: string): void => void (text.includes("stuck") && controller.abort("interrupted"))
  const adapter = shell("echo stuck >&2; sleep 1000", { onStderr, signal: controller.signal })
  await expect((await begin(adapter)).tick(1, 5)).rejects.toBe("interrupted")
  await ended(pidsIn(adapter.stderr!())[0]!)
})

test("an adapter may write more to stderr than a pipe holds, and the end is kept", async () => {
  const { stderr } = await failureAtTick(shell("yes noise | head -c 1000000 >&2; echo last >&2; exit 1"))
  expect([stderr.length, stderr.endsWith("last\n")]).toEqual([8192, true])
})

test.for(["", "/nonexistent"])("a long reply arrives whole, with the temporary directory '%s'", async (directory) => {
  if (directory !== "") vi.stubEnv("TMPDIR", directory)
  const run = await begin(shell(`printf '{"error":"'; yes é | head -n 100000 | tr -d '\\n'; sleep 0.05; echo '"}'`))
  await run.tick(1, 5)
  expect(run.transcript.at(-1)!.outcome.error).toBe("é".repeat(100_000))
})

test("the process is replaced after runsPerProcess runs", async () => {
  let stderr = ""
  const adapter = shell(":", { onStderr: (text) => stderr += text })
  for (let n = 0; n < 5; n++) await begin(adapter)
  await adapter.close()
  expect(new Set(pidsIn(stderr)).size).toBe(3)
})

test("close ends an adapter that ignores the end of its input", async () => {
  const adapter = shell(":", {}, "sleep 1000")
  await begin(adapter)
  await adapter.close()
  await ended(pidsIn(adapter.stderr!())[0]!)
})

test.for(["lockstep-has-no-such-command", "", "/"])("the command '%s' is missing", async (command) => {
  await expect(begin(spawnAdapter(command, []))).rejects.toMatchObject({ failure: "missing" })
})

test("a command that is quoted with its arguments gets a hint", async () => {
  await expect(begin(spawnAdapter("node adapter.js", []))).rejects.toThrow("give each argument separately")
})
