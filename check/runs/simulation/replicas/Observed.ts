/**
 * What replicas at work have shown of themselves, as the properties want to see it: servers as others may know them, what
 * their disks are known to hold, and every message that was free to leave. Every property is checked after every step
 * whose output is free to leave: it is durable, or it is that of a leader that has only some entries left to save.
 *
 * Nothing here is taken from a replica's word if it can be had otherwise: what is on disk is what the storage has said to
 * be durable. What the log replicates is another matter (`ObservedStore.ts`).
 */
import type { Message } from "../../../../src/raft/Message.ts"
import { entryAt, InitServer, lastIndex, lastTerm, NoConfiguration } from "../../../../src/raft/Server.ts"
import type { Server, ServerId, Settings } from "../../../../src/raft/Server.ts"
import { entriesOf, entryOf, firstDifference } from "../../../models/raft/Log.ts"
import { InitGhost, Remember } from "../../../../src/raft/World.ts"
import type { Ghost } from "../../../../src/raft/World.ts"
import type { TakenStep } from "../../../../src/shell/replica/Observer.ts"
import { persistent, samePersistent } from "../../../../src/shell/replica/Perform.ts"
import type { Persistent } from "../../../../src/shell/Storage.ts"
import { advance, blank } from "../../../../src/shell/storage/Image.ts"
import type { Image } from "../../../../src/shell/storage/Image.ts"
import type { Durable, StorageRecord } from "../../../../src/shell/Storage.ts"
import type { Parcel } from "../../../../src/shell/Transport.ts"
import type { Known, Taken } from "../../../models/scenarios/cluster/Cluster.ts"
import type { Change } from "../../fuzz/Change.ts"
import { HistoryProperties, keepsToLeader } from "../../fuzz/HistoryProperties.ts"
import type { Violation } from "../../fuzz/Run.ts"
import { StateProperties, violatedByStep, violatedNow } from "../../fuzz/StateProperties.ts"
import { sameEntry } from "../../../models/raft/Entry.ts"
import { amount } from "../../../tools/pages/text.ts"

/** A step that counts, or one that a crash has undone: nobody has heard of it. */
export type Recorded = Taken & { readonly number: number; readonly lost: boolean }

/** What is known of one server. */
interface Record {
  /** The number of its last step that counts. */
  counted: number
  /** Taken in its present life, in memory, and not yet durable as far as anybody knows. */
  underWay: Array<TakenStep>
  /** The steps of its present life that changed the persistent state to one that the disk has not reached. */
  unsaved: Array<TakenStep>
  /** Whether its present life may send while it saves. */
  sendWhileSaving: boolean
  /** What its storage has said to be durable. */
  image: Image
  /** By a step's number: the place in `sent` of the first message that it was free to send. */
  readonly firstSent: Array<number>
}

/** Who hears of what is observed. */
export interface Hearing {
  /** Something happened, by name. */
  readonly count: (what: string) => void
  /** A step counts. */
  readonly step: (change: Change) => void
  readonly violation: (violation: Violation) => void
}

/** How often the definitions of all properties are evaluated in full. */
const fullCheckEvery = 100

export abstract class Observed implements Known {
  readonly ids: ReadonlyArray<ServerId>
  readonly servers = new Map<ServerId, Server>()
  readonly disks = new Map<ServerId, Persistent>()
  readonly sent: Array<Message> = []
  ghost: Ghost = InitGhost
  /** In an order in which a trace may have them. */
  readonly steps: Array<Recorded> = []
  violation: Violation | undefined
  readonly #records = new Map<ServerId, Record>()
  readonly #state: StateProperties
  protected readonly history: HistoryProperties
  protected readonly hear: Hearing

  /** `first`: with whom the cluster begins; the others wait until they are added. */
  constructor(ids: ReadonlyArray<ServerId>, settings: Settings, hear: Hearing, first = ids) {
    this.ids = ids
    this.hear = hear
    for (const id of ids) {
      const server = InitServer(id, first.includes(id) ? first : NoConfiguration, settings)
      this.servers.set(id, server)
      this.disks.set(id, persistent(server))
      this.#records.set(id, { counted: 0, underWay: [], unsaved: [], sendWhileSaving: false, image: blank(), firstSent: [] })
    }
    this.#state = new StateProperties(this)
    this.history = new HistoryProperties(this, (s) => this.#lacksOnlyTail(s))
  }

  /** Something must not be; the first that is said counts. */
  violate(property: string, detail = `after ${amount(this.steps.length, "step")}`): void {
    if (this.violation !== undefined) return
    this.violation = { property, detail }
    this.hear.violation(this.violation)
  }

  protected check(violated: string | undefined): void {
    if (violated !== undefined) this.violate(violated)
  }

  // Storage.

  /** A life begins with this. */
  loaded(id: ServerId, found: Durable | undefined): void {
    const image = found === undefined ? blank() : {
      ...found,
      lastIncludedIndex: found.log.lastIncludedIndex,
      lastIncludedTerm: found.log.lastIncludedTerm,
      entries: [...entriesOf(found.log)]
    }
    this.#records.get(id)!.image = image
    this.#reach(id)
  }

  /** The storage says that the record is durable. */
  saved(id: ServerId, record: StorageRecord): void {
    const wrong = advance(this.#records.get(id)!.image, record)
    if (wrong !== undefined) this.violate("RecordsFollow", wrong)
    this.#reach(id)
  }

  /** Finds the step whose state the disk holds. That step and all earlier ones are saved. */
  #reach(id: ServerId): void {
    const { counted, image, unsaved } = this.#records.get(id)!
    const reached = unsaved.splice(0, unsaved.findLastIndex(({ step }) => isSaved(image, step.server)) + 1)
    const known = reached.findLast(({ number }) => number <= counted)
    if (known !== undefined) this.disks.set(id, persistent(known.step.server))
  }

  /**
   * Whether `s` is a leader that may be ahead of its disk. The disk has its term, its vote, its snapshot and its first
   * entry, and lacks only a tail of the log for which `s` does not count itself.
   */
  #lacksOnlyTail(s: Server): boolean {
    const { currentTerm, log, snapshot, votedFor } = this.disks.get(s.id)!
    return this.#records.get(s.id)!.sendWhileSaving && s.role === "leader"
      && currentTerm === s.currentTerm && votedFor === s.votedFor && snapshot === s.snapshot
      && lastTerm(log) === s.currentTerm && firstDifference(log, s.log) > lastIndex(log)
      && s.matchIndex[s.id]! <= lastIndex(log)
  }

  /** So many entries are on the server's disk. */
  #saves(id: ServerId): number {
    const { entries, lastIncludedIndex } = this.#records.get(id)!.image
    return lastIncludedIndex + entries.length
  }

  /** Whether so many entries are on the server's disk or, if it leads ahead of its disk, on another one. */
  protected isStored(id: ServerId, index: number): boolean {
    const isAhead = this.#records.get(id)!.sendWhileSaving && this.servers.get(id)!.role === "leader"
    return (isAhead ? this.ids : [id]).some((j) => index <= this.#saves(j))
  }

  // `Observer`.

  /**
   * A life begins, whose disk knows of step `durable`. Of those that nobody was told to be durable, the disk may have some
   * after all: they count, though nothing of them was sent. The others never happened. The steps of a leader that sent while it
   * saved count already, and their entries may be lost.
   */
  resume(id: ServerId, durable: number, sendWhileSaving: boolean): number {
    const record = this.#records.get(id)!
    const underWay = record.underWay
    record.underWay = []
    for (const step of underWay) {
      if (step.number <= durable) this.#count(id, { ...step, step: { ...step.step, sends: [] } }, step)
      else this.steps.push({ ...this.#taken(id, step), before: step.before, number: step.number, lost: true })
      this.hear.count(step.number <= durable ? "unsyncedKept" : "unsyncedLost")
    }
    if (record.counted < durable) this.violate("DiskIsOurs", `${id} finds step ${durable}, and has taken ${record.counted}`)
    if (record.unsaved.some(({ number }) => number <= record.counted)) this.#countLostTail(id)
    record.unsaved = []
    record.sendWhileSaving = sendWhileSaving
    return record.counted
  }

  #countLostTail(id: ServerId): void {
    const first = lastIndex(this.disks.get(id)!.log) + 1
    const entry = entryOf(this.servers.get(id)!.log, first)
    this.hear.count("tailsLost")
    const isKept = (j: ServerId) => j !== id && sameEntry(entryOf(this.disks.get(j)!.log, first), entry)
    if (entry !== undefined && this.ids.some(isKept)) this.hear.count("tailsLostThatFollowersHave")
  }

  /** How many of the server's steps aren't durable yet. */
  underWay(id: ServerId): number {
    const { counted, underWay, unsaved } = this.#records.get(id)!
    return underWay.length + unsaved.filter(({ number }) => number <= counted).length
  }

  taken(id: ServerId, steps: ReadonlyArray<TakenStep>): void {
    const { underWay, unsaved } = this.#records.get(id)!
    underWay.push(...steps)
    unsaved.push(...steps.filter(({ before, step }) => !samePersistent(before, step.server)))
  }

  durable(id: ServerId, steps: ReadonlyArray<TakenStep>): void {
    const { underWay } = this.#records.get(id)!
    for (const step of steps) {
      if (underWay.shift() !== step) this.violate("StepsAreTakenOnce", `${id}'s step ${step.number}`)
      if (this.violation === undefined) this.#count(id, step, step)
    }
  }

  // `Transport`.

  /** The parcels leave the server. */
  leaving(id: ServerId, parcels: ReadonlyArray<Parcel>): void {
    const { firstSent } = this.#records.get(id)!
    for (const { message, number, position } of parcels) {
      const first = firstSent[number]
      if (first === undefined || this.sent[first + position - 1] !== message) {
        this.violate("PromisesAreDurable", `${id} sends ${message.type} of its step ${number}, which is not durable`)
      }
    }
  }

  /** At the end: everything in full. */
  finish(): void {
    this.checkInFull()
  }

  // A step that counts.

  #taken(id: ServerId, { action, consumed, step, uncounted }: TakenStep): Taken {
    return {
      action,
      server: id,
      before: this.servers.get(id)!,
      consumed: consumed === undefined ? undefined : this.#place(consumed),
      step,
      firstSent: this.sent.length,
      ...uncounted === undefined ? {} : { uncounted }
    }
  }

  /** Where in `sent` this is. */
  #place({ message: { source, type }, number, position }: Parcel): number | undefined {
    const first = this.#records.get(source)?.firstSent[number]
    if (first === undefined) this.violate("PromisesAreDurable", `${type} of ${source}'s step ${number}, which is not durable`)
    return first === undefined ? undefined : first + position - 1
  }

  /** `whole`: the step with all that it would have sent. */
  #count(id: ServerId, step: TakenStep, whole: TakenStep): void {
    const record = this.#records.get(id)!
    const taken = this.#taken(id, step)
    const { action, before, consumed } = taken
    const { server } = step.step
    if (step.number !== record.counted + 1) this.violate("StepsAreTakenOnce", `${id}'s step ${step.number}`)
    // (The first start of all is no step.)
    if (step.number > 1 && action !== "RestartAction" && before !== step.before) this.violate("StepsFollow", `${id}'s step ${step.number}`)
    const m = consumed === undefined ? undefined : this.sent[consumed]!
    if (m !== undefined && keepsToLeader(before, m)) this.violate("LeadersAreKept")
    if (m !== undefined && server.currentTerm < m.term) this.violate("TermsAreLearnt")
    // A restart keeps what the disk holds, which may be less than what a leader has shown.
    const kept = action === "RestartAction" ? { ...taken, before: { ...before, log: this.disks.get(id)!.log } } : taken
    record.counted = step.number
    record.firstSent[step.number] = this.sent.length
    if (step.number < (record.unsaved[0]?.number ?? Infinity)) this.disks.set(id, persistent(server))
    else if (!this.#lacksOnlyTail(server)) this.violate("PromisesAreDurable", `${id} releases its step ${step.number}, which is not durable`)
    this.servers.set(id, server)
    this.sent.push(...step.step.sends)
    const committed = this.ghost.committed.length
    this.ghost = Remember(this.ghost, server)
    this.steps.push({ ...taken, step: whole.step, number: step.number, lost: false })

    const change: Change = { taken, firstChanged: firstDifference(before.log, server.log) }
    this.check(violatedByStep(this, { ...change, taken: kept }) ?? this.#state.check(change) ?? this.history.check(change))
    if (this.violation === undefined) this.check(this.history.commit(committed + 1))
    if (this.violation === undefined) this.applies(taken)
    if (this.violation === undefined && this.steps.length % fullCheckEvery === 0) this.checkInFull()
    if (this.violation === undefined) this.hear.step(change)
  }

  protected checkInFull(): void {
    const [violated] = violatedNow(this)
    if (violated !== undefined) this.violate(violated, "found by the full check")
  }

  /** The step may have applied an entry, or brought a snapshot: what comes of it is to be checked, too. */
  protected abstract applies(taken: Taken): void
}

/** Whether what is durable is all that `s` must not forget. */
const isSaved = (image: Image, { currentTerm, log, snapshot, votedFor }: Server): boolean =>
  image.currentTerm === currentTerm && image.votedFor === votedFor
  && image.lastIncludedIndex === log.lastIncludedIndex && image.lastIncludedTerm === log.lastIncludedTerm
  && (image.snapshot?.data ?? []).length === snapshot.data.length
  && (image.snapshot?.data ?? []).every((piece, n) => piece === snapshot.data[n])
  && image.lastIncludedIndex + image.entries.length === lastIndex(log)
  && image.entries.every((entry, n) => sameEntry(entry, entryAt(log, image.lastIncludedIndex + 1 + n)))
