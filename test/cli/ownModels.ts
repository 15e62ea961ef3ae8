/** Models of a user's, each with a history and the exit code that `verify --model` must give. */
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"

type Call = readonly [op: string, value: unknown, output: unknown]

/** Calls in sequence, as JSON lines. */
export const inSequence = (...calls: ReadonlyArray<Call>): string =>
  calls.map(([op, value, output], n) =>
    JSON.stringify({ client: 0, op, value, output, call: 2 * n, return: 2 * n + 1 })
  )
    .join("\n")

export interface OwnModel {
  readonly name: string
  /** An expression that may use `imports`. */
  readonly model: string
  readonly history: string
  readonly flags?: ReadonlyArray<string>
  readonly status: number
  /** A part of the output. */
  readonly says?: string
}

const imports = "{ beginningWith, counter, kv, oneOf, queue, register, sequential }"

export const moduleOf = (model: string, library: string = "lockstep/linearizability"): string =>
  `import ${imports} from ${JSON.stringify(library)}\nexport const model = ${model}\n`

const maximum = `{ ...register, step: (s, x) => x.op === "write" && x.value < JSON.parse(s) ? s : register.step(s, x) }`
const ring = `{ ...queue, step: (s, x) => queue.step(x.op === "enq" ? s.slice(-1) : s, x) }`
const hundred = `{ ...counter, init: 100 }`
const writes: ReadonlyArray<Call> = [["write", 5, null], ["write", 3, null]]
const enqueues: ReadonlyArray<Call> = [["enq", 1, null], ["enq", 2, null], ["enq", 3, null]]

export const derivedModels: ReadonlyArray<OwnModel> = [
  {
    name: "a max register that is right",
    model: maximum,
    history: inSequence(...writes, ["read", null, 5]),
    status: 0
  },
  { name: "a max register that falls", model: maximum, history: inSequence(...writes, ["read", null, 3]), status: 1 },
  { name: "a ring buffer that is right", model: ring, history: inSequence(...enqueues, ["deq", null, 2]), status: 0 },
  { name: "a ring buffer that grows", model: ring, history: inSequence(...enqueues, ["deq", null, 1]), status: 1 },
  { name: "a counter from 100", model: hundred, history: inSequence(["add", 1, 101], ["read", null, 101]), status: 0 },
  {
    name: "a counter that ignores init",
    model: hundred,
    history: inSequence(["add", 1, 1], ["read", null, 1]),
    status: 1
  },
  {
    name: "a register whose read empties it, against the built-in hint",
    model: `{ ...register, step: (s, x) => x.op === "read" ? register.step(s, x) && "null" : register.step(s, x) }`,
    history: inSequence(["write", 7, null], ["read", null, 7], ["read", null, null]),
    status: 0
  },
  {
    name: "a register whose init is no state",
    model: `{ ...register, init: 0 }`,
    history: inSequence(["read", null, 0], ["write", 1, null]),
    status: 2,
    says: "beginningWith"
  },
  {
    name: "a counter that keeps its own step under --init",
    model: `{ ...counter, step: (s, x) => x.value < 0 ? s : counter.step(s, x) }`,
    history: inSequence(["add", -1, null], ["add", 1, null], ["read", null, 6]),
    flags: ["--init", "5"],
    status: 0
  },
  {
    name: "a store from beginningWith",
    model: `beginningWith(kv, "z")`,
    history: inSequence(["get", null, "z"], ["put", "a", null], ["get", null, "z"]),
    status: 1,
    says: "stale read"
  }
]

export const overdraft: OwnModel = {
  name: "an account that is overdrawn",
  model: `sequential(10, { withdraw: (balance, n) => balance >= n ? [balance - n, true] : [balance, false] })`,
  history: inSequence(["withdraw", 10, true], ["withdraw", 10, true]),
  status: 1,
  says: "the model returns false"
}

export const programs: ReadonlyArray<OwnModel> = [
  overdraft,
  { ...overdraft, name: "an account with a page", flags: ["--html", "page.html"] },
  {
    name: "a function that sees the order of its argument's keys",
    model: `sequential(null, { first: (s, object) => [s, Object.keys(object)[0]] })`,
    history: inSequence(["first", { a: 1, b: 1 }, "a"], ["first", { b: 1, a: 1 }, "a"]),
    status: 1
  },
  {
    name: "a pool that hands a seat out twice",
    model: `sequential([1, 2], { take: (free) => oneOf(free, (seat) => free.filter((other) => other !== seat)) })`,
    history: inSequence(["take", null, 2], ["take", null, 2]),
    status: 1,
    says: "the model"
  }
]

/** Writes the files into the directory, and returns the arguments of `lockstep`. */
export const prepare = (
  directory: string,
  { flags = [], history, model }: OwnModel,
  file: string = "model.mjs",
  source: string = moduleOf(model)
): ReadonlyArray<string> => {
  mkdirSync(directory, { recursive: true })
  writeFileSync(join(directory, file), source)
  writeFileSync(join(directory, "history.jsonl"), history)
  return ["verify", "--timeout", "300", "--model", `./${file}`, ...flags, "history.jsonl"]
}
