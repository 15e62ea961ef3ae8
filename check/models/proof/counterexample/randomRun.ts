/**
 * A random run that favours what breaks Raft: short terms, a server that is cut off for a while, and late or repeated
 * messages. Each run uses a random subset of the features, so that runs without a feature go deep into the others.
 */
import { figure2 } from "../../../../src/raft/Server.ts"
import type { Server, ServerId, Settings } from "../../../../src/raft/Server.ts"
import type { Random } from "../../../tools/support/Random.ts"
import { Run } from "./Run.ts"
import type { Event, Sent, Subject } from "./Run.ts"
import { ids, subsets } from "./servers.ts"

const eventsPerRun = 70

const randomSettings = (random: Random): Settings => ({
  ...figure2,
  ...(random.percent(50) ? { maxBatchBytes: 1 } : {}),
  ...(random.percent(25) ? { maxInflight: 1 } : {}),
  ...(random.percent(50) ? { chunkSize: 100 } : {}),
  preVote: random.percent(15),
  checkQuorum: random.percent(10)
})

const randomMembers = (random: Random) => {
  const voters = random.of(subsets)
  return { voters, learners: random.percent(30) ? ids.filter((id) => !voters.includes(id)) : [] }
}

type Weighted = readonly [weight: number, event: Event]

const choose = (random: Random, choices: ReadonlyArray<Weighted>): Event => {
  let rest = random.fraction() * choices.reduce((sum, [weight]) => sum + weight, 0)
  return (choices.find(([weight]) => (rest -= weight) < 0) ?? choices[0]!)[1]
}

const receive = ({ message, position, sentBy }: Sent): Event => ({
  action: "Receive",
  node: message.dest,
  like: message,
  sentBy,
  position
})

/** Ends at the first step that the link doesn't explain, or after `eventsPerRun` events. */
export const randomRun = (subject: Subject, random: Random): Run => {
  const run = new Run(subject, randomSettings(random))
  const sometimes = (percent: number, weight: number) => random.percent(percent) ? weight : 0
  const restarts = sometimes(40, 0.3)
  const snapshots = sometimes(40, 6)
  const changes = sometimes(35, 1.5)
  const transfers = sometimes(15, 1)
  const timeouts = random.of([0.1, 0.3, 0.6])
  const delivered = new Set<Sent>()
  let cutOff: ServerId | undefined = random.of(ids)

  const ownEvents = (s: Server, isLed: boolean): ReadonlyArray<Weighted> => {
    const node = s.id
    const ofRole: ReadonlyArray<Weighted> = s.role !== "leader"
      ? [[isLed ? timeouts : 1, { node, action: "Timeout" }]]
      : [
        [1, { node, action: "ClientRequest", value: random.of(["x", "y"]) }],
        [1, { node, action: "HeartbeatTimeout" }],
        [changes, { node, action: "Change", ...randomMembers(random) }],
        [changes, { node, action: "FinishChange" }],
        [transfers, { node, action: "Transfer", to: random.of(ids) }],
        [s.settings.checkQuorum ? 0.5 : 0, { node, action: "CheckQuorum" }]
      ]
    return [
      ...ofRole,
      [restarts, { node, action: "Restart" }],
      [s.lastApplied < s.commitIndex ? snapshots : 0, { node, action: "Apply" }],
      [s.log.lastIncludedIndex < s.lastApplied ? snapshots : 0, { node, action: "Snapshot" }],
      [s.leaderContact ? 1 : 0, { node, action: "LeaderContactLost" }]
    ]
  }

  for (let n = 0; n < eventsPerRun && run.falsehood === undefined; n++) {
    const servers = [...run.servers.values()]
    const leaders = servers.filter(({ role }) => role === "leader").map(({ id }) => id)
    if (random.percent(7)) cutOff = random.of([undefined, ...ids, ...leaders, ...leaders])
    const passing = run.sent.filter(({ message }) => message.source !== cutOff && message.dest !== cutOff)
    const waiting = passing.filter((sent) => !delivered.has(sent))
    const recent = waiting.slice(-3)
    const candidates = random.percent(85) ? recent : random.percent(50) ? waiting : passing
    if (candidates.length > 0 && random.percent(75)) {
      const sent = random.of(candidates)
      delivered.add(sent)
      run.take(receive(sent))
    } else {
      run.take(choose(random, servers.flatMap((s) => ownEvents(s, leaders.some((id) => id !== cutOff)))))
    }
  }
  return run
}
