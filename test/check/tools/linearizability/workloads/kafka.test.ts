// Goal: kafka histories get the verdict of the definition, with a true reason. Method: random histories, small files.
import { mkdtempSync, writeFileSync } from "node:fs"
import { basename, join } from "node:path"
import { expect, test } from "vitest"
import { checkLinearizable, checkWorkload, kafka, verifyFiles } from "../../../../../entries/linearizability.ts"
import type { HistoryReport, Json, Operation } from "../../../../../entries/linearizability.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"
import { kafkaDefinition, KEYS, OFFSETS } from "./kafkaDefinition.ts"
import type { Call, Item, Step } from "./kafkaDefinition.ts"

/** Up to eight calls of two clients to a server that makes a mistake now and then. */
const randomCalls = (random: Random): ReadonlyArray<Call> => {
  const keys = random.percent(70) ? ["a"] : KEYS
  const items = keys.flatMap((key, k) =>
    Array.from({ length: OFFSETS }, (_, offset) => ({ key, offset, message: 10 * k + offset }))
  ).filter(() => random.percent(70))
  const unsent = random.percent(15) ? items.toSorted(() => random.below(3) - 1) : [...items]
  const written: Array<Item> = []
  const positions = [new Map<string, number>(), new Map<string, number>()]
  const misplaced = (item: Item): Item => (random.percent(3) ? { ...item, offset: random.below(OFFSETS) } : item)
  const stepOf = (isSend: boolean, client: number, outcome: Call["outcome"]): Step => {
    const item = isSend ? unsent.shift() : undefined
    if (item !== undefined) {
      if (random.percent({ ok: 90, info: 60, fail: 30 }[outcome])) written.push(item)
      return { send: outcome === "ok" ? misplaced(item) : { key: item.key, message: item.message } }
    }
    const position = positions[client]!
    if (random.percent(15)) position.clear()
    const poll = (random.percent(7) ? items : written)
      .filter(({ key, offset }) => outcome === "ok" && offset! > (position.get(key) ?? -1) && random.percent(92))
    for (const { key, offset } of poll) position.set(key, offset!)
    return { poll: poll.map(misplaced) }
  }
  const free = [0, 0]
  return Array.from({ length: 2 + random.below(7) }, (_, i): Call => {
    const client = random.below(2)
    const kinds = [
      "send",
      "send",
      "txn",
      "assign",
      "poll",
      "poll",
      "poll",
      "poll",
      "assign",
      "subscribe",
      "crash"
    ] as const
    const kind = random.of(i < 2 ? kinds.slice(0, 4) : kinds)
    const outcome = kind === "crash" || random.percent(7) ? "info" : random.percent(7) ? "fail" : "ok"
    const sends = kind === "txn"
      ? [random.percent(50), random.percent(50)]
      : { send: [true], poll: [false] }[kind as string]
    const call = Math.max(2 * i, free[client]!)
    free[client] = call + random.of([2, 2, 2, 3, 6])
    const steps = (sends ?? []).map((isSend) => stepOf(isSend, client, outcome))
    return {
      client,
      op: kind,
      outcome,
      call,
      return: free[client] - 1,
      steps,
      keys: keys.filter(() => random.percent(75))
    }
  }).sort((a, b) => a.call - b.call)
}

const replyOf = (step: Step): Json => {
  if ("send" in step) return ["send", step.send.key, [step.send.offset!, step.send.message]]
  const batches = [...Map.groupBy(step.poll, ({ key }) => key)]
  return ["poll", Object.fromEntries(batches.map(([key, batch]) => [key, batch.map((x) => [x.offset!, x.message])]))]
}

const operationOf = ({ call, client, keys, op, outcome, return: end, steps }: Call): Operation => ({
  client,
  op,
  key: "logs",
  value: steps.length === 0 ? keys : steps.map((x) => ("send" in x ? ["send", x.send.key, x.send.message] : ["poll"])),
  call,
  return: outcome === "ok" ? end : null,
  output: outcome === "ok" ? steps.map(replyOf) : null,
  ...(outcome === "fail" ? { applied: false } : {})
})

test("kafka has the verdict of its definition, and each anomaly is the only one of some history", () => {
  const random = new Random(1)
  const counts = new Map<string, number>()
  for (let i = 0; i < 4000; i++) {
    const calls = randomCalls(random)
    const found = checkWorkload(calls.map(operationOf), kafka).keys[0]!
    if (found.verdict !== kafkaDefinition(calls)) expect.fail(`${JSON.stringify(found)} for ${JSON.stringify(calls)}`)
    const name = found.verdict !== "illegal" ? found.verdict : /^[a-z ]*[a-z]/.exec(found.reason)![0]
    if ((found.notes ?? []).length === 0) counts.set(name, (counts.get(name) ?? 0) + 1)
  }
  expect([...counts].filter(([, count]) => count >= 3).map(([name]) => name).sort()).toEqual([
    "aborted read",
    "circular read",
    "duplicate message",
    "future read",
    "lost message",
    "nonmonotonic poll",
    "nonmonotonic send",
    "ok",
    "skipped message",
    "two messages at one offset",
    "unknown",
    "unseen message",
    "unsent message"
  ])
})

test("the sequential object of kafka polls only what was sent before", () => {
  const item = { key: "a", offset: 0, message: 1 }
  const inTurn = (...steps: ReadonlyArray<Step>): ReadonlyArray<Operation> =>
    steps.map((step, i) =>
      operationOf({ client: 0, op: "txn", outcome: "ok", call: 2 * i, return: 2 * i + 1, steps: [step], keys: [] })
    )
  expect(checkLinearizable(inTurn({ send: item }, { poll: [item] }), kafka).verdict).toBe("ok")
  expect(checkLinearizable(inTurn({ poll: [item] }, { send: item }), kafka).verdict).toBe("illegal")
})

const directory = temporaryDirectory()

type Written = readonly [process: number, f: string, value: string, reply: string, type?: string]

const send = (process: number, offset: number, message: number): Written =>
  [process, "send", `[[:send "k" ${message}]]`, `[[:send "k" [${offset} ${message}]]]`] as const
const poll = (process: number, pairs: string): Written => [process, "poll", "[[:poll]]", `[[:poll {"k" [${pairs}]}]]`]
const assign = (process: number, keys = '["k"]', f = "assign"): Written => [process, f, keys, keys]

/** One operation after the other, each on two lines. */
const edn = (operations: ReadonlyArray<Written>): string =>
  operations.map(([process, f, value, reply, type = "ok"]) =>
    `{:type :invoke, :process ${process}, :f :${f}, :value ${value}}\n`
    + `{:type :${type}, :process ${process}, :f :${f}, :value ${reply}}\n`
  ).join("")

const verify = async (...operations: ReadonlyArray<Written>): Promise<HistoryReport> => {
  writeFileSync(join(directory, "run.edn"), edn(operations))
  return (await verifyFiles([join(directory, "run.edn")])).histories[0]!
}

test.each<readonly [string, ...ReadonlyArray<Written>]>([
  [
    "two messages at one offset: the send of line 1 has message 7 at offset 0 of key k, "
    + "but the send of line 3 has message 8 at offset 0",
    send(0, 0, 7),
    send(1, 0, 8)
  ],
  [
    "skipped message: the poll of line 7 has message 7 at offset 0 of key k, and next, for the same client, "
    + "the poll of line 11 has message 9 at offset 5, although the send of line 3 has message 8 at offset 2",
    send(0, 0, 7),
    send(0, 2, 8),
    send(0, 5, 9),
    poll(1, "[0 7]"),
    assign(1),
    poll(1, "[5 9]")
  ],
  [
    "future read: the poll of line 1 has message 7 at offset 0 of key k from the send of line 3, "
    + "which was called only after the message was returned",
    poll(1, "[0 7]"),
    send(0, 0, 7)
  ],
  [
    "unseen message (the first of 2): the send of line 1 has message 7 at offset 0 of key k, which no poll returned, "
    + "although the poll of line 7 is final and found no more messages there",
    send(0, 0, 7),
    send(0, 1, 8),
    assign(1),
    poll(1, "")
  ]
])("a kafka file is recognized, and its anomaly is explained (%#)", async (reason, ...operations) => {
  expect(await verify(...operations)).toMatchObject({ model: "kafka", verdict: "illegal", bad: [{ reason }] })
})

test("a kafka report names each kind of anomaly", async () => {
  expect(await verify(send(0, 1, 7), send(0, 0, 8), poll(1, "[1 7]"))).toMatchObject({
    bad: [{ reason: expect.stringMatching(/^nonmonotonic send: /) }],
    notes: [expect.stringMatching(/^lost message: the send of line 3 .* the poll of line 5 has message 7 at offset 1$/)]
  })
})

test("a client may poll again after a crash, a new assignment or a subscription", async () => {
  const again = poll(1, "[3 7]")
  const crash: Written = [1, "crash", "nil", "nil", "info"]
  const changes = [
    crash,
    again,
    assign(1, '["other"]'),
    assign(1),
    again,
    assign(1, '["k"]', "subscribe"),
    again,
    again
  ]
  expect((await verify(send(0, 3, 7), again, ...changes, [2, "poll", "[[:poll]]", "[[:poll nil]]"])).verdict).toBe("ok")
})

test("transactions of sends and polls are recognized as kafka, also with integer keys", async () => {
  const first: Written = [0, "txn", "[[:send 1 7] [:send 2 7]]", "[[:send 1 [0 7]] [:send 2 [nil 7]]]"]
  const second: Written = [1, "txn", "[[:poll] [:poll]]", "[[:poll {1 [[0 7]]}] [:poll {2 [[4 7]]}]]"]
  expect(await verify(first, second)).toMatchObject({ model: "kafka", verdict: "ok" })
})

test.each<readonly [string, ...ReadonlyArray<Written>]>([
  ["no send was acknowledged", assign(0), poll(0, "")],
  ["no poll returned a message", send(0, 0, 7)],
  ["no final poll reached the end", send(0, 0, 7), send(0, 1, 8), assign(1), poll(1, "[0 7]")],
  ["no assign succeeded", send(0, 0, 7), [1, "assign", '["k"]', '["k"]', "fail"], poll(1, "[0 7]")],
  ["needs distinct messages", send(0, 0, 7), send(0, 1, 7), poll(1, "[0 7] [1 7]")]
])("a kafka history is undecided: %s", async (words, ...operations) => {
  expect(await verify(...operations)).toMatchObject({ verdict: "unknown", nothing: expect.stringContaining(words) })
})

test.each<Written>([
  [0, "send", '[[:send "k" 7]]', '[[:send "k" [0 8]]]'],
  [0, "send", '[[:send "k" 7]]', '[[:send "j" [0 7]]]'],
  [0, "send", '[[:send "k" 7]]', '[[:send "k" ["0" 7]]]'],
  [0, "send", '[[:send "k" 7]]', "[]"],
  [0, "poll", "[[:poll]]", '[[:poll {"k" [7]}]]']
])("a reply that does not fit its call is refused with its line (%#)", async (...operation) => {
  await expect(verify(assign(0), operation)).rejects.toThrow(/run\.edn:3: the (reply|output)/)
})

test("results of polls that history.edn lacks are read from history.txt, or leave the run undecided", async () => {
  const run = mkdtempSync(join(directory, "run"))
  const before = [send(0, 0, 7), assign(1, '["k"]')]
  writeFileSync(join(run, "history.edn"), edn([...before, [1, "poll", "[[:poll]]", "[[:poll]]"]]))
  const verdicts = async (path: string): Promise<ReadonlyArray<string>> =>
    (await verifyFiles([path])).histories.map(({ file, verdict }) => `${verdict} ${basename(file)}`)
  expect(await verdicts(run)).toEqual(["unknown history.edn"])
  for (const [pairs, verdict] of [["[0 7]", "ok"], ["", "illegal"]] as const) {
    const lines = [...before, poll(1, pairs)]
      .map(([process, f, value, reply]) => `${process}\t:invoke\t:${f}\t${value}\n${process}\t:ok\t:${f}\t${reply}\n`)
    writeFileSync(join(run, "history.txt"), lines.join(""))
    expect(await verdicts(run)).toEqual([`${verdict} history.txt`])
    expect(await verdicts(join(run, "history.edn"))).toEqual([`${verdict} history.txt`])
  }
})
