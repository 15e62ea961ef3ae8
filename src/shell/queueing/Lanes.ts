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

interface Batch {
  readonly kind: Kind
  readonly places: Set<Place>
}

export class Lanes {
  /** The batches of each non-empty lane. */
  readonly #batches = new Map<number, Array<Batch>>()

  isBusy(lane: number): boolean {
    return this.#batches.has(lane)
  }

  join(place: Place): void {
    const { kind, lanes } = place
    for (const lane of lanes) {
      const batches = this.#batches.get(lane) ?? []
      this.#batches.set(lane, batches)
      if (kind === "exclusive" || batches.at(-1)?.kind !== kind) batches.push({ kind, places: new Set() })
      batches.at(-1)!.places.add(place)
    }
  }

  /** The maximum number of turns ahead of this place in any of its lanes. */
  ahead(place: Place): number {
    return place.lanes.values().reduce(
      (most, lane) => Math.max(most, this.#batches.get(lane)!.findIndex(({ places }) => places.has(place))),
      0
    )
  }

  leave(place: Place): void {
    for (const lane of place.lanes) {
      const batches = this.#batches.get(lane)!
      const at = batches.findIndex(({ places }) => places.delete(place))
      if (batches[at]!.places.size === 0) batches.splice(at, 1)
      if (batches.length === 0) this.#batches.delete(lane)
    }
  }
}
