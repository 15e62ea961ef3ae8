/** Finds the method at which a goal's chain of messages and entries stops, although nothing is lost. */
import type { Clients } from "../service/Clients.ts"
import type { Fault } from "../service/Fault.ts"
import type { Event } from "../service/Timeline.ts"
import type { Goal } from "./goals.ts"
import { type Entry, isSameMigration, migrationText, shardOf } from "./Sharded.ts"
import type { Step } from "./Step.ts"

/** The end of a calm phase, in which nothing has made progress. */
export interface Standstill {
  /** Its first event. */
  readonly from: number
  readonly events: ReadonlyArray<Event>
  /** Of the whole run. */
  readonly steps: ReadonlyArray<Step>
  readonly clients: Clients
  /** Whether the goal's group takes part in a migration. */
  readonly isMigrating: boolean
}

/** With the event that shows the fault. */
export type Located = Fault & { readonly at: number }

type Test = (entry: Entry) => boolean

const serverFault = ({ at, method }: Step, text: string, section: string): Located => ({
  method: `Server.${method}`,
  text,
  section,
  at
})

const stepOf = ({ from, steps }: Standstill, group: number, method: Step["method"], test?: Test): Step | undefined =>
  steps.find((it) => it.at >= from && it.group === group && it.method === method && (test?.(it.input!) ?? true))

const hasOutput = ({ steps }: Standstill, group: number, test: Test): boolean =>
  steps.some((it) => it.group === group && it.outputs.some((output) => "entry" in output && test(output.entry)))

/** The fault of the latest link that has run. */
const latestOf = (
  ...links: ReadonlyArray<readonly [Step | undefined, text: string, section: string]>
): Located | undefined => {
  const link = links.find(([step]) => step !== undefined)
  return link && serverFault(link[0]!, link[1], link[2])
}

const ofMigration = (goal: Goal & { goal: "arrival" | "deletion" }, still: Standstill): Located => {
  const { from, to } = goal
  const isCopy: Test = (entry) => entry.type === "migration" && isSameMigration(entry, goal)
  const isConfirmation: Test = (entry) => entry.type === "confirmation" && isSameMigration(entry, goal)
  const name = migrationText(goal)
  const unsent = hasOutput(still, from, isCopy)
    ? `stops sending ${name}, although g${from} has had no confirmation: a message can be lost`
    : `does not send the frozen ${name} to g${to}`
  const install = stepOf(still, to, "install", isCopy)
  const astray = install?.outputs.find((it) => it.verb === "sends" && isConfirmation(it.entry))
  const unconfirmed = astray?.verb === "sends"
    ? `confirms ${name} to g${astray.to}, although its source is g${from}`
    : hasOutput(still, to, isConfirmation)
    ? `does not confirm a further copy of ${name}: the first confirmation can be lost`
    : `does not confirm ${name} to g${from}, although it has arrived`
  const uninstalled = `does not install ${name}, although the group waits for it`
  return latestOf(
    [stepOf(still, from, "forget", isConfirmation), `does not delete the frozen copy of ${name}`, "migration"],
    [stepOf(still, from, "receive", isConfirmation), `does not propose the confirmation of ${name}`, "migration"],
    [install, goal.goal === "arrival" ? uninstalled : unconfirmed, "migration"],
    [stepOf(still, to, "receive", isCopy), `does not propose ${name}`, "migration"],
    [stepOf(still, from, "tick"), unsent, "migration"]
  )!
}

const ofConfig = ({ group, num }: Goal & { goal: "config" }, still: Standstill): Located => {
  const isNext: Test = (entry) => entry.type === "config" && entry.num === num
  const unproposed = hasOutput(still, group, isNext)
    ? `stops proposing configuration ${num}, although the group has not applied it: a proposal can be lost`
    : `does not propose configuration ${num}, which is the group's next`
  return latestOf(
    [
      stepOf(still, group, "reconfigure", isNext),
      `does not apply configuration ${num}, although it is the next one, and the group waits for no shard`,
      "order"
    ],
    [stepOf(still, group, "tick"), unproposed, "order"]
  )!
}

const ofCall = ({ call, group }: Goal & { goal: "call" }, still: Standstill): Located => {
  const { clients: { requests }, events, from, isMigrating } = still
  const own = [...events.keys()].filter((at) => at >= from && events[at]!.actor === `c${call.client}`)
  const clientFault = (at: number, text: string, section: string): Located => ({
    method: events[at]!.method!,
    text,
    section,
    at
  })
  if (call.seqs.size === 0) return clientFault(call.began, "sends no request", "routing")
  const result = still.clients.replies.find((it) => it.call === call && it.body.ok && it.effect.isDelivered)
  const isRequest: Test = (entry) =>
    entry.type === "request" && entry.client === call.client && call.seqs.has(entry.seq)
  if (result !== undefined) {
    const at = events.findIndex(({ cause }) => cause === result.effect)
    return clientFault(at, "gets the result, and does not finish the call", "matching")
  }
  const [serve, receive] = [stepOf(still, group, "serve", isRequest), stepOf(still, group, "receive", isRequest)]
  const although = `although the group serves shard ${shardOf(call)}`
    + (isMigrating ? ": a migration must not delay the other shards" : "")
  const section = isMigrating ? "migration" : "exercise"
  const atOwner = latestOf(
    [serve, `gives no result, ${although}`, section],
    [receive, `does not propose the request, ${although}`, section]
  )
  if (atOwner !== undefined) return atOwner
  const latest = requests.findLast((it) => it.call === call)!
  const sender = events.findLastIndex(({ effects }) => effects.includes(latest.effect))
  const idle = own.find((at) => at > sender && events[at]!.method === "Client.timeout")
  if (idle !== undefined) return clientFault(idle, "does not retry", "routing")
  const owner = `the latest configuration gives shard ${shardOf(call)} to g${group}`
  // The run has ended before the last request could arrive, so an earlier one shows the mistake.
  const first = own.find((at) => events[at]!.text === events[sender]!.text && events[at]!.effects.length > 0)
  return clientFault(first ?? sender, `keeps sending to g${latest.server}, although ${owner}`, "routing")
}

export const whyStuck = (goal: Goal, still: Standstill): Located =>
  goal.goal === "call" ? ofCall(goal, still) : goal.goal === "config" ? ofConfig(goal, still) : ofMigration(goal, still)
