// Goal: the fast paths for EDN read what the general reader reads, and refuse what it refuses, with the same message.
import { expect, test } from "vitest"
import { EdnEventForms } from "../../../../../check/tools/linearizability/files/formats/EdnEventForms.ts"
import { Events } from "../../../../../check/tools/linearizability/files/formats/events.ts"
import type { Event } from "../../../../../check/tools/linearizability/files/formats/events.ts"
import { ednEvent } from "../../../../../check/tools/linearizability/files/formats/fields.ts"
import type { Read, Sink } from "../../../../../check/tools/linearizability/files/formats/Format.ts"
import { MapsReader } from "../../../../../check/tools/linearizability/files/formats/jepsen.ts"
import { NO_PAIR, Pairs } from "../../../../../check/tools/linearizability/files/formats/Pairs.ts"
import { HistoryError } from "../../../../../check/tools/linearizability/history/History.ts"
import { canonical, Texts } from "../../../../../check/tools/linearizability/history/Texts.ts"
import type { Json } from "../../../../../check/tools/linearizability/history/Texts.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { TransactionEvents } from "../../../../../check/tools/transactions/input/events.ts"
import { long } from "../../../../support/long.ts"

const words = "nil nile true 0 007 -3 1.5 2N 999999999999999 12345678901234567890 :timeout :é :Aa :BB sym \\] ##Inf"
const compounds =
  `[]|[1 nil]|[7 [1 2]]|[:no "a ] b"]|"n1"|"a\\"b"|"two\nlines"|#{2 1}|(1 2)|{:a [1], :b nil}|#inst "2020"`
const values = [
  ...words.split(" "),
  ...compounds.split("|"),
  "#_1 2",
  "[1 ; c\n 2]",
  `${"[".repeat(12)}1${"]".repeat(12)}`
]
const otherNames = [":error", ":final?", ":node", ":node", ":exception", ":start-ts", ":typed", '":note"', "1"]
const damage = [...'{}[]()"\\#;:, \n1n', "#_", ":value [[:r 1 nil]] ", ":type ", ":key 1 ", ""]

const mapOf = (random: Random, fields: ReadonlyArray<string>): string => {
  const shuffled: Array<string> = []
  const others = Array.from({ length: random.below(3) }, () => `${random.of(otherNames)} ${random.of(values)}`)
  for (const field of [...fields, ...others]) shuffled.splice(random.below(shuffled.length + 1), 0, field)
  const tag = random.of(["", "", "", "#jepsen.history.Op", "#knossos.op.Op "])
  return `${tag}{${shuffled.join(random.of([", ", ", ", " ", ",", "\n "]))}}`
}

/** A few operations, one after the other, with events of the nemesis between them. Half of the texts are damaged. */
const textOf = (random: Random, operation: (n: number) => readonly [string, string, string]): string => {
  const lines: Array<string> = []
  const add = (...fields: ReadonlyArray<string>) =>
    lines.push(mapOf(random, [`:index ${lines.length}`, `:time ${lines.length * 1234567891}`, ...fields]))
  for (let n = 1; n <= 3; n++) {
    const [f, asked, answered] = operation(n)
    add(":type :invoke", `:process ${n}`, `:f ${f}`, `:value ${asked}`)
    if (random.percent(20)) add(":type :info", ":process :nemesis", ":f :kill", `:value ${random.of(values)}`)
    add(`:type ${random.of([":ok", ":ok", ":fail", ":info"])}`, `:process ${n}`, `:f ${f}`, `:value ${answered}`)
  }
  const text = lines.join("\n")
  const at = random.below(text.length)
  return `${random.percent(50) ? text : text.slice(0, at) + random.of(damage) + text.slice(at + random.below(3))}\n`
}

/** Reads the text in two blocks, and returns the mistake. */
const mistakeIn = (text: string, cut: number, sink: Sink<Event>, onFast?: () => void): string | undefined => {
  const forms = new EdnEventForms("h")
  const fast = () => {
    const event = forms.event()
    if (event !== undefined) onFast!()
    return event
  }
  const reader = new MapsReader(forms, sink, ednEvent, onFast && fast)
  const bytes = Buffer.from(text)
  try {
    const rest = bytes.subarray(reader.read(bytes, cut, false))
    reader.read(rest, rest.length, true)
    reader.end()
    return undefined
  } catch (error) {
    if (error instanceof HistoryError) return error.message
    throw error
  }
}

const RUNS = 1500

test("the fast path gives the events, lines and errors of the general reader", long, () => {
  const random = new Random(1)
  let [fast, refused] = [0, 0]
  for (let run = 0; run < RUNS; run++) {
    const text = textOf(random, () => [random.of([":read", ":cas"]), random.of(values), random.of(values)])
    const cut = 1 + random.below(text.length - 1)
    const outcome = (onFast?: () => void) => {
      const events: Array<unknown> = []
      const add = (event: Event, line: number) => void events.push([line, event])
      return { events, mistake: mistakeIn(text, cut, { operations: 0, add, end: () => {} }, onFast) }
    }
    const general = outcome()
    expect(JSON.stringify(outcome(() => fast++)), text).toBe(JSON.stringify(general))
    if (general.mistake !== undefined) refused++
  }
  expect(fast).toBeGreaterThan(3 * RUNS)
  expect(refused).toBeGreaterThan(RUNS / 10)
})

test("the fast path gives the transactions, notes and errors of the general reader", long, () => {
  const random = new Random(2)
  let [scanned, accepted] = [0, 0]
  for (let run = 0; run < RUNS; run++) {
    const keyed = random.percent(20) ? (steps: string) => `[4 ${steps}]` : (steps: string) => steps
    const steps = (n: number, read: string) => keyed(`[[:append 1 ${n}] [:r 1 ${read}]]`)
    const text = textOf(random, (n) => [":txn", steps(n, "nil"), steps(n, `[1 ${n}]`)])
    const cut = 1 + random.below(text.length - 1)
    const outcome = (isFast: boolean) => {
      const store = new TransactionEvents("h")
      let said: unknown
      const emit = (read: Read) => {
        said = [read.notes, read.passedOver]
        store.finish(read)
      }
      const events = new Events({ file: "h", emit, transactions: () => store }, { fail: "no-effect" })
      const mistake = mistakeIn(text, cut, events, isFast ? () => scanned++ : undefined)
      const { calls, keys, kinds, lines, outcomes, processes, returns, timestamps, values } = store.history
      const columns = [calls, keys, kinds, lines, outcomes, processes, returns, values].map((c) => [...c.whole()])
      return mistake ?? { said, columns, timestamps }
    }
    const general = outcome(false)
    expect(JSON.stringify(outcome(true)), text).toBe(JSON.stringify(general))
    if (typeof general !== "string") accepted++
  }
  expect(scanned).toBeGreaterThan(RUNS / 10)
  expect(accepted).toBeGreaterThan(RUNS / 3)
})

test("the fast path gives a list its canonical text, and splits a pair into key and value", () => {
  const random = new Random(3)
  const scalars = [null, 0, -0, 9, 10, -1, 1.5, 2 ** 31 - 1, 2 ** 31, true, "a,b", "]", {}, { b: 1, a: 2 }]
  const valueOf = (depth: number): Json =>
    depth === 0 || random.percent(30)
      ? random.of(random.percent(80) ? scalars.slice(0, 5) : scalars)
      : Array.from({ length: random.of([0, 1, 2, 2, 2, 3, 9]) }, () => valueOf(depth - 1))
  const texts = new Texts()
  const pairs = new Pairs(texts)
  for (let run = 0; run < RUNS; run++) {
    const value = valueOf(3)
    const id = pairs.of(value)
    expect(texts.text(pairs.whole(id))).toBe(canonical(value))
    const list = (Array.isArray(value) ? value : []) as ReadonlyArray<Json>
    for (const op of ["cas", "write"]) {
      const parts = list.length === 2 ? list : list.length === 3 && op === "cas" ? [list[0]!, list.slice(1)] : []
      const key = pairs.key(op, id)
      expect(key === NO_PAIR ? [] : [key, pairs.value(id)]).toEqual(parts.map((part) => texts.of(part)))
    }
  }
})
