/**
 * Estimates the CPU time that a model's own functions need in `explore`, without any work of the checker. A search
 * counts the calls of each function. A new thread then times the functions on the plain objects of evenly spread states.
 * Run `node bench/protocol/functions.ts MODULE [--quick]`.
 */
import { isMainThread, Worker, workerData } from "node:worker_threads"
import { Search } from "../../check/tools/protocol/explore/Search.ts"
import type { Step } from "../../check/tools/protocol/finding/index.ts"
import { combinations } from "../../check/tools/protocol/twin/Caller.ts"
import { callsOf } from "../../check/tools/protocol/twin/callsOf.ts"
import { listOf } from "../../check/tools/protocol/twin/Protocol.ts"
import type { Domain, Protocol } from "../../check/tools/protocol/twin/Protocol.ts"
import { Twin } from "../../check/tools/protocol/twin/Twin.ts"
import { same } from "../../check/tools/protocol/values/index.ts"
import { chosenTwin } from "./models.ts"

type List = ReadonlyArray<unknown>

/** An action or an invariant. */
interface Own {
  readonly domains: ReadonlyArray<Domain<object, unknown>>
  readonly step: (state: object, ...args: List) => unknown
}

interface Survey {
  readonly states: number
  readonly calls: Readonly<Record<string, number>>
  readonly behaviours: ReadonlyArray<ReadonlyArray<Step>>
}

const mostSampled = 300
const protocol = chosenTwin()
const functions = new Map(
  Object.entries({ ...protocol.actions, ...protocol.always })
    .map(([name, own]) => [name, (typeof own === "function" ? { domains: [], step: own } : own) as Own])
)

const survey = (): Survey => {
  const counts: Record<string, number> = {}
  const counting = (name: string): Own => {
    const { domains, step } = functions.get(name)!
    counts[name] = 0
    return { domains, step: (...args) => (counts[name]!++, step(...args)) }
  }
  const counted = {
    ...protocol,
    actions: Object.fromEntries(Object.keys(protocol.actions).map((name) => [name, counting(name)])),
    always: Object.fromEntries(Object.keys(protocol.always!).map((name) => [name, counting(name).step]))
  } as Protocol<object>
  const search = new Search(counted, new Twin(counted), false)
  search.start()
  search.advance(Infinity, Infinity)
  const { states } = search
  const [calls, length] = [{ ...counts }, Math.min(mostSampled, Math.ceil(states / 20))]
  const behaviours = Array.from({ length }, (_, k) => search.behaviourTo(Math.floor((k + 0.5) * states / length)))
  return { states, calls, behaviours }
}

const domainsOf = ({ domains }: Own, state: object): ReadonlyArray<List> =>
  domains.map((domain) => listOf(typeof domain === "function" ? domain(state) : domain))

/** The model's own object for the last state. Each action of these models has one outcome. */
const endOf = ([first, ...steps]: ReadonlyArray<Step>): object =>
  steps.reduce((state, { action, args }) => {
    const own = functions.get(action)!
    const chosen = combinations(domainsOf(own, state)).find((other) => same(other) === same(args))!
    return { ...state, ...own.step(state, ...chosen) as object }
  }, protocol.init.find((state) => same(state) === same(first!.state))!)

const secondsOf = (own: Own, states: ReadonlyArray<object>, wanted: number): number => {
  const domains = states.map((state) => domainsOf(own, state))
  const perRound = domains.flatMap(combinations).length
  const [calls, indices] = [callsOf(own.step, own.domains.length), new Int32Array(own.domains.length)]
  // A result that nothing keeps might not be computed.
  const latest: Array<unknown> = []
  const keep = (result: unknown): unknown => latest[0] = result
  const rounds = Math.ceil(wanted / perRound)
  const before = process.threadCpuUsage()
  for (let round = 0; round < rounds; round++) states.forEach((state, k) => calls(state, domains[k]!, indices, keep))
  const { system, user } = process.threadCpuUsage(before)
  return (system + user) / 1e6 * wanted / (rounds * perRound)
}

if (isMainThread) void new Worker(new URL(import.meta.url), { argv: process.argv.slice(2), workerData: survey() })
else {
  const { behaviours, calls, states } = workerData as Survey
  const sample = behaviours.map(endOf)
  const seconds = [...functions].reduce((sum, [name, own]) => sum + secondsOf(own, sample, calls[name]!), 0)
  console.log(JSON.stringify({ states, seconds }))
}
