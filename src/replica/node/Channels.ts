/**
 * Lets a server take each forwarded request at most once, although mail may repeat it. A client counts its attempts
 * that a server may have taken. If a refused attempt could be taken later as a copy, "no effect" would be false.
 *
 * A request names a channel, which one run of the receiver has issued to one run of the sender. The receiver remembers
 * the channel's recent call numbers. A copy that outlives this memory finds no channel, or is too old for it.
 */
import type { ServerId } from "../../raft/Server.ts"

/** A request counts as lost once a call whose number is higher by this much has overtaken it. */
export const reorderWindow = 4096

interface Channel {
  readonly name: string
  readonly senderLife: string
  /** The latest call taken for each remainder modulo `reorderWindow`. */
  readonly taken: Map<number, number>
}

export class Channels {
  readonly #life: string
  readonly #bySender = new Map<ServerId, Channel>()
  #issued = 0

  /** `life` must differ between the runs of a server. */
  constructor(life: string) {
    this.#life = life
  }

  /** The channel for this run of the sender. It replaces the channel of any other run. */
  open(sender: ServerId, senderLife: string): string {
    const known = this.#bySender.get(sender)
    if (known?.senderLife === senderLife) return known.name
    const name = `${this.#life} ${++this.#issued}`
    this.#bySender.set(sender, { name, senderLife, taken: new Map() })
    return name
  }

  /** Records the arrival of a request. Only a `new` one may be served. */
  take(sender: ServerId, name: string, call: number): "new" | "old" | "unknown" {
    const channel = this.#bySender.get(sender)
    if (channel?.name !== name) return "unknown"
    const slot = call % reorderWindow
    if (call <= (channel.taken.get(slot) ?? -1)) return "old"
    channel.taken.set(slot, call)
    return "new"
  }
}
