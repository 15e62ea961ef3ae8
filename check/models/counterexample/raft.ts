/** Counterexamples in the layers that have Raft's servers. Their states keep Raft's notation. */
import { IsIndispensable } from "../../../src/raft/Alone.ts"
import type { Message } from "../../../src/raft/Message.ts"
import { Confirmed, HoldsLease, ReadIndex } from "../../../src/raft/Read.ts"
import { lastIndex } from "../../../src/raft/Server.ts"
import type { Server } from "../../../src/raft/Server.ts"
import { ConfirmedBy } from "../../../src/raft/Vouch.ts"
import type { Ghost } from "../../../src/raft/World.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import { requested } from "../raft/Actions.ts"
import type { ClockedWorld } from "../raft/Clocks.ts"
import { stateProperties, stepProperties } from "../raft/Properties.ts"
import type { SavingWorld } from "../raft/Saving.ts"
import { readingsOf } from "../raft/ServedReads.ts"
import type { ReadsWorld } from "../raft/ServedReads.ts"
import type { AnyModel } from "../scenarios/runner/ModelRunLayers.ts"
import { listed } from "../scenarios/steps/words.ts"
import { contents, stateLine } from "../scenarios/story/Notation.ts"
import type { Explainer, Run, Sentences, Step } from "./Explainer.ts"
import { entryText, hasEntry, raftFaults } from "./raftFaults.ts"

type Servers = ReadonlyArray<Server>

interface Networked {
  readonly servers: Readonly<Record<string, Server>>
  readonly messages: ReadonlyArray<Message>
  readonly ghost: Ghost
}

const missedText = ({ committed }: Ghost, index: number): string =>
  `the committed ${entryText(committed[index]!.entry, index + 1)}`

/** For an invariant of single servers or of pairs: the first server, or else the first pair, that violates it. */
const culprits =
  (holds: (servers: Servers, ghost: Ghost) => boolean) => (servers: Servers, ghost: Ghost): Sentences => {
    const pairs = servers.flatMap((a, n) => servers.slice(n + 1).map((b) => [a, b]))
    const found = [...servers.map((s) => [s]), ...pairs].find((some) => !holds(some, ghost)) ?? servers
    return [`The property fails for ${listed(found.map(({ id }) => id))}: ${found.map(stateLine).join("; ")}`]
  }

const ReadsAreFresh = (servers: Servers, ghost: Ghost): Sentences =>
  ghost.reads.flatMap((read) =>
    servers.filter((s) => s.id === read.leader && Confirmed(s, read))
      .map(({ id }) => `${id} confirms a read at index ${read.index}, which misses ${missedText(ghost, read.index)}`)
  )

/** The faults of Raft's invariants, in a layer whose last state has these servers. */
const invariantFaults = <W>(select: (run: Run<W>) => readonly [Servers, Ghost]): Explainer<W>["faults"] =>
  Object.fromEntries(stateProperties.map(({ holds, name }) => {
    const [own, general] = [{ ...raftFaults, ReadsAreFresh }[name], culprits(holds as Parameters<typeof culprits>[0])]
    return [name, (run: Run<W>) => {
      const sentences = own?.(...select(run)) ?? []
      return sentences.some((sentence) => sentence !== false) ? sentences : general(...select(run))
    }]
  }))

const inMemory = ({ after }: Run<Networked>): readonly [Servers, Ghost] => [Object.values(after.servers), after.ghost]

const asActors = ({ world }: Run<unknown>): readonly [Servers, Ghost] => [world.actors as Servers, world.ghost as Ghost]

const messageText = (m: Message): string => `${m.source}->${m.dest} ${m.type} ${contents(m)}`

/** Names the message of a step `Receives`: one that leads to the same servers and messages if it is the only one. */
const receiving = (model: AnyModel) => ({ action, after, before, of }: Step<Networked>): string | undefined => {
  if (action !== "Receives") return undefined
  const { outcomes } = model.actions.find(({ name }) => name === `${action}_${of}`)!
  const [old, now] = [new Set(before.messages.map(canonical)), new Set(after.messages.map(canonical))]
  const rest = canonical({ ...after, messages: [] })
  const message = before.messages.find((m) =>
    outcomes({ ...before, messages: [m] }).some(({ actor }) => {
      const sent = new Set((actor as Networked).messages.map(canonical))
      return canonical({ ...actor as Networked, messages: [] }) === rest
        && sent.isSubsetOf(now) && now.isSubsetOf(old.union(sent))
    })
  )
  return message && `${of} receives the message ${messageText(message)}`
}

type StepFault = (before: Server, after: Server, args?: unknown) => Sentences | undefined

const quoted = (values: ReadonlyArray<string>): string => values.map((value) => `“${value}”`).join(", ") || "nothing"

/** What a step of one server has done wrong, by property. */
const stepFaults: Readonly<Record<string, StepFault>> = {
  TermMonotone: (before, { currentTerm, id }) => [`${id} lowers its term from ${before.currentTerm} to ${currentTerm}`],
  VoteOnce: (before, { currentTerm, id, votedFor }) => [
    `${id} has voted for ${before.votedFor} in term ${currentTerm}, and now `
    + (votedFor === null ? "forgets that vote" : `votes for ${votedFor} in the same term`)
  ],
  LeaderAppendOnly: (before, after) => [
    `The leader ${after.id} changes its log of ${lastIndex(before.log)} entries other than by appending: `
    + `${stateLine(before)} becomes ${stateLine(after)}`
  ],
  CommitMonotone: (before, after) =>
    (["commitIndex", "lastApplied"] as const).map((name) =>
      after[name] < before[name] && `${after.id} lowers its ${name} from ${before[name]} to ${after[name]}`
    ),
  Validity: (before, after, args) =>
    args === undefined ? undefined : [
      `A client submits ${quoted(args as ReadonlyArray<string>)}, and ${after.id} appends ${
        quoted(requested({ before, after }))
      }`
    ],
  AppliesEachEntry: (before, { id, lastApplied }) => [
    `${id} raises its lastApplied from ${before.lastApplied} to ${lastApplied} in one step, and so skips entry ${
      before.lastApplied + 1
    }`
  ],
  ChecksNeedReplies: (_, { id }) => [
    `If ${id} is cut off now, it stays the leader after two checks of its quorum, although no reply comes between them`
  ],
  MatchMonotone: (before, { id, matchIndex }) =>
    Object.entries(before.matchIndex).map(([j, match]) => {
      const now = matchIndex[j]
      return now !== undefined && now < match
        && `The leader ${id} lowers its matchIndex for ${j} from ${match} to ${now}`
    })
}

/** A property without a sentence of its own gets all that the last step has done. */
const stepFault = (name: string) => (run: Run<unknown>): Sentences => {
  const { after, args, before, sends = [] } = run as Run<Server>
  return stepFaults[name]?.(before, after, args) ?? [
    `The property fails in the last step, in which ${stateLine(before)} becomes ${stateLine(after)}`,
    ...sends.map((m) => `That step sends ${messageText(m as Message)}`)
  ]
}

const ofActingServer = (name: string) => ({ after, before, of }: Run<Networked>): Sentences =>
  stepFaults[name]!(before.servers[of]!, after.servers[of]!)!

export const raftExplainer: Explainer<unknown> = {
  faults: {
    ...invariantFaults(asActors),
    ...Object.fromEntries(stepProperties.map(({ name }) => [name, stepFault(name)])),
    LacksNothing: (run) => {
      const [servers, ghost] = asActors(run)
      return servers.filter(IsIndispensable).flatMap((s) =>
        ghost.committed.map(({ entry }, n) =>
          !hasEntry(s, entry, n + 1) && `${s.id} may continue alone, but lacks ${missedText(ghost, n)}`
        )
      )
    }
  }
}

export const clocksExplainer: Explainer<ClockedWorld> = {
  faults: {
    ...invariantFaults<ClockedWorld>(inMemory),
    LeasesAreFresh: ({ after: { clock, ghost, servers } }) =>
      Object.values(servers).map((s) =>
        HoldsLease(s, clock[s.id]!) && s.commitIndex < ghost.committed.length
        && `${s.id} holds a lease in term ${s.currentTerm} at time ${clock[s.id]} of its clock, `
          + `but a read there misses ${missedText(ghost, s.commitIndex)}`
      )
  }
}

export const readsExplainer = (model: AnyModel): Explainer<ReadsWorld> => ({
  sentence: receiving(model),
  faults: {
    ServedReadsAreFresh: ({ after }) =>
      readingsOf(after).map(({ began, index, round, s }) =>
        index !== undefined && index < began
        && `${s.id} serves round ${round.number} of its reads at index ${index}, which misses `
          + `${missedText(after.ghost, index)}, although the round began after that commit`
      )
  }
})

export const savingExplainer = (model: AnyModel): Explainer<SavingWorld> => ({
  sentence: receiving(model),
  faults: {
    ...invariantFaults<SavingWorld>(inMemory),
    LeaderAppendOnly: ofActingServer("LeaderAppendOnly"),
    MatchMonotone: ofActingServer("MatchMonotone"),
    CommittedIsSaved: ({ after }) => [
      "Only the disks count here, and not what the servers have in memory",
      ...raftFaults["CommittedIsDurable"]!(Object.values(after.disk), after.ghost)
    ],
    VouchedReadsAreFresh: ({ after: { ghost, servers, vouches } }) =>
      Object.values(servers).map((s) => {
        const read = ReadIndex(s)
        if (read === undefined || read.index >= ghost.committed.length) return false
        const later = vouches.filter(({ known, term }) => term === read.term && known > read.index).map(({ by }) => by)
        return ConfirmedBy(s, read, later)
          && `${s.id} may serve a read at index ${read.index}, confirmed by ${listed(later, "itself alone")}, `
            + `which misses ${missedText(ghost, read.index)}`
      })
  }
})
