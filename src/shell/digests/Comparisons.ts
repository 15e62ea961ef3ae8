/**
 * Compares the states of a group's servers, without log entries. The leader names its last index. Each server keeps the
 * state that it has at that index, hashes it in slices, and asks the others for their digests. `Round.ts` has the rules;
 * this file adds letters and time, `Hasher.ts` hashes, and `Outline.ts` selects what different programs compare.
 *
 * Only two different digests raise an alarm. A lost letter, a missed index or another format skips a comparison.
 * A server that cannot hash its state refuses writes.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { isDeepStrictEqual } from "node:util"
import packageJson from "../../../package.json" with { type: "json" }
import { configurationAt, lastIndex, Peers } from "../../raft/Server.ts"
import type { Configuration, Index, Server, ServerId } from "../../raft/Server.ts"
import { now } from "../../wire/Timer.ts"
import { startTask } from "../../wire/Tasks.ts"
import type { Letter, Mail } from "../Transport.ts"
import { decodeDigestLetter, encodeDigestLetter } from "./DigestLetters.ts"
import { disputeReason, DivergenceError, OnDivergence, recorded, sidesOf } from "./DivergenceError.ts"
import { Hasher } from "./Hasher.ts"
import { abstention, coverageOf, unshared } from "./Outline.ts"
import type { Omitted, Outline, OutlinedDigest } from "./Outline.ts"
import { Hear, Name, NoRound, Refuses, Verdict } from "./Round.ts"
import type { Round } from "./Round.ts"

/** The part of a running replica that comparisons use. */
export interface Compared {
  /** Completes once the applied state is durable. */
  readonly applied: Effect.Effect<unknown>
  readonly status: Effect.Effect<object>
  readonly onApplied: (listener: () => void) => void
  readonly refuseWrites: (reason: string | undefined) => void
  readonly fail: (error: Error) => void
}

export interface ComparisonOptions<State> {
  /** Unless `isRestoring`, `state` is the state at `server.lastApplied`. */
  readonly steps: {
    readonly server: Server
    readonly state: State
    readonly leader: ServerId | null
    readonly isRestoring: boolean
  }
  readonly mail: Pick<Mail["Service"], "listen" | "post"> | undefined
  /** Identifies this incarnation of the server. */
  readonly life: string
  readonly groups: () => number
}

/** The period with which the leader names an index, and unanswered questions are repeated. */
export const comparisonPeriodMs = 500
/** The time that the others get for their digests, beside the time that this server's own has taken. */
export const comparisonPatienceMs = 1000

interface Options<State> extends ComparisonOptions<State> {
  readonly mail: NonNullable<ComparisonOptions<State>["mail"]>
  readonly digest: OutlinedDigest<State>
  readonly replica: Compared
  readonly onDivergence: (error: DivergenceError) => void
}

class Comparisons<State> {
  readonly #options: Options<State>
  readonly #clock: Clock.Clock
  /** Another release may encode or hash a state differently. */
  readonly #format: string
  readonly #hasher: Hasher<State>
  /** The incarnations that wait for this server's digest. */
  readonly #askers = new Map<ServerId, string>()
  /** The latest outline of each peer that has this server's format. */
  readonly #outlines = new Map<ServerId, Outline>()
  #round: Round = NoRound
  /** What the round's digests leave out. */
  #omitted: Omitted = []
  /** The outline of the state at the round's index, and the format of its digest, once this server has that state. */
  #kept: { readonly outline: Outline; readonly format: string } | undefined
  /** The configuration at the round's index, once this server has reached that index. */
  #configuration: Configuration | undefined
  #verdict: Verdict = "open"
  /** The time until which the round waits for the others. */
  #waitsUntil = -Infinity
  /** The others may still form a majority, so writes are refused only from the time `from`. */
  #dispute: { readonly reason: string; readonly from: number } | undefined
  #isRefusing = false
  #hasStopped = false
  /** The comparisons in which this server has agreed with a majority, and the index of the latest. */
  agreed = { comparisons: 0, comparedIndex: 0 }

  constructor(options: Options<State>, clock: Clock.Clock) {
    this.#options = options
    this.#clock = clock
    this.#format = `${packageJson.version} ${options.digest.format}`
    this.#hasher = new Hasher({
      clock,
      digest: options.digest,
      groups: options.groups,
      applied: options.replica.applied,
      snapshotIndex: () => options.steps.server.log.lastIncludedIndex,
      onHashed: (index, digest, milliseconds) => this.#onHashed(index, digest, milliseconds)
    })
    options.mail.listen((letter) => this.#receive(letter))
    options.replica.onApplied(() => this.#keep())
  }

  readonly start: Effect.Effect<void, never, Scope.Scope> = Effect.gen({ self: this }, function*() {
    const ticks = Effect.andThen(Effect.sleep(comparisonPeriodMs), Effect.suspend(() => this.#tick()))
    for (const work of [ticks, this.#hasher.next]) {
      yield* Effect.forever(work).pipe(startTask("state comparison"), Effect.annotateLogs({ server: this.#id }))
    }
  })

  /** Keeps the state for hashing, if it is the state at the round's index. */
  #keep(): void {
    const { steps } = this.#options
    const { index } = this.#round
    if (steps.server.lastApplied !== index || index === 0 || steps.isRestoring) return
    if (this.#configuration !== undefined) return
    this.#configuration = configurationAt(steps.server, index)
    const outline = this.#outline
    const format = outline === undefined ? this.#format : `${this.#format} ${coverageOf(outline, this.#omitted)}`
    this.#kept = { outline: outline ?? {}, format }
    this.#hasher.begin(index, steps.state, this.#omitted)
  }

  get #outline(): Outline | undefined {
    return this.#options.digest.outlineOf?.(this.#options.steps.state)
  }

  get #unshared(): Omitted {
    const peers = Peers(this.#options.steps.server)
    const others = [...this.#outlines].filter(([j]) => peers.includes(j)).map(([, outline]) => outline)
    return unshared([this.#outline ?? {}, ...others])
  }

  get #id(): ServerId {
    return this.#options.steps.server.id
  }

  #tick(): Effect.Effect<void> {
    const { server } = this.#options.steps
    const time = now(this.#clock)
    const leads = server.role === "leader"
    if (leads && this.#isDue(server, time)) this.#name(lastIndex(server.log), this.#unshared)
    // The leader's question also reaches a server that has restarted in an idle group.
    if (leads || (this.#verdict !== "agrees" && this.#id in this.#round.digests)) this.#ask()
    const dispute = this.#dispute
    const refusal = dispute !== undefined && time >= dispute.from ? dispute.reason : this.#hasher.failure
    const wasRefusing = this.#isRefusing
    this.#isRefusing = refusal !== undefined
    if (this.#isRefusing || wasRefusing) this.#options.replica.refuseWrites(refusal)
    if (this.#isRefusing === wasRefusing) return Effect.void
    return refusal === undefined
      ? Effect.logInfo(`a majority agrees on the state at index ${this.agreed.comparedIndex}: writes are taken again`)
      : Effect.logWarning(refusal)
  }

  /** Whether the leader may name the next index. The end of a dispute does not wait for the budget. */
  #isDue(server: Server, time: number): boolean {
    if (this.#hasher.isBusy || (this.#verdict !== "agrees" && time < this.#waitsUntil)) return false
    if (this.#dispute !== undefined || this.#hasher.failure !== undefined) return true
    return server.members.length > 1 && this.#hasher.budget.allows(time)
  }

  #name(index: Index, omitted: Omitted): void {
    const { lastApplied } = this.#options.steps.server
    // An idle group compares one index again when a member's program has changed.
    const before = index >= lastApplied && !isDeepStrictEqual(omitted, this.#omitted) ? NoRound : this.#round
    const round = Name(before, index, lastApplied)
    if (round !== before) {
      this.#round = round
      this.#omitted = omitted
      this.#kept = undefined
      this.#verdict = "open"
      this.#configuration = undefined
      this.#hasher.abandon()
      this.#askers.clear()
      this.#waitsUntil = now(this.#clock) + comparisonPatienceMs
    }
    this.#keep()
  }

  #ask(): void {
    const { life, mail, steps } = this.#options
    const { index } = this.#round
    if (index === 0) return
    const outline = this.#outline
    const question = { index, format: this.#format, life, ...outline && { outline, omitted: this.#omitted } }
    for (const j of Peers(steps.server)) mail.post(j, encodeDigestLetter(question))
  }

  #answer(): void {
    const { digests: { [this.#id]: digest }, index } = this.#round
    if (digest === undefined) return
    for (const [j, life] of this.#askers) {
      this.#options.mail.post(j, encodeDigestLetter({ index, format: this.#kept!.format, life, digest }))
    }
    this.#askers.clear()
  }

  #receive({ source, text }: Letter): void {
    const letter = decodeDigestLetter(text)
    if (letter === undefined) return
    const { digest, format, index, life, omitted = [], outline } = letter
    if (digest !== undefined) {
      if (format === this.#kept?.format && life === this.#options.life) this.#hear(source, index, digest)
      return
    }
    // Servers of one format compare their states also under a leader of another.
    if (source === this.#options.steps.leader) this.#name(index, omitted)
    if (format !== this.#format) return void this.#outlines.delete(source)
    if (outline !== undefined) this.#outlines.set(source, outline)
    if (index !== this.#round.index) return
    this.#askers.set(source, life)
    this.#answer()
  }

  #hear(j: ServerId, index: Index, digest: string): void {
    const round = this.#round = Hear(this.#round, j, index, digest)
    if (this.#configuration === undefined) return
    const verdict = this.#verdict = Verdict(round, this.#configuration, this.#id)
    if (!Refuses(this.#dispute !== undefined, verdict)) this.#dispute = undefined
    else if (verdict === "disputed") {
      this.#dispute = { reason: disputeReason(round), from: this.#dispute?.from ?? this.#waitsUntil }
    }
    if (verdict === "differs") {
      this.#stop(new DivergenceError({ id: this.#id, index: round.index, sides: sidesOf(round) }))
    } else if (verdict === "agrees" && round.index !== this.agreed.comparedIndex) {
      this.agreed = { comparisons: this.agreed.comparisons + 1, comparedIndex: round.index }
    }
  }

  #onHashed(index: Index, digest: string, milliseconds: number): void {
    this.#waitsUntil = now(this.#clock) + comparisonPatienceMs + milliseconds
    if (digest !== abstention) {
      this.#options.digest.onHashed?.({ index, outline: this.#kept!.outline, omitted: this.#omitted, digest })
      this.#hear(this.#id, index, digest)
      this.#answer()
    }
    this.#ask()
  }

  #stop(error: DivergenceError): void {
    if (this.#hasStopped) return
    this.#hasStopped = true
    this.#options.replica.fail(recorded(this.#options.onDivergence, error))
  }
}

/** Lets the replica compare its state with those of its peers, if the machine has a digest and there is mail. */
export const withComparisons = <State, Replica extends Compared>(
  { digest }: { readonly digest?: OutlinedDigest<State> },
  replica: Replica,
  { groups, life, mail, steps }: ComparisonOptions<State>
): Effect.Effect<Replica, never, Scope.Scope> =>
  Effect.gen(function*() {
    if (digest === undefined || mail === undefined) return replica
    const onDivergence = yield* OnDivergence
    const comparisons = new Comparisons(
      { digest, groups, life, mail, onDivergence, replica, steps },
      yield* Clock.Clock
    )
    yield* comparisons.start
    return { ...replica, status: Effect.map(replica.status, (status) => ({ ...status, ...comparisons.agreed })) }
  })
