// Goal: `verify` gives each run of a Maelstrom store one verdict, on what the run promised. Method: small stores.
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { join, relative } from "node:path"
import { gzipSync } from "node:zlib"
import { expect, test } from "vitest"
import type { VerifyReport } from "../../check/tools/linearizability/files/verify.ts"
import { verifyHistories } from "../../cli/common/verifying.ts"
import type { Verified } from "../../cli/common/verifying.ts"
import { flagsOf } from "../../cli/quickly.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const root = temporaryDirectory()

const START = "20250304T050607.089+0100"

/** Each operation is its process, its name, the value of its invocation and that of its completion. */
type Operations = ReadonlyArray<readonly [number, string, string, string]>

const eventsBy =
  (event: (process: number, type: string, f: string, value: string) => string) => (operations: Operations): string =>
    operations.flatMap(([p, f, sent, got]) => [event(p, "invoke", f, sent), event(p, "ok", f, got)]).join("\n")
const edn = eventsBy((p, type, f, value) => `{:type :${type}, :process ${p}, :f :${f}, :value ${value}}`)
const log = eventsBy((p, type, f, value) => `INFO  jepsen.util - ${p}\t:${type}\t:${f}\t${value}`)
const command = (args: string): string => `INFO  jepsen.core - Command line:\nlein run test ${args}\n`

const staleCounter: Operations = [[0, "add", "7", "7"], [1, "read", "nil", "0"], [1, "read", "nil", "7"]]
const staleSet: Operations = [[0, "add", "7", "7"], [1, "read", "nil", "[]"], [1, "read", "nil", "[7]"]]
const staleRegister: Operations = [
  [0, "txn", "[[:w 1 4]]", "[[:w 1 4]]"],
  [1, "txn", "[[:r 1 nil]]", "[[:r 1 nil]]"],
  [1, "txn", "[[:r 1 nil]]", "[[:r 1 4]]"]
]
const echoed = (reply: string): Operations => [[0, "echo", '"hi"', `{:type "echo_ok", :echo "${reply}"}`]]

const newStore = (): string => mkdtempSync(join(root, "store-"))

const addRun = (store: string, name: string, files: Readonly<Record<string, string>>): string => {
  const run = join(store, name, START)
  mkdirSync(join(run, "node-logs"), { recursive: true })
  for (const [file, text] of Object.entries({ "node-logs/n0.log": "started", ...files })) {
    writeFileSync(join(run, file), text, "latin1")
  }
  return run
}

const verify = (...args: ReadonlyArray<string>): Promise<Verified> =>
  verifyHistories(flagsOf(args)!, new AbortController().signal)

const reportOn = async (...args: ReadonlyArray<string>): Promise<VerifyReport> =>
  JSON.parse((await verify(...args, "--json")).text!) as VerifyReport

const verdicts = async (...args: ReadonlyArray<string>): Promise<ReadonlyArray<string>> =>
  (await reportOn(...args)).histories.map(({ model, promise, verdict }) => `${verdict} ${model}, ${promise}`)

test.each([["g-counter", staleCounter], ["pn-counter", staleCounter], ["g-set", staleSet]])(
  "the directory's name chooses %s, for every path to the run",
  async (workload, operations) => {
    const store = newStore()
    const run = addRun(store, workload, { "history.edn": edn(operations) })
    symlinkSync(run, join(store, "latest"))
    for (const path of [store, run, join(run, "history.edn"), join(store, "latest")]) {
      expect(await verdicts(path)).toEqual([`ok ${workload}, eventual consistency`])
    }
    expect((await verify(run)).text).toContain(`the run's directory names the workload ${workload}`)
  }
)

test("the logged command line overrides the directory's name, and a flag overrides both", async () => {
  const run = addRun(newStore(), "g-set", { "history.edn": edn(staleCounter), "jepsen.log": command("-w g-counter") })
  expect(await verdicts(run)).toEqual(["ok g-counter, eventual consistency"])
  expect(await verdicts(run, "--model", "counter")).toEqual(["illegal counter, linearizability"])
  expect((await verify(run, "--model", "counter")).text).toContain("--model overrides the run's workload, g-counter")
})

test.each([
  ["jepsen.log", command("--consistency-models read-committed --availability total")],
  ["jepsen.log", command("--consistency-models=read-uncommitted,read-committed")],
  ["jepsen.log", "INFO  jepsen.core - Running test:\n{:rate 5\n :consistency-models (:read-committed)\n :args []}"],
  ["test.jepsen", "JEPSEN\xe3\x14--consistency-models\xe3\x0eread-committed\xca\xf7"]
])("%s chooses the level (%#)", async (file, text) => {
  const run = addRun(newStore(), "txn-rw-register", { "history.edn": edn(staleRegister), [file]: text })
  expect(await verdicts(run)).toEqual(["ok rw-register, read committed"])
  expect((await verify(run)).text).toMatch(/the run's directory promises .*read-committed/)
  expect(await verdicts(run, "--level", "strict-serializable")).toEqual(["illegal rw-register, strict serializability"])
})

test.each([["g-counter", staleCounter, "0"], ["g-set", staleSet, "[]"]])(
  "--init overrides %s, and no flag about output does",
  async (workload, operations, init) => {
    const run = addRun(newStore(), workload, { "history.edn": edn(operations) })
    for (const output of [{ hasPage: true }, { json: true }, { verdictOnly: true }]) {
      const { only } = await verifyHistories({ ...flagsOf([run])!, ...output }, new AbortController().signal)
      expect(only).toMatchObject({ verdict: "ok", model: workload, promise: "eventual consistency" })
    }
    expect((await verify(run, "--init", init)).text).toContain(`--init overrides the run's workload, ${workload}`)
  }
)

test("a promised model is decided by its own level, or else by the two levels around it", async () => {
  const verdictOf = async (model: string, operations: Operations): Promise<string> => {
    const files = { "history.edn": edn(operations), "jepsen.log": command(`--consistency-models ${model}`) }
    return (await reportOn(addRun(newStore(), "txn-rw-register", files))).verdict
  }
  const writeAndRead = (steps: string, asked: string, read: string): Operations => [
    [0, "txn", steps, steps],
    [1, "txn", asked, read]
  ]
  const intermediate = writeAndRead("[[:w 1 4] [:w 1 5]]", "[[:r 1 nil]]", "[[:r 1 4]]")
  const fractured = writeAndRead("[[:w 1 4] [:w 2 4]]", "[[:r 1 nil] [:r 2 nil]]", "[[:r 1 4] [:r 2 nil]]")
  expect(await verdictOf("monotonic-atomic-view", intermediate)).toBe("illegal")
  expect(await verdictOf("read-atomic", fractured)).toBe("illegal")
  expect(await verdictOf("causal-cerone", fractured)).toBe("illegal")
  expect(await verdictOf("monotonic-atomic-view", staleRegister)).toBe("ok")
  expect(await verdictOf("cursor-stability", intermediate)).toBe("illegal")
  expect(await verdictOf("cursor-stability", fractured)).toBe("unknown")
  expect(await verdictOf("serializable,cursor-stability", staleRegister)).toBe("ok")
})

test("an echo may be recorded without the body around it", async () => {
  const verdictOf = async (reply: string): Promise<string> =>
    (await reportOn(addRun(newStore(), "echo", { "history.edn": edn([[0, "echo", '"hi"', reply]]) }))).verdict
  expect(await Promise.all(['"hi"', '"ho"', "nil"].map(verdictOf))).toEqual(["ok", "illegal", "illegal"])
})

// Jepsen's `causal` is not the level of that name.
test.for(["prefix", "causal"])("the promised model %s has no checker, and is undecided", async (model) => {
  const files = { "history.edn": edn(staleRegister), "jepsen.log": command(`--consistency-models ${model}`) }
  const { ending, text } = await verify(addRun(newStore(), "txn-rw-register", files))
  expect([ending, text]).toEqual(["undecided", expect.stringContaining(`${model} was not checked`)])
})

test("links to a run, copies in their place and history.txt cause no second verdict", async () => {
  const store = newStore()
  const run = addRun(store, "echo", { "history.edn": edn(echoed("hi")), "history.txt": log(echoed("hi")) })
  symlinkSync(run, join(store, "current"))
  symlinkSync(run, join(store, "echo", "latest"))
  cpSync(run, join(store, "latest"), { recursive: true })
  for (const paths of [[store], ["current", "echo", "latest"].map((name) => join(store, name))]) {
    const { histories } = await reportOn(...paths)
    expect(histories.map((h) => [relative(run, h.file), h.verdict])).toEqual([["history.edn", "ok"]])
  }
})

test("an aborted run is undecided, and the log of a complete run is checked", async () => {
  const text = `${command("-w g-counter")}${log(staleCounter)}\n`
  const verdictOf = async (jepsenLog: string): Promise<string> =>
    (await reportOn(addRun(newStore(), "g-counter", { "jepsen.log": jepsenLog }))).verdict
  expect(await verdictOf(text)).toBe("unknown")
  expect(await verdictOf(`${text}${log([[2, "read", "nil", "0"]])}`)).toBe("unknown")
  expect(await verdictOf(`${text}INFO  jepsen.core - Run complete, writing`)).toBe("ok")
})

test("a run that cannot be read has its own line, hides no other, and is no pass", async () => {
  const store = newStore()
  addRun(store, "broadcast", { "history.edn": "{:type :invoke, :process" })
  addRun(store, "g-counter", { "history.edn": edn(staleCounter) })
  addRun(store, "kafka", { "test.jepsen": "JEPSEN" })
  expect(await reportOn(store)).toMatchObject({ verdict: "unknown", exitCode: 2, refused: { length: 1 } })
  addRun(store, "echo", { "history.edn": edn(echoed("ho")) })
  const { ending, text } = await verify(store)
  expect(ending).toBe("badInput")
  const lines = text!.replaceAll(store, "").matchAll(/^(\w+) +\/([\w-]+)/gm)
  expect(Array.from(lines, ([, verdict, name]) => `${verdict} ${name}`))
    .toEqual(["illegal echo", "ok g-counter", "unknown kafka", "refused broadcast"])
  expect(text!.split("\n").slice(4)).toEqual([expect.stringMatching(/^4 runs: 1 ok, 1 illegal, 1 unknown, 1 refused;/)])
})

test.each<Record<string, string>>([
  { "test.jepsen": "JEPSEN" },
  { "jepsen.log": "" },
  { "jepsen.log": command("-w echo") }
])("a run without a history is undecided (%#)", async (files) => {
  expect((await verify(addRun(newStore(), "echo", files))).ending).toBe("undecided")
})

const gzipAll = (directory: string): void => {
  for (const entry of readdirSync(directory, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue
    const file = join(entry.parentPath, entry.name)
    writeFileSync(`${file}.gz`, gzipSync(readFileSync(file)))
    rmSync(file)
  }
}

const asked = command("-w g-counter")
const polled = (reply: string): Operations => [
  [0, "send", '[[:send "k" 7]]', '[[:send "k" [0 7]]]'],
  [1, "assign", '["k"]', '["k"]'],
  [1, "poll", "[[:poll]]", reply]
]

test.each<[string, Record<string, string>, string]>([
  ["all files", {
    "history.edn": edn(staleCounter),
    "history.txt": log(staleCounter),
    "jepsen.log": asked + log(staleCounter),
    "results.edn": "{:valid? true}"
  }, "ok g-counter"],
  ["a stored test", {
    "history.edn": edn(staleCounter),
    "test.jepsen": "JEPSEN\xdc-w\xe3\x09g-counter",
    "n1.log": "started"
  }, "ok g-counter"],
  ["a complete log", { "jepsen.log": `${asked}${log(staleCounter)}\nRun complete`, "test.jepsen": "" }, "ok g-counter"],
  ["an aborted log", { "jepsen.log": asked + log(staleCounter), "test.jepsen": "" }, "unknown g-counter"],
  ["polls without results", {
    "history.edn": edn(polled("[[:poll]]")),
    "history.txt": log(polled('[[:poll {"k" [[0 7]]}]]'))
  }, "ok kafka"]
])("a run with %s gets the same single verdict after gzip", async (_, files, verdict) => {
  for (const name of [START, "copied"]) {
    const run = join(newStore(), name)
    mkdirSync(run)
    for (const [file, text] of Object.entries(files)) writeFileSync(join(run, file), text, "latin1")
    const plain = await verdicts(run)
    expect(plain).toEqual([expect.stringContaining(verdict)])
    gzipAll(run)
    expect(await verdicts(run)).toEqual(plain)
  }
})

test("a history beside its gzipped copy is checked once", async () => {
  const run = newStore()
  writeFileSync(join(run, "history.edn"), edn(staleCounter))
  writeFileSync(join(run, "history.edn.gz"), gzipSync(edn(staleCounter)))
  expect((await reportOn(run)).histories.map(({ file }) => file)).toEqual([join(run, "history.edn")])
})
