/** The timeline of shard ownership: which group served which shard and when, as reported by the servers. */
import type { CourseBar } from "../../tools/pages/Picture.ts"
import type { GroupId, Shard } from "../../../src/shards/Configs.ts"
import type { GroupStatus, ShardedStatus } from "../../../src/shell/admin/ShardedHttp.ts"

/** From then on it was served by this group; `null`: on its way, or nobody's. */
interface Change {
  /** Milliseconds of the run. */
  readonly time: number
  readonly group: GroupId | null
}

export class ShardTimeline {
  readonly #changes: ReadonlyArray<Array<Change>>
  /** The furthest that any server has told of each group. */
  readonly #latest = new Map<GroupId, GroupStatus>()

  readonly shards: ReadonlyArray<Shard>

  constructor(shards: Shard) {
    this.shards = Array.from({ length: shards }, (_, n) => n + 1)
    this.#changes = this.shards.map(() => [])
  }

  see(time: number, { groups }: ShardedStatus): void {
    for (const [g, status] of Object.entries(groups)) {
      const known = this.#latest.get(Number(g))
      if (known === undefined || status.lastApplied >= known.lastApplied) this.#latest.set(Number(g), status)
    }
    for (const [n, changes] of this.#changes.entries()) {
      const group = this.#holder(n + 1)
      if ((changes.at(-1)?.group ?? null) === group) continue
      // What goes away comes to another group: a server only told late what its group has.
      if (changes.at(-1)?.group === null && changes.at(-2)?.group === group) changes.pop()
      else changes.push({ time, group })
    }
  }

  /** Who served the shard at that time. */
  at(shard: Shard, time: number): GroupId | null {
    return this.#changes[shard - 1]!.findLast((change) => change.time <= time)?.group ?? null
  }

  /** Since when it has been served by the group that serves it. */
  since(shard: Shard): number {
    return this.#changes[shard - 1]!.at(-1)?.time ?? 0
  }

  /** One bar for each time with one group, on the lane after `lane` others that belongs to the shard. */
  bars(lane: number, end: number): ReadonlyArray<CourseBar> {
    return this.#changes.flatMap((changes, n) =>
      changes.flatMap(({ group, time }, k): ReadonlyArray<CourseBar> =>
        group === null
          ? []
          : [{
            lane: lane + n,
            from: time,
            to: changes[k + 1]?.time ?? end,
            label: `group ${group}`,
            look: `group${(group - 1) % 5 + 1}`,
            facts: []
          }]
      )
    )
  }

  /** Where the news of the old group is late, the one that is further has the shard. */
  #holder(shard: Shard): GroupId | null {
    const serving = [...this.#latest].filter(([, { has }]) => has.includes(shard))
    return serving.sort(([, a], [, b]) => b.config - a.config)[0]?.[0] ?? null
  }
}
