/**
 * A first-come, first-served queue for requests that each need several lanes. A request stands in all of its lanes from
 * its arrival on, so the order is the same in every lane, and no two requests wait for each other.
 */

/** Consecutive reads share one turn, and so do consecutive writes. */
export type Kind = "read" | "write" | "exclusive"

export interface Place {
  readonly kind: Kind
  readonly lanes: ReadonlySet<number>
}

interface Batch<P> {
  readonly kind: Kind
  readonly places: Set<P>
}

export class Lanes<P extends Place> {
  /** The batches of each non-empty lane. */
  readonly #batches = new Map<number, Array<Batch<P>>>()

  isBusy(lane: number): boolean {
    return this.#batches.has(lane)
  }

  join(place: P): void {
    const { kind, lanes } = place
    for (const lane of lanes) {
      const batches = this.#batches.getOrInsert(lane, [])
      if (kind === "exclusive" || batches.at(-1)?.kind !== kind) batches.push({ kind, places: new Set() })
      batches.at(-1)!.places.add(place)
    }
  }

  /** The maximum number of turns ahead of this place in any of its lanes. */
  ahead(place: P): number {
    return place.lanes.values().reduce(
      (most, lane) => Math.max(most, this.#batches.get(lane)!.findIndex(({ places }) => places.has(place))),
      0
    )
  }

  /** Returns the places that have become the first in a lane. */
  leave(place: P): ReadonlySet<P> {
    const advanced = new Set<P>()
    for (const lane of place.lanes) {
      const batches = this.#batches.get(lane)!
      const at = batches.findIndex(({ places }) => places.delete(place))
      if (batches[at]!.places.size > 0) continue
      batches.splice(at, 1)
      if (batches.length === 0) this.#batches.delete(lane)
      else if (at === 0) batches[0]!.places.forEach((next) => advanced.add(next))
    }
    return advanced
  }
}
