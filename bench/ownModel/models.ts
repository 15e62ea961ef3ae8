/** Models as a user writes them, in both forms and without hints. bench/porcupine/own.go has the same models in Go. */
import { isDeepStrictEqual } from "node:util"
import type { Model, oneOf, Operation, Program, ProgramWithChoices } from "../../entries/linearizability.ts"

export interface OwnModel<State> extends Pick<Model<State>, "init" | "step"> {
  /** The same model for `sequential`. */
  readonly program: Program<State>
}

type Accounts = Readonly<Record<string, number>>
type Transfer = { readonly amount: number; readonly from: string; readonly to: string }
type Article = { readonly stock: number; readonly version: number }
type Numbers = ReadonlyArray<number>

const mayReturn = (x: Operation, output: unknown): boolean => x.return === null || x.output === output

const register: OwnModel<number | null> = {
  init: null,
  step: (state, x) => {
    if (x.op === "read") return mayReturn(x, state) ? state : undefined
    if (x.op === "write") return x.value as number
    const [from, to] = x.value as Numbers
    if (!mayReturn(x, state === from)) return undefined
    return state === from ? to : state
  },
  program: {
    read: (state) => [state, state],
    write: (_, value: number) => [value, null],
    cas: (state, [from, to]: readonly [number, number]) => state === from ? [to, true] : [state, false]
  }
}

const appends: OwnModel<string> = {
  init: "",
  step: (state, x) => {
    if (x.op === "get") return mayReturn(x, state) ? state : undefined
    return x.op === "put" ? x.value as string : state + (x.value as string)
  },
  program: {
    get: (state) => [state, state],
    put: (_, value: string) => [value, null],
    append: (state, value: string) => [state + value, null]
  }
}

const covers = (state: Accounts, { amount, from }: Transfer): boolean => state[from]! >= amount
const transferred = (state: Accounts, { amount, from, to }: Transfer): Accounts => ({
  ...state,
  [from]: state[from]! - amount,
  [to]: state[to]! + amount
})

const bank: OwnModel<Accounts> = {
  init: { a: 20, b: 20, c: 20, d: 20, e: 20 },
  step: (state, x) => {
    if (x.op === "balance") return mayReturn(x, state[x.value as string]) ? state : undefined
    const isCovered = covers(state, x.value as Transfer)
    if (!mayReturn(x, isCovered)) return undefined
    return isCovered ? transferred(state, x.value as Transfer) : state
  },
  program: {
    balance: (state, name: string) => [state, state[name]],
    transfer: (state, order: Transfer) => covers(state, order) ? [transferred(state, order), true] : [state, false]
  }
}

const added = (state: Numbers, n: number): Numbers => [...state, n].sort((a, b) => a - b)
const removed = (state: Numbers, n: number): Numbers => state.filter((other) => other !== n)

/** The state is sorted. An operation on an element returns whether the set had that element. */
const set: OwnModel<Numbers> = {
  init: [],
  step: (state, x) => {
    if (x.op === "size") return mayReturn(x, state.length) ? state : undefined
    const n = x.value as number
    const has = state.includes(n)
    if (!mayReturn(x, has)) return undefined
    if (x.op === "add" && !has) return added(state, n)
    return x.op === "remove" && has ? removed(state, n) : state
  },
  program: {
    size: (state) => [state, state.length],
    has: (state, n: number) => [state, state.includes(n)],
    add: (state, n: number) => state.includes(n) ? [state, true] : [added(state, n), false],
    remove: (state, n: number) => state.includes(n) ? [removed(state, n), true] : [state, false]
  }
}

const queue: OwnModel<Numbers> = {
  init: [],
  step: (state, x) => {
    if (x.op === "enqueue") return [...state, x.value as number]
    return mayReturn(x, state[0] ?? null) ? state.slice(1) : undefined
  },
  program: {
    enqueue: (state, n: number) => [[...state, n], null],
    dequeue: (state) => [state.slice(1), state[0] ?? null]
  }
}

const stack: OwnModel<Numbers> = {
  init: [],
  step: (state, x) => {
    if (x.op === "push") return [...state, x.value as number]
    return mayReturn(x, state.at(-1) ?? null) ? state.slice(0, -1) : undefined
  },
  program: {
    push: (state, n: number) => [[...state, n], null],
    pop: (state) => [state.slice(0, -1), state.at(-1) ?? null]
  }
}

export const priorityOf = (job: number): number => job % 3
const scheduled = (state: Numbers, job: number): Numbers =>
  [...state, job].sort((a, b) => priorityOf(a) - priorityOf(b))

/** A queue in which priority 0 comes first. Jobs of one priority keep their order. */
const priorities: OwnModel<Numbers> = {
  init: [],
  step: (state, x) => x.op === "enqueue" ? scheduled(state, x.value as number) : queue.step(state, x),
  program: { ...queue.program, enqueue: (state, job: number) => [scheduled(state, job), null] }
}

export const CAPACITY = 10
const appended = (state: Numbers, n: number): Numbers => [...state, n].slice(-CAPACITY)

/** A list that keeps its latest elements. */
const capped: OwnModel<Numbers> = {
  init: [],
  step: (state, x) => {
    if (x.op === "append") return appended(state, x.value as number)
    return x.return === null || isDeepStrictEqual(x.output, state) ? state : undefined
  },
  program: {
    append: (state, n: number) => [appended(state, n), null],
    read: (state) => [state, state]
  }
}

const twice = (state: Article): readonly [Article, Article] => [state, state]
const sold = (state: Article, count: number): Article =>
  state.stock < count ? state : { stock: state.stock - count, version: state.version + 1 }

/** Every operation returns the article as an object. */
const orders: OwnModel<Article> = {
  init: { stock: 0, version: 0 },
  step: (state, x) => {
    const next = x.op === "get" ? state : sold(state, x.op === "order" ? x.value as number : -(x.value as number))
    const output = x.output as Article
    return x.return === null || (output.stock === next.stock && output.version === next.version) ? next : undefined
  },
  program: {
    get: (state) => [state, state],
    order: (state, count: number) => twice(sold(state, count)),
    restock: (state, count: number) => twice(sold(state, -count))
  }
}

type Message = { readonly from: string; readonly id: number }

/** A queue of objects. */
const inbox: OwnModel<ReadonlyArray<Message>> = {
  init: [],
  step: (state, x) => {
    if (x.op === "send") return [...state, x.value as Message]
    return x.return === null || isDeepStrictEqual(x.output, state[0] ?? null) ? state.slice(1) : undefined
  },
  program: {
    send: (state, message: Message) => [[...state, message], null],
    receive: (state) => [state.slice(1), state[0] ?? null]
  }
}

const models = { register, appends, bank, set, queue, stack, priorities, capped, orders, inbox }

export type ModelName = keyof typeof models

export const modelOf = (name: ModelName): OwnModel<unknown> => models[name] as OwnModel<unknown>

export const CACHED = 4
const withMember = (state: Numbers, n: number): Numbers => state.includes(n) ? state : added(state, n)

/** Programs with a choice of outcomes. Each state is a sorted set, and begins empty. */
export const withChoices = {
  /** The reply says which element was taken. */
  pool: (anyOf) => ({
    add: (state, n: number) => [withMember(state, n), null],
    take: (state) => state.length === 0 ? [state, null] : anyOf(state, (n) => removed(state, n)),
    size: (state) => [state, state.length]
  }),
  /** No reply says which element was evicted. */
  cache: (anyOf) => ({
    put: (state, n: number) =>
      state.includes(n) || state.length < CACHED
        ? [withMember(state, n), null]
        : anyOf(state.map((evicted) => [added(removed(state, evicted), n), null])),
    has: (state, n: number) => [state, state.includes(n)]
  })
} satisfies Record<string, (anyOf: typeof oneOf) => ProgramWithChoices<Numbers>>

export const hasChoices = (name: string): name is keyof typeof withChoices => Object.hasOwn(withChoices, name)

export const isRead = ({ op }: Operation): boolean => ["read", "get", "balance", "size", "has"].includes(op)
