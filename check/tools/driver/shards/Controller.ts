/** The configurations of a run. */
import type { Config } from "./Sharded.ts"

/** Group 3 begins without a shard. */
export const firstOwners: ReadonlyArray<number> = [1, 1, 2]

export class Controller {
  readonly #owners: Array<ReadonlyArray<number>> = [firstOwners]

  get latest(): number {
    return this.#owners.length
  }

  /** Returns a copy, which the student's code may change. */
  query(num: number = this.latest): Config | undefined {
    const owners = this.#owners[num - 1]
    return owners && { type: "config", num, owners: [...owners] }
  }

  owner(shard: number, num: number = this.latest): number | undefined {
    return this.#owners[num - 1]?.[shard]
  }

  /** The configuration that has given the shard to its owner in `num`. */
  ownedSince(shard: number, num: number): number {
    let since = Math.min(num, this.latest)
    while (since > 1 && this.owner(shard, since - 1) === this.owner(shard, since)) since--
    return since
  }

  add(owners: ReadonlyArray<number>): void {
    this.#owners.push(owners)
  }
}
