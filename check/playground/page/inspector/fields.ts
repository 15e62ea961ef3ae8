/** The fields of messages and servers under the names of Figure 2, each with its value and its meaning. */
import type { Message } from "../../../../src/raft/Message.ts"
import type { Entry, Index, Server, ServerId } from "../../../../src/raft/Server.ts"
import { meanings } from "../../../models/raft/MessageFields.ts"
import type { Engine } from "../cluster/Engine.ts"
import { configurationLabel } from "../cluster/labels.ts"

/** Consecutive entries of a log. */
export interface Entries {
  readonly first: Index
  readonly entries: ReadonlyArray<Entry>
}

export type Field = readonly [name: string, value: string | number | boolean | Entries, meaning: string]

export interface Section {
  readonly title?: string
  readonly fields: ReadonlyArray<Field>
}

const beyond = (fields: ReadonlyArray<Field | false>): ReadonlyArray<Section> => {
  const present = fields.filter((field) => field !== false)
  return present.length === 0 ? [] : [{ title: "Not in Figure 2", fields: present }]
}

const mainFields = (m: Message): ReadonlyArray<Field> => {
  const leaderId: Field = ["leaderId", m.source, "the leader that sent the request"]
  switch (m.type) {
    case "PreVoteRequest":
    case "RequestVoteRequest":
      return [
        ["candidateId", m.source, "the server that wants the vote"],
        ["lastLogIndex", m.lastLogIndex, "where the candidate's log ends"],
        ["lastLogTerm", m.lastLogTerm, "the term of the entry at lastLogIndex"]
      ]
    case "PreVoteResponse":
      return [["voteGranted", m.voteGranted, `whether ${m.source} would vote for ${m.dest}`]]
    case "RequestVoteResponse":
      return [["voteGranted", m.voteGranted, `whether ${m.source} votes for ${m.dest}`]]
    case "AppendEntriesRequest":
      return [
        leaderId,
        ["prevLogIndex", m.prevLogIndex, `${m.dest} must already hold this index (0: the start of the log)`],
        ["prevLogTerm", m.prevLogTerm, `${m.dest}'s entry at prevLogIndex must have this term`],
        [
          "entries",
          { first: m.prevLogIndex + 1, entries: m.entries },
          m.entries.length === 0 ? "a request without entries is a heartbeat" : "the entries after prevLogIndex"
        ],
        ["leaderCommit", m.leaderCommit, `how far ${m.source} knew its log to be committed`]
      ]
    case "AppendEntriesResponse":
      return [["success", m.success, "whether the request passed the checks of term, prevLogIndex and prevLogTerm"]]
    case "InstallSnapshotRequest":
      return [
        leaderId,
        ["lastIncludedIndex", m.lastIncludedIndex, "the last entry that the snapshot covers"],
        ["lastIncludedTerm", m.lastIncludedTerm, "the term of that entry"],
        ["offset", m.offset, "how many pieces of the snapshot precede this chunk"],
        ["data", `${m.data.length} ${m.data.length === 1 ? "piece" : "pieces"}`, "a chunk of the state machine"],
        ["done", m.done, "whether this chunk completes the snapshot"]
      ]
    case "InstallSnapshotResponse":
      return [
        ["lastIncludedIndex", m.lastIncludedIndex, "the snapshot that the reply is about (0: the term was old)"],
        ["offset", m.offset, "how many pieces of an incomplete snapshot have arrived"],
        ["done", m.done, `whether ${m.source} has everything that the snapshot covers`]
      ]
    case "TimeoutNowRequest":
      return [leaderId]
  }
}

const replyDetails = (m: Message): ReadonlyArray<Field> => {
  if (m.type !== "AppendEntriesResponse") return []
  if (m.success) return [["matchIndex", m.matchIndex, "the two logs are equal up to this index"]]
  if (m.rejectedIndex === 0) return []
  const isShort = m.conflictTerm === 0
  return [
    ["rejectedIndex", m.rejectedIndex, "the prevLogIndex of the rejected request"],
    ["conflictTerm", m.conflictTerm, isShort ? `${m.source} has no entry there` : `the term of ${m.source}'s entry`],
    ["conflictIndex", m.conflictIndex, `the first entry that ${m.source} ${isShort ? "lacks" : "has of that term"}`]
  ]
}

const optionalFields = (m: Message): ReadonlyArray<Field> =>
  Object.entries(meanings).flatMap(([name, meaning]) => {
    const value = Reflect.get(m, name) as number | true | undefined
    return value === undefined ? [] : [[name, value, meaning] as const]
  })

export const messageSections = (m: Message): ReadonlyArray<Section> => [
  { fields: [["term", m.term, `${m.source}'s currentTerm when it sent the message`], ...mainFields(m)] },
  ...beyond([...replyDetails(m), ...optionalFields(m)])
]

const leaderFields = (s: Server): ReadonlyArray<Field> => {
  const rows = (table: Readonly<Record<ServerId, Index>>): string =>
    s.members.filter((id) => id !== s.id).map((id) => `${id}:\u00a0${table[id]}`).join(", ") || "no followers"
  return [
    ["nextIndex", rows(s.nextIndex), "a guess: the entry that each follower needs next"],
    ["matchIndex", rows(s.matchIndex), "a fact: how far each follower has confirmed the log"]
  ]
}

/** A crashed server has only its persistent state. */
export const serverSections = (engine: Engine, s: Server, isDown: boolean): ReadonlyArray<Section> => {
  const { lastIncludedIndex, lastIncludedTerm } = s.log
  const first = lastIncludedIndex + 1
  const length = engine.lastIndex(s.log) - lastIncludedIndex
  const entries = Array.from({ length }, (_, n) => engine.entryAt(s.log, first + n))
  const persistent: Section = {
    title: "Persistent state: survives a crash",
    fields: [
      ["currentTerm", s.currentTerm, "the highest term that the server has met"],
      ["votedFor", s.votedFor ?? "null", "who has its vote in currentTerm"],
      ["log", { first, entries }, ""],
      ...lastIncludedIndex === 0 ? [] : [
        ["lastIncludedIndex", lastIncludedIndex, "a snapshot replaces the entries up to here"],
        ["lastIncludedTerm", lastIncludedTerm, "the term of that entry"]
      ] as const
    ]
  }
  if (isDown) return [persistent, { title: "Volatile state: lost in the crash", fields: [] }]
  const configuration = engine.InForce(s)
  const hasChanged = lastIncludedIndex > 0 || entries.some(({ type }) => type === "configuration")
  return [
    persistent,
    {
      title: "Volatile state: a crash erases it",
      fields: [
        ["commitIndex", s.commitIndex, "how far the server knows its log to be committed"],
        ["lastApplied", s.lastApplied, "how far its state machine has executed the log"]
      ]
    },
    s.role === "leader"
      ? { title: "Volatile state of a leader", fields: leaderFields(s) }
      : { title: "Only a leader has nextIndex and matchIndex", fields: [] },
    ...beyond([
      s.votesGranted.length > 0 && ["votesGranted", s.votesGranted.join(", "), "the votes collected so far"],
      hasChanged && ["configuration", configurationLabel(configuration), "the servers whose majority counts"],
      (s.settings.preVote || s.settings.checkQuorum) && s.role !== "leader"
      && ["leaderContact", s.leaderContact, "whether the server has recently heard from a leader"]
    ])
  ]
}
