/**
 * The service that tracks whether this server may participate, and which disk identities it knows. A server that
 * returns with a different disk has lost its promises, and must not be counted for them. Servers therefore exchange
 * their disk identities, and persist them before they accept a first message.
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import type { ServerId } from "../../raft/Server.ts"
import type { StorageError } from "../Storage.ts"

/** What a server says of its disk in the first words each way. */
export interface Disk {
  /** Grows with each start; it is the same disk if what was known of it is still there. At most 1,000 characters. */
  readonly disk: string
  /** How many times a server has started with it. */
  readonly starts: number
  /** Nobody has relied on it yet: its server doesn't count. */
  readonly blank: boolean
}

/** Programs that have no names for disks say nothing of them. */
export interface Introduction extends Partial<Disk> {
  readonly id: ServerId
}

/** Who takes part, as far as it matters here. */
export interface Participants {
  /** One group, or two on the way from one to the other; and so of each group that the server is in. */
  readonly voters: ReadonlyArray<ReadonlyArray<ServerId>>
  /** In configurations that came from the log. */
  readonly places?: Readonly<Record<ServerId, string>>
  /** Of several groups, those who vote by a log; absent: all do, or none. */
  readonly logged?: ReadonlyArray<ServerId>
}

/** The fields of a disk in somebody's first words, as far as they are there and sound. */
export const diskIn = ({ blank, disk, starts }: Readonly<Record<string, unknown>>): Partial<Disk> =>
  // Some programs have had no names for the disks of groups that share the keys out, and said "".
  typeof disk === "string" && disk !== "" && disk.length <= 1000 && Number.isSafeInteger(starts) && typeof blank === "boolean"
    ? { disk, starts: starts as number, blank }
    : {}

export class Standing extends Context.Service<Standing, {
  /** What to say of the own disk now: it isn't blank any more once the server counts. */
  readonly own: Disk
  /** Of a peer that dials: why it is refused; else its disk is written down durably, and it may be welcomed. */
  readonly meet: (peer: Introduction) => Effect.Effect<string | undefined, StorageError>
  /** The same of a peer that has welcomed this server, which it has written down then. */
  readonly welcomed: (peer: Introduction) => Effect.Effect<string | undefined, StorageError>
  /** Whether a call for this id is meant for this server, which waits to replace an earlier disk: then it has the id from now on. */
  readonly adopt: (id: ServerId) => Effect.Effect<boolean, StorageError>
  /** Who takes part, as far as this server knows; to be told whenever that changes. */
  readonly goBy: (configuration: Participants) => Effect.Effect<void>
  /** Completes once this server counts. Until then it must neither vote nor campaign, nor promise anything. */
  readonly counts: Effect.Effect<void>
  /** Those that have yet to write down its disk before it counts; there may be more of them than it needs. */
  readonly waitingFor: Effect.Effect<ReadonlyArray<ServerId>>
  /** Completes with the id that this server has adopted: it must start anew by it. */
  readonly adopted: Effect.Effect<ServerId>
}>()("lockstep/shell/Standing") {
  /** For servers without disks that could be lost: everyone counts, and is welcome. */
  static readonly trusting: Layer.Layer<Standing> = Layer.succeed(Standing, Standing.of({
    own: { disk: "", starts: 1, blank: false },
    meet: () => Effect.succeed(undefined),
    welcomed: () => Effect.succeed(undefined),
    adopt: () => Effect.succeed(false),
    goBy: () => Effect.void,
    counts: Effect.void,
    waitingFor: Effect.succeed([]),
    adopted: Effect.never
  }))
}
