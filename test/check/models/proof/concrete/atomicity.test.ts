// Goal: the premises of spec/proof/Atomicity.tla can be met together, so the theorem is about real runs.
// Method: random runs of the module's own actions, with the specification's rules. Each formula is evaluated.
import { expect, test } from "vitest"
import {
  Evaluator,
  FunctionValue,
  integers,
  isRecord,
  setOf,
  SetValue
} from "../../../../../check/models/proof/concrete/index.ts"
import { proofModules, textsOf } from "../../../../../check/models/proof/obligations/modules.ts"
import { Modules } from "../../../../../check/models/proof/tla/index.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { edited } from "../edited.ts"
import { absent, cellMeanings, randomOperation, randomSwap } from "./cells.ts"

const keys = ["a", "b"]
const requests = ["Prepare", "Decide", "Settle", "Commit", "Abort", "Forget", "Convert"]
const votes = ["yes", "no", "fenced", "unknown"]
const modules = new Modules(textsOf(edited(), "Atomicity", [...proofModules, "Atomicity"]))

/** Transactions and shards are 0 to 2. Session 1 of a shard is for transactions, and session 2 for commands. */
const constantsOf = (random, conditionPercent) => {
  const parts = integers(0, 8).map(() => randomSwap(random, keys, conditionPercent)).map((swap) => ({
    ...swap,
    to: [["a", "x"], ...swap.to]
  }))
  const number = (id) => id.seq - 1
  const cells = cellMeanings(keys)
  return {
    ...cells,
    Int: () => new SetValue(() => integers(0, 2), Number.isInteger),
    Words: () => new SetValue(() => [], (x) => typeof x === "string"),
    Cells: () => setOf([absent, "x", 3]),
    TableFacts: () => true,
    AsCell: (end) => end,
    CountOf: (ledger, key) => ledger.versions.at([key]),
    ReadKeys: () => setOf(keys),
    Home: (x) => x % 2,
    Participants: (x) => [1 - x % 2],
    Part: (x, s) => parts[3 * x + s],
    SlotIn: (x) => ({ session: 1, seq: x + 1 }),
    User: (_s, _session, seq) => seq - 1,
    IsPooled: (_, id) => id === 1,
    IdOf: (x) => ({ home: x % 2, session: 1, seq: x + 1, restores: 0 }),
    TransactionOf: number,
    Elements: setOf,
    IntentsIn: ({ ledger }) => ledger.intents,
    RecordsIn: ({ ledger }) => ledger.records,
    HasIntent: ({ ledger }, x) => ledger.intents.elements().some(({ id }) => number(id) === x),
    HasRecord: ({ ledger }, x) => ledger.records.elements().some(({ id }) => number(id) === x),
    Offset: (kv) => kv.restored.offset,
    HasIndex: () => false,
    Timeout: () => 0,
    AnyGroup: () => 1,
    isReserved: () => false,
    Head: (list) => list[0],
    Tail: (list) => list.slice(1),
    SelectSeq: (list, keeps) => list.filter((x) => keeps(x)),
    Lasting: ({ end, value }, time) => value === absent ? null : `${time} ${end === absent ? "" : end} ${value}`,
    Checked: (voted) => ({ ...voted, isDefined: voted.store !== null }),
    Results: ({ status, values, version }) => ({
      isSeen: status === "OK",
      shown: setOf([...version ? [version] : [], ...values?.points().map((key) => values.at(key)) ?? []])
    })
  }
}

/** The value without its lazy parts, whose chains would grow with each step. */
const forced = (value) => {
  if (value instanceof SetValue) return setOf(value.elements().map(forced))
  if (Array.isArray(value)) return value.map(forced)
  if (isRecord(value)) return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, forced(part)]))
  if (!(value instanceof FunctionValue) || value.domains.length > 2) return value
  const rows = new Map(value.points().map((point) => [point.join(), forced(value.at(point))]))
  return new FunctionValue(value.domains.map(forced), (point) => rows.get(point.join()))
}

/** Each step that may come next, enabled or not. Recoveries of intents and the second round of a read come late. */
const candidates = (random, A, step) => {
  const [shard, time] = [random.below(2), Math.floor(step / 10)]
  const command = { type: "command", session: 2, seq: step, first: 1, operation: randomOperation(random, keys) }
  const ofTransactions = integers(0, 2).flatMap((x) => [
    ["Begin", x],
    ["RecoverRecord", x, 2, [1 - x % 2]],
    ...step > 40 ? [["RecoverIntent", x, 1, 1 - x % 2]] : [],
    ...[0, 1].flatMap((s) => [
      ...requests.map((name) => [name, x, s, time]),
      ...integers(0, 2).flatMap((n) => [["Send", x, n, s], ...votes.map((type) => ["Step", x, n, { type, shard: s }])])
    ])
  ])
  const others = [
    ["Command", shard, time, command],
    ["Lock", shard, time, { ...command, operation: { op: "lock", key: random.of(keys), lease: 2 } }],
    ["Carry", shard, { ...A.stores.at([shard]).kv, time: A.time.at([shard]) + random.below(2) }],
    ["Read", shard, time, setOf(keys)],
    ["Get", shard, time],
    ...step > 40 ? [["Turn"]] : [],
    ["Confirm", shard, time]
  ]
  return random.percent(25) ? others : ofTransactions
}

const textOf = (A, [name, x, n, last]) =>
  JSON.stringify(name === "Send" || name === "Step" ? [name, x, n, last, A.machines.at([x, n]).phase] : [name, x, n])

test("each action of the theorem occurs in a run in which all axioms, the invariant and the goals are true", () => {
  const [taken, outcomes] = [new Set(), new Set()]
  for (let seed = 1; seed <= 8; seed++) {
    const random = new Random(seed)
    // Most transactions with conditions end in a mismatch, so every second run has none.
    const evaluator = new Evaluator(modules, constantsOf(random, 15 * (seed % 2)))
    expect([evaluator.call("Axioms"), evaluator.call("Trusted")]).toEqual([true, true])
    let A = evaluator.call("Start")
    const take = ([name, ...args]) => {
      if (modules.get(`TrueOf${name}`)) expect(evaluator.call(`TrueOf${name}`, A, ...args), name).toBe(true)
      A = forced(evaluator.call(`After${name}`, A, ...args))
      expect([evaluator.call("Invariant", A), evaluator.call("Goals", A)], name).toEqual([true, true])
      taken.add(name)
    }
    for (const shard of [0, 0, 1, 1]) take(["Open", shard, 0, { type: "open", timeout: 100 }])
    const earlier = new Set()
    for (let step = 1; step <= 120; step++) {
      const enabled = candidates(random, A, step).filter(([name, ...args]) => evaluator.call(`May${name}`, A, ...args))
      // A step that has not been taken yet goes first.
      const fresh = enabled.filter((each) => !earlier.has(textOf(A, each)))
      const next = random.of(fresh.length > 0 ? fresh : enabled)
      earlier.add(textOf(A, next))
      take(next)
    }
    for (const x of integers(0, 2)) outcomes.add(A.machines.at([x, 0]).outcome)
  }
  const actions = modules.namesIn("spec/proof/Atomicity.tla").flatMap((name) => /^After(\w+)/.exec(name)?.[1] ?? [])
  expect([...taken].toSorted()).toEqual(actions.toSorted())
  expect([...outcomes]).toEqual(expect.arrayContaining(["committed", "mismatch"]))
})
