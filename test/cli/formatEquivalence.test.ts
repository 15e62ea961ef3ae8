// Goal: a history has the same verdict as plain operations and as transactions of one step, in every format.
// Method: random histories of registers with failed and unknown outcomes, written in each way and given to the command.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { verifyHistories } from "../../cli/common/verifying.ts"
import type { VerifyFlags } from "../../cli/common/verifying.ts"
import { flagsOf } from "../../cli/quickly.ts"
import type { VerifyReport } from "../../check/tools/linearizability/files/verify.ts"
import type { Json } from "../../entries/linearizability.ts"
import { long } from "../support/long.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const folder = temporaryDirectory()

interface Call {
  readonly process: number
  readonly f: "read" | "write" | "cas"
  readonly key: number
  /** The value that was read, or that a compare-and-set expects; and the value that is written. */
  readonly from: string | null
  readonly to: string
  readonly outcome: "ok" | "fail" | "info" | "false"
  readonly call: number
  readonly end: number
}

/** Two calls that check something, then up to six whose answers are mostly recent values. */
const historyOf = (
  seed: number,
  functions: ReadonlyArray<Call["f"]>,
  outcomes: ReadonlyArray<Call["outcome"]>
): ReadonlyArray<Call> => {
  let state = Math.imul(seed + 1, 0x9e3779b1)
  const below = (n: number): number => ((state = (Math.imul(state, 1664525) + 1013904223) >>> 0) >>> 8) % n
  const calls: Array<Call> = [
    { process: 0, f: "write", key: 9, from: null, to: "first", outcome: "ok", call: 1, end: 2 },
    { process: 1, f: "read", key: 9, from: "first", to: "", outcome: "ok", call: 3, end: 4 }
  ]
  const written: ReadonlyArray<Array<string | null>> = [[null], [null]]
  for (let n = 2, length = 5 + below(4); n < length; n++) {
    const [f, key] = [functions[below(functions.length)]!, below(4) === 0 ? 1 : 0]
    const from = written[key]!.at(below(3) === 0 ? below(written[key]!.length) : -1)!
    const drawn = outcomes[below(outcomes.length)]!
    const outcome = drawn === "false" && f !== "cas" ? "ok" : drawn
    calls.push({ process: n, f, key, from, to: `v${n}`, outcome, call: 100 * n, end: 100 * (n + below(3)) + n })
    if (f !== "read") written[key]!.push(`v${n}`)
  }
  return calls
}

const plain = ({ f, from, key, outcome, to }: Call, isEnd: boolean): readonly [string, Json] => {
  if (f === "cas") return [f, [key, isEnd && outcome === "false" ? false : [from, to]]]
  return [f, [key, f === "write" ? to : isEnd && outcome === "ok" ? from : null]]
}

/** A compare-and-set stays plain unless it succeeded: no step says what it expected. */
const transaction = (x: Call, isEnd: boolean): readonly [string, Json] => {
  if (x.f === "cas" && x.outcome !== "ok") return plain(x, isEnd)
  const [read, write] = [["r", x.key, isEnd && x.outcome === "ok" ? x.from : null], ["w", x.key, x.to]]
  return ["txn", x.f === "cas" ? [read, write] : [x.f === "read" ? read : write]]
}

/** Every other call is a transaction. */
const mixed = (x: Call, isEnd: boolean): readonly [string, Json] =>
  (x.process % 2 === 0 ? plain : transaction)(x, isEnd)

const edn = (value: Json): string => {
  if (Array.isArray(value)) return `[${(value as ReadonlyArray<Json>).map(edn).join(" ")}]`
  return value === null ? "nil" : value === "r" || value === "w" ? `:${value}` : JSON.stringify(value)
}

const eventFormats: Readonly<
  Record<string, (process: number, type: string, f: string, value: Json, time: number) => string>
> = {
  "jepsen-edn": (process, type, f, value, time) =>
    `{:process ${process}, :type :${type}, :f :${f}, :value ${edn(value)}, :time ${time}}`,
  "jepsen-json": (process, type, f, value, index) => JSON.stringify({ index, process: `p${process}`, type, f, value }),
  "jepsen-log": (process, type, f, value) => `INFO  jepsen.util - ${process}\t:${type}\t:${f}\t${edn(value)}`
}

const asEvents = (calls: ReadonlyArray<Call>, write: (typeof eventFormats)[string], form: typeof plain): string =>
  calls
    .flatMap((x) => [
      { time: x.call, line: write(x.process, "invoke", ...form(x, false), x.call) },
      { time: x.end, line: write(x.process, x.outcome === "false" ? "ok" : x.outcome, ...form(x, true), x.end) }
    ])
    .sort((a, b) => a.time - b.time)
    .map(({ line }) => line)
    .join("\n")

const asJsonl = (calls: ReadonlyArray<Call>): string =>
  calls.map(({ call, end, f, from, key, outcome, process, to }) => {
    const isAnswered = outcome === "ok" || outcome === "false"
    const value = { read: null, write: to, cas: [from, to] }[f]
    const output = isAnswered ? { read: from, write: null, cas: outcome === "ok" }[f] : null
    const applied = outcome === "fail" ? { applied: false } : {}
    return JSON.stringify({
      client: process,
      op: f,
      key: `${key}`,
      value,
      call,
      return: isAnswered ? end : null,
      output,
      ...applied
    })
  }).join("\n")

const asPorcupineLog = (calls: ReadonlyArray<Call>): string =>
  asEvents(calls, (process, type, f, pair) => {
    const [key, value] = pair as [number, Json]
    const given = edn(f === "read" && type === "ok" ? value ?? "" : value)
    return `{:process ${process}, :type :${type}, :f :${f === "read" ? "get" : "put"}, :key "${key}", :value ${given}}`
  }, plain)

const asPorcupineJson = (calls: ReadonlyArray<Call>): string =>
  calls.filter(({ outcome }) => outcome !== "fail").map(({ call, end, f, from, key, outcome, process, to }) =>
    JSON.stringify({
      ClientId: process,
      Input: { Op: f === "read" ? 0 : 1, Key: `${key}`, Value: f === "read" ? "" : to },
      Call: call,
      Output: { Value: f === "read" ? from ?? "" : "" },
      Return: outcome === "ok" ? end : null
    })
  ).join("\n")

const verdictOn = async (text: string, flags: Partial<VerifyFlags> = {}): Promise<string> => {
  const file = join(folder, "history")
  writeFileSync(file, text)
  const { message, text: json } = await verifyHistories({
    ...flagsOf([file, "--json", "--verdict-only"])!,
    timeout: 600,
    ...flags
  }, new AbortController().signal)
  return json === undefined ? message : (JSON.parse(json) as VerifyReport).verdict
}

/** The formats differ in what nil and :fail mean by default. */
const meaning = { nil: "absent", fail: "no-effect" } as const
const seeds = Array.from({ length: 60 }, (_, seed) => seed)
const outcomes = ["ok", "ok", "ok", "ok", "fail", "info"] as const

test.each([undefined, "serializable", "read-committed"] as const)(
  "level %s: a history has the same verdict in every format",
  long,
  async (level) => {
    const seen = new Set<string>()
    for (const seed of seeds) {
      const hasCas = seed % 2 === 0
      const calls = historyOf(seed, hasCas ? ["read", "read", "write", "cas"] : ["read", "write"], outcomes)
      const expected = await verdictOn(asJsonl(calls), { level })
      seen.add(expected)
      for (const [format, write] of Object.entries(eventFormats)) {
        for (const form of [plain, transaction, mixed]) {
          const flags = form === transaction ? { level } : { level, ...meaning }
          const isAmbiguous = form === transaction && format === "jepsen-log"
            && calls.some((x) => x.f === "cas" && x.outcome === "fail")
          const text = asEvents(calls, write, form)
          expect(await verdictOn(text, isAmbiguous ? { level, ...meaning } : flags), text).toBe(expected)
        }
      }
      if (hasCas) continue
      for (const text of [asPorcupineLog(calls), asPorcupineJson(calls)]) {
        expect(await verdictOn(text, { level }), text).toBe(expected)
      }
    }
    expect([...seen].sort()).toEqual(["illegal", "ok"])
  }
)

test("a compare-and-set that returns false gets the same verdict among transactions, or none", async () => {
  const seen = new Set<string>()
  for (const seed of [...seeds, ...seeds.map((n) => n + 100)]) {
    const calls = historyOf(seed, ["read", "write", "cas", "cas"], ["ok", "false", "info"])
    if (!calls.some(({ outcome }) => outcome === "false")) continue
    const text = asEvents(calls, eventFormats["jepsen-edn"]!, transaction)
    const [expected, found] = [await verdictOn(asJsonl(calls)), await verdictOn(text)]
    expect([expected, "unknown"], text).toContain(found)
    seen.add(found)
  }
  expect([...seen].sort()).toEqual(["illegal", "ok", "unknown"])
})
