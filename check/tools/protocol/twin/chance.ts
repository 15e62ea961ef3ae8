/** The sources of time and of random values. They throw while a function of the user runs. */
import crypto from "node:crypto"
import { ProtocolError } from "../values/index.ts"
import { despiteCatch, refuse } from "../values/refusal.ts"

const forbidden = (name: string) => (): never =>
  refuse(
    new ProtocolError(`${name} is not a function of the state: use each() for a choice, and a variable for time`)
  )
const [noRandom, noNow, noDate] = [forbidden("Math.random()"), forbidden("Date.now()"), forbidden("new Date()")]
const DateWithoutClock = new Proxy(Date, {
  apply: noDate,
  construct: (target, args) => args.length === 0 ? noDate() : Reflect.construct(target, args) as object,
  get: (target, name) => name === "now" ? noNow : Reflect.get(target, name) as unknown
})

/** Calls a function while `Math.random` and the clock of `Date` throw. A refusal that it catches is thrown again. */
export const withoutChance = <R>(call: () => R): R => {
  const { random } = Math
  const { Date } = globalThis
  Math.random = noRandom
  globalThis.Date = DateWithoutClock
  try {
    return despiteCatch(call)
  } finally {
    Math.random = random
    globalThis.Date = Date
  }
}

const sourcesOf = (title: string, owner: object, names: ReadonlyArray<string>) =>
  names.map((name) => ({ owner, name, stub: forbidden(`${title}.${name}()`) }))

const hrtimeSources = sourcesOf("process", process, ["hrtime"])
Object.assign(hrtimeSources[0]!.stub, { bigint: forbidden("process.hrtime.bigint()") })

const rarerSources = [
  ...hrtimeSources,
  ...sourcesOf("performance", Object.getPrototypeOf(performance) as object, ["now"]),
  ...sourcesOf("process.hrtime", process.hrtime, ["bigint"]),
  ...sourcesOf("process", process, ["uptime"]),
  ...sourcesOf("crypto", Object.getPrototypeOf(globalThis.crypto) as object, ["getRandomValues", "randomUUID"]),
  ...sourcesOf("crypto", crypto, ["randomBytes", "randomFillSync", "randomInt", "randomUUID"])
]

/** Calls a function while the other clocks and generators throw. They are too many to replace for each single call. */
export const withoutRarerChance = <R>(call: () => R): R => {
  const originals = rarerSources.map(({ name, owner }) => Reflect.get(owner, name) as unknown)
  for (const { name, owner, stub } of rarerSources) Reflect.set(owner, name, stub)
  try {
    return call()
  } finally {
    rarerSources.forEach(({ name, owner }, k) => Reflect.set(owner, name, originals[k]))
  }
}
