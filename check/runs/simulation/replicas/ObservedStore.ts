/** The observer of key-value replicas: compares their replies and snapshots with a reference state machine. */
import type { ReadMode } from "../../../../src/client/ReadMode.ts"
import type { Answer } from "../../../../src/client/Servers.ts"
import { Hear, InitClient } from "../../../../src/kv/Client.ts"
import type { Client } from "../../../../src/kv/Client.ts"
import { valueOf } from "../../../../src/kv/Map.ts"
import { fromPieces, requestIn } from "../../../../src/kv/Encoding.ts"
import { BeginEpoch, epochIn } from "../../../../src/kv/Epochs.ts"
import { apply, InitKV } from "../../../../src/kv/Sessions.ts"
import type { Command, KV, Reply, Request, SessionId } from "../../../../src/kv/Sessions.ts"
import * as Table from "../../../../src/kv/Table.ts"
import { entryAt } from "../../../../src/raft/Server.ts"
import type { Entry, Index, ServerId, Settings } from "../../../../src/raft/Server.ts"
import type { Taken } from "../../../models/scenarios/cluster/Cluster.ts"
import { sameReply } from "../../fuzz/HistoryProperties.ts"
import { Refinement } from "../../fuzz/Refinement.ts"
import { Observed } from "./Observed.ts"
import type { Hearing } from "./Observed.ts"

/** A read, and its answer: the state after the first `index` entries. */
export interface Looked {
  readonly mode: ReadMode
  readonly keys: ReadonlyArray<string>
  readonly values: ReadonlyArray<string | null>
  readonly index: Index
  /** How many were committed when the server was asked. */
  readonly committed: number
}

/** A session, as the network sees it: its client, and the lowest number that it still asks for. */
interface Session {
  readonly name: number
  client: Client
  first: number
  readonly asked: Set<number>
}

export class ObservedStore extends Observed {
  /** Each server's, as its applied entries have made it. */
  readonly #machines: Map<ServerId, KV>
  readonly #sessions = new Map<SessionId, Session>()
  /** What our machine has answered, by session and number (a session's opening: 0), each with its entry's index. */
  readonly #replies = new Map<string, Array<{ readonly index: Index; readonly reply: Reply; readonly entry: Entry }>>()
  readonly #refinement = new Refinement(apply)
  readonly #mayBeOld: (mode: ReadMode) => boolean
  /** Reads wait for no disk: so they may show what is committed and saved before a step that applies it counts. They are checked once one does. */
  #early: Array<readonly [ServerId, Looked]> = []

  /** `mayBeOld`: whether clocks, or clients, have it so that such reads show the past. */
  constructor(
    ids: ReadonlyArray<ServerId>,
    settings: Settings,
    hear: Hearing,
    first = ids,
    mayBeOld = (mode: ReadMode): boolean => mode === "stale"
  ) {
    super(ids, settings, hear, first)
    this.#mayBeOld = mayBeOld
    this.#machines = new Map(ids.map((id) => [id, InitKV]))
  }

  // `Servers`, on the clients' side and on the server's.

  /** A client puts a request to some server: for the first time, or again. */
  asks(request: Request): void {
    if (request.type === "open") return this.hear.count("sessionsAskedFor")
    const { first, operation, seq, session } = request
    const known = this.#sessions.getOrInsertComputed(session, () => {
      const client: Client = { ...InitClient, session, open: true }
      return { name: session, client, first: 1, asked: new Set() }
    })
    known.first = Math.max(known.first, first)
    if (known.asked.has(seq)) return this.hear.count("retries")
    known.asked.add(seq)
    const { client } = known
    known.client = {
      ...client,
      seq: Math.max(client.seq, seq),
      waiting: Table.set(client.waiting, seq, operation, seq)
    }
    this.check(this.#refinement.client(known.name, known.client))
  }

  /** A client hears a reply. */
  hears(reply: Reply): void {
    const known = this.#sessions.get(reply.session)
    if (reply.status === "SESSION_EXPIRED") this.hear.count("sessionsExpired")
    if (reply.status === "OPENED") this.hear.count("sessionsOpened")
    if (known === undefined || reply.status === "OPENED") return
    if (
      reply.status === "STALE" && reply.seq >= known.first && Table.get(known.client.waiting, reply.seq) !== undefined
    ) {
      this.violate("NeverStale")
    }
    const next = Hear(known.client, reply)
    if (next === undefined) return
    known.client = next
    this.check(this.#refinement.client(known.name, next))
  }

  /** A replica answers: what it says was decided, is durable, and is what our machine says. */
  answers(id: ServerId, request: Request, answer: Answer): void {
    if (answer.type !== "replied") return
    const { reply } = answer
    const key = request.type === "open" ? `${reply.session} 0` : keyOf(request)
    const { lastApplied } = this.servers.get(id)!
    const decided = this.#replies.get(key)?.find(({ index, reply: ours }) =>
      index <= lastApplied && sameReply(ours, reply)
    )
    if (decided === undefined) {
      const ours = this.#replies.get(key)?.map(({ index, reply }) => `${JSON.stringify(reply)} at ${index}`).join(", ")
      const what = `${id}, which has applied ${lastApplied}, answers ${JSON.stringify(reply)}`
      this.violate("AnswersAreDecided", `${what}; decided: ${ours ?? "nothing"}`)
    } else if (reply.status === "OK" || reply.status === "OPENED") {
      this.check(this.history.acknowledge(decided.index, decided.entry))
    }
  }

  /** A replica answers a read that is no entry of the log: with what was so, and, unless the mode allows more, with nothing old. */
  looked(id: ServerId, looked: Looked): void {
    const { committed, index, keys, mode, values } = looked
    if (this.history.stateAt(index) === undefined && this.isStored(id, index)) {
      this.#early.push([id, looked])
      return
    }
    const state = this.history.stateAt(index)
    const what = () => `${id} answers ${JSON.stringify(values)} to a ${mode} read of ${keys.join(" ")}, as of ${index}`
    if (state === undefined || keys.some((key, n) => valueOf(state.data, key) !== values[n]))
      return this.violate("ReadsAreTrue", what())
    this.hear.count(`reads.${mode}`)
    if (index >= committed) return
    this.hear.count(`oldReads.${mode}`)
    if (!this.#mayBeOld(mode))
      this.violate("ReadsAreFresh", `${what()}; ${committed} were committed when the read started`)
  }

  /** The machine that has applied what this server has. */
  machine(id: ServerId): KV {
    return this.#machines.get(id)!
  }

  override finish(): void {
    super.finish()
    for (const [id, { index }] of this.#early)
      this.violate("ReadsAreTrue", `${id} has answered a read as of ${index}, and no server has applied that entry`)
  }

  protected override applies(taken: Taken): void {
    this.check(this.#refinement.decide(this.ghost.committed))
    if (this.violation === undefined) this.#machineStep(taken)
    if (this.#early.length === 0) return
    const early = this.#early
    this.#early = []
    for (const [id, looked] of early) {
      // The entry was on a disk at the read. That disk may have been lost since.
      if (this.history.stateAt(looked.index) === undefined) this.#early.push([id, looked])
      else this.looked(id, looked)
    }
  }

  protected override checkInFull(): void {
    super.checkInFull()
    for (const [id, machine] of this.#machines) {
      const { lastApplied } = this.servers.get(id)!
      if (!this.history.machineAgrees(lastApplied, machine))
        this.violate("MachinesAgree", `${id}, found by the full check`)
    }
  }

  /** Our machine applies what Raft says is applied, or starts from a snapshot. */
  #machineStep({ action, before, server, step: { server: s } }: Taken): void {
    if (action === "RestartAction" || s.snapshot !== before.snapshot) {
      const machine = fromPieces(s.snapshot.data)
      if (!this.history.machineAgrees(s.log.lastIncludedIndex, machine)) return this.violate("SnapshotsAgree", server)
      if (action !== "SnapshotAction") this.#machines.set(server, machine)
    }
    if (action !== "ApplyAction") return
    const index = s.lastApplied
    const entry = entryAt(s.log, index)
    const stamped = requestIn(entry)
    const [machine, epoch] = [this.#machines.get(server)!, epochIn(entry)]
    const was = epoch === undefined ? machine : BeginEpoch(machine, index, epoch)
    const applied = stamped === undefined ? undefined : apply(was, index, stamped)
    const after = applied === undefined ? was : applied.kv
    this.#machines.set(server, after)
    const { reply } = applied ?? {}
    this.check(this.history.application({
      server,
      index,
      entry,
      request: stamped?.request,
      before: was,
      reply,
      after
    }))
    if (reply === undefined) return
    const key = stamped!.request.type === "open" ? `${reply.session} 0` : keyOf(stamped!.request)
    const known = this.#replies.get(key)
    if (known === undefined) this.#replies.set(key, [{ index, reply, entry }])
    else if (!known.some((one) => one.index === index)) known.push({ index, reply, entry })
  }
}

const keyOf = ({ seq, session }: Command): string => `${session} ${seq}`
