/** The changes that a cohort collects for each prefix before it sends them. A part costs far more than a change. */
import type { KeyChange } from "../../client/WatchEvents.ts"

/** A draft is ready when one of its parts has this many bytes, or all of them together have this many changes. */
const partBytes = 16_384
const maxChanges = 131_072

/** The bytes of a change on the wire, roughly. */
const sizeOf = ([key, value]: KeyChange): number => 16 + key.length + (value?.length ?? 0)

export class Draft {
  readonly parts = new Map<string, { readonly changes: Array<KeyChange>; bytes: number }>()
  isReady = false
  #changes = 0

  /** Gives the prefix a part, which may stay empty. */
  include(prefix: string): void {
    if (!this.parts.has(prefix)) this.parts.set(prefix, { changes: [], bytes: 0 })
  }

  add(prefix: string, change: KeyChange): void {
    this.include(prefix)
    const part = this.parts.get(prefix)!
    part.changes.push(change)
    part.bytes += sizeOf(change)
    if (++this.#changes >= maxChanges || part.bytes >= partBytes) this.isReady = true
  }
}
