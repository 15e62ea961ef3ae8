/** The sources of time and of random values. They throw while a function of the user runs. */
import crypto from "node:crypto"
import { ProtocolError } from "../values/index.ts"
import { refuse } from "../values/refusal.ts"
import type { Replacement } from "./replacing.ts"

const forbidden = (name: string) => (): never =>
  refuse(
    new ProtocolError(`${name} is not a function of the state: use each() for a choice, and a variable for time`)
  )
const [noNow, noDate] = [forbidden("Date.now()"), forbidden("new Date()")]
const DateWithoutClock = new Proxy(Date, {
  apply: noDate,
  construct: (target, args) => args.length === 0 ? noDate() : Reflect.construct(target, args) as object,
  get: (target, name) => name === "now" ? noNow : Reflect.get(target, name) as unknown
})

const sourcesOf = (title: string, owner: object, names: ReadonlyArray<string>) =>
  names.map((name) => ({ owner, name, value: forbidden(`${title}.${name}()`) }))

const hrtimeSources = sourcesOf("process", process, ["hrtime"])
Object.assign(hrtimeSources[0]!.value, { bigint: forbidden("process.hrtime.bigint()") })

export const withoutChance: ReadonlyArray<Replacement> = [
  { owner: globalThis, name: "Date", value: DateWithoutClock },
  ...sourcesOf("Math", Math, ["random"]),
  ...hrtimeSources,
  ...sourcesOf("performance", Object.getPrototypeOf(performance) as object, ["now"]),
  ...sourcesOf("process.hrtime", process.hrtime, ["bigint"]),
  ...sourcesOf("process", process, ["uptime"]),
  ...sourcesOf("crypto", Object.getPrototypeOf(globalThis.crypto) as object, ["getRandomValues", "randomUUID"]),
  ...sourcesOf("crypto", crypto, ["randomBytes", "randomFillSync", "randomInt", "randomUUID"])
]
