/**
 * Keeps a replica's log apart from logs that began elsewhere. `identity/LogOrigin.ts` has the rules; this file puts the
 * origin on each request, and on the disk before the entries that it stands for.
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import type { Message } from "../../raft/Message.ts"
import { lastIndex } from "../../raft/Server.ts"
import type { Server, ServerId } from "../../raft/Server.ts"
import {
  Accepts,
  MayCampaign,
  NoOrigin,
  OriginAsFollower,
  OriginAsLeader,
  OriginAtStart
} from "../identity/LogOrigin.ts"
import type { Origin } from "../identity/LogOrigin.ts"
import { hasConfiguration } from "../membershipChange.ts"
import type { StorageError } from "../Storage.ts"
import type { Parcel, Transport } from "../Transport.ts"

/** The record of the origin in a log's directory. */
export interface OriginRecord {
  readonly atStart: Origin
  /** Completes once the new record is durable. */
  readonly write: (origin: Origin) => Effect.Effect<void, StorageError>
}

/** A replica without a data directory has no record. Like a server of version 0.9.2, it then has no origin. */
export const OriginRecord = Context.Reference<OriginRecord | undefined>("lockstep/shell/OriginRecord", {
  defaultValue: () => undefined
})

const isRequest = ({ type }: Message): boolean => type.endsWith("Request")

export class OriginKeeper {
  readonly #record: OriginRecord | undefined
  readonly #log: (line: Effect.Effect<void>) => void
  #origin: Origin
  #recorded: Origin
  /** The servers whose latest request was refused. */
  readonly #refused = new Set<ServerId>()

  constructor(record: OriginRecord | undefined, server: Server, log: (line: Effect.Effect<void>) => void) {
    this.#record = record
    this.#log = log
    this.#recorded = record?.atStart ?? NoOrigin
    this.#origin = OriginAtStart(this.#recorded, lastIndex(server.log) === 0)
  }

  get current(): Origin {
    return this.#origin
  }

  /** The transport whose requests name the origin, and which drops the control messages of a refused server. */
  around(transport: Transport["Service"]): Transport["Service"] {
    const { mail } = transport
    const named = (parcel: Parcel): Parcel => isRequest(parcel.message) ? { ...parcel, origin: this.#origin } : parcel
    return {
      ...transport,
      send: (parcels) => transport.send(this.#origin.length === 0 ? parcels : parcels.map(named)),
      ...mail && {
        mail: {
          ...mail,
          listen: (listener) => mail.listen((letter) => this.#refused.has(letter.source) ? undefined : listener(letter))
        }
      }
    }
  }

  /** Whether the replica may handle this message. A response needs no check: it follows a request that was accepted. */
  accepts({ message, origin: theirs = NoOrigin }: Parcel): boolean {
    if (!isRequest(message)) return true
    const { dest, source } = message
    if (Accepts(this.#origin, theirs)) {
      this.#refused.delete(source)
      return true
    }
    if (this.#refused.has(source)) return false
    this.#refused.add(source)
    this.#log(Effect.logWarning(
      `${dest} ignores ${source}, which has another log: that log began with ${theirs.join(", ")}, and this one with `
        + `${this.#origin.join(", ")}. See docs/run/members.md#separate-logs`
    ))
    return false
  }

  mayCampaign(s: Server): boolean {
    return MayCampaign(this.#origin, s.members, hasConfiguration(s))
  }

  /** Notes the result of a step, and the message that caused it. `leader`: the leader of the server's term. */
  stepped(s: Server, leader: ServerId | null, consumed?: Parcel): void {
    if (this.#record === undefined) return
    if (s.role === "leader") this.#origin = OriginAsLeader(this.#origin, s.members, hasConfiguration(s))
    else if (consumed?.message.source === leader) {
      this.#origin = OriginAsFollower(this.#origin, consumed.origin ?? NoOrigin)
    }
  }

  /** The save of the log, preceded by that of the origin if the directory has another. */
  before(save: () => Effect.Effect<void, StorageError>): Effect.Effect<void, StorageError> {
    if (this.#record === undefined || this.#origin === this.#recorded) return save()
    this.#recorded = this.#origin
    return Effect.flatMap(this.#record.write(this.#origin), save)
  }
}
