// A specification of each built-in model, written from the list in docs/check/history-formats.md. A specification shares
// no code with its model, and knows nothing about missing replies.
import type { Json } from "../../../../../entries/linearizability.ts"

export interface Request {
  readonly client: number
  readonly op: string
  readonly value: any
}

type Outcome<S> = readonly [output: Json, next: S]

export interface Specification<S = any> {
  /** The possible initial states. */
  readonly initial: ReadonlyArray<S>
  /** A value for `beginningWith`, and its state, if the model takes one. */
  readonly begun?: readonly [value: Json, state: S]
  /** The calls that a client chooses from, as `[op, value]`. `n` is a small positive integer. */
  readonly calls: (n: number) => ReadonlyArray<readonly [op: string, value?: Json]>
  /** Each possible output with its next state. A call that has to wait has none. */
  readonly outcomes: (state: S, request: Request) => ReadonlyArray<Outcome<S>>
}

/** A simulated service chooses among the first outcomes only, so its versions and tokens stay below `LARGEST`. */
export const CHOSEN_OUTCOMES = 4
const LARGEST = 40

const integersAbove = (n: number) => Array.from({ length: LARGEST - Math.floor(n) }, (_, k) => Math.floor(n) + 1 + k)

/** The outcomes of a call that "may return" a result, and otherwise returns null. */
const mayReturn = <S>(output: Json, next: S): Array<Outcome<S>> => [[output, next], [null, next]]

const permutations = (list: Array<number>): Array<Array<number>> =>
  list.length === 0 ? [[]] : list.flatMap((e, k) => permutations(list.toSpliced(k, 1)).map((rest) => [e, ...rest]))

const cas: Specification<Json> = {
  initial: [null],
  begun: [2, 2],
  calls: (n) => [["read"], ["read"], ["write", n], ["cas", [n - 1 || null, n]], ["cas", [n, 1]]],
  outcomes: (state, { op, value }) => {
    if (op === "read") return [[state, state]]
    if (op === "write") return [[null, value]]
    return state === value[0] ? [[true, value[1]]] : [[false, state]]
  }
}

const versioned: Specification<readonly [version: number, value: Json]> = {
  initial: integersAbove(-1).map((version) => [version, null]),
  calls: cas.calls,
  outcomes: (state, { op, value }) => {
    if (op === "read") return [[state, state], [[null, state[1]], state]]
    if (op === "cas" && value[0] !== state[1]) return [[false, state]]
    const [written, plain] = op === "cas" ? [value[1], true] : [value, null]
    return integersAbove(state[0]).flatMap((version) => [[version, [version, written]], [plain, [version, written]]])
  }
}

const kv = (absent: "" | null): Specification<string | null> => ({
  initial: [absent],
  begun: ["1", "1"],
  calls: (n) => [
    ["get"],
    ["get"],
    ["put", `${n}`],
    ["append", `${n}`],
    ["cas", [null, `${n}`]],
    ["cas", [`${n - 1}`, n % 2 === 0 ? `${n}` : null]],
    ["delete"]
  ],
  outcomes: (state, { op, value }) => {
    if (op === "get") return [[state, state]]
    if (op === "put") return [[null, value]]
    if (op === "append") return [[null, (state ?? "") + value]]
    if (op === "delete") return mayReturn(state !== absent, absent)
    return state === (value[0] ?? absent) ? [[true, value[1] ?? absent]] : [[false, state]]
  }
})

const versionedKv: Specification<readonly [value: string, version: number]> = {
  initial: [["", 0]],
  calls: (n) => [["get"], ["get"], ["put", [`${n}`, 0]], ["put", [`${n}`, 1]], ["put", [`${n}`, n % 3]]],
  outcomes: (state, { op, value }) => {
    const version = state[1]
    if (op === "get") return [[version === 0 ? null : state, state]]
    if (value[1] === version) return ["OK", "ErrMaybe"].map((output) => [output, [value[0], version + 1]])
    return ["ErrVersion", "ErrMaybe", ...version === 0 ? ["ErrNoKey"] : []].map((output) => [output, state])
  }
}

const set: Specification<Array<number>> = {
  initial: [[]],
  begun: [[2, 1], [2, 1]],
  calls: (n) => [["add", n % 3], ["add", n % 2], ["remove", n % 3], ["contains", n % 3], ["read"]],
  outcomes: (state, { op, value }) => {
    const others = state.filter((e) => e !== value)
    if (op === "add") return mayReturn(!state.includes(value), [...others, value])
    if (op === "remove") return mayReturn(state.includes(value), others)
    return op === "contains" ? [[state.includes(value), state]] : permutations(state).map((list) => [list, state])
  }
}

const counter: Specification<number> = {
  initial: [0],
  begun: [2.5, 2.5],
  calls: (n) => [["read"], ["read"], ["add", 1], ["add", 2 - n], ["add", n / 2]],
  outcomes: (sum, { op, value }) => op === "read" ? [[sum, sum]] : mayReturn(sum + value, sum + value)
}

/** A dequeue takes one of the `reach` oldest elements. */
const queue = (reach: number): Specification<Array<number>> => ({
  initial: [[]],
  begun: [[2, 1, 2], [2, 1, 2]],
  calls: (n) => [["enq", n], ["deq"]],
  outcomes: (state, { op, value }) => {
    if (op === "enq") return [[null, [...state, value]]]
    return state.length === 0 ? [[null, state]] : state.slice(0, reach).map((e, k) => [e, state.toSpliced(k, 1)])
  }
})

const lock: Specification<number | null> = {
  initial: [null],
  calls: () => [["acquire"], ["tryacquire"], ["release"]],
  outcomes: (holder, { client, op }) => {
    if (op === "release") return holder === client ? [[true, null]] : [[false, holder]]
    if (holder === null) return [[true, client]]
    return op === "tryacquire" ? [[false, holder]] : []
  }
}

const mutex: Specification<number | null> = {
  ...lock,
  outcomes: (holder, request) =>
    request.op !== "release" ? lock.outcomes(holder, request) : holder === null ? [] : [[true, null]]
}

const fencedLock: Specification<readonly [holder: number | null, token: number]> = {
  initial: [[null, 0]],
  calls: (n) => [["acquire"], ["acquire"], ["release"], ["release", n]],
  outcomes: ([holder, token], { client, op, value }) => {
    // A token is any number, so one fraction stands for all tokens below the next integer.
    if (op === "acquire")
      return holder !== null ? [] : [...integersAbove(token), token + 1 / 64].map((next) => [next, [client, next]])
    const isHolder = holder !== null && (value === null ? holder === client : value === token)
    return [[isHolder, [isHolder ? null : holder, token]]]
  }
}

type Configuration = { num: number; shards: Array<number>; groups: Record<string, Json> }

const balanced = (shards: Array<number>, gids: Array<number>): Array<number> => {
  if (gids.length === 0) return shards.map(() => 0)
  const size = (gid: number) => shards.filter((owner) => owner === gid).length
  const smallest = gids.toSorted((a, b) => size(a) - size(b))[0]!
  const largest = gids.toSorted((a, b) => size(b) - size(a))[0]!
  const unowned = shards.findIndex((owner) => !gids.includes(owner))
  if (unowned === -1 && size(largest) - size(smallest) <= 1) return shards
  return balanced(shards.with(unowned === -1 ? shards.indexOf(largest) : unowned, smallest), gids)
}

const shard: Specification<Array<Configuration>> = {
  initial: [[{ num: 0, shards: Array(10).fill(0), groups: {} }]],
  calls: (n) => [
    ["join", { [1 + n % 3]: [`s${n}`] }],
    ["leave", [1 + n % 3]],
    ["move", { shard: n, gid: 2 }],
    ["query", -1],
    ["query", n % 4]
  ],
  outcomes: (all, { op, value }) => {
    const latest = all.at(-1)!
    if (op === "query") return [[all[value] ?? latest, all]]
    const groups = { ...latest.groups, ...op === "join" && value }
    if (op === "leave") { for (const gid of value) delete groups[gid] }
    const moved = latest.shards.map((owner, k) => k === value.shard && value.gid in groups ? value.gid : owner)
    const shards = op === "move" ? moved : balanced(latest.shards, Object.keys(groups).map(Number))
    return [[null, [...all, { num: all.length, shards, groups }]]]
  }
}

export const specifications: Readonly<Record<string, Specification>> = {
  register: { ...cas, calls: (n) => [["read"], ["write", n]] },
  cas,
  versioned,
  kv: kv(null),
  "kv-empty": kv(""),
  "versioned-kv": versionedKv,
  set,
  counter,
  queue: queue(1),
  "unordered-queue": queue(Infinity),
  mutex,
  lock,
  "fenced-lock": fencedLock,
  shard
}
