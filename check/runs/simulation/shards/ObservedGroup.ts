/**
 * The observer of a shard group's replicas. A reference state machine applies the group's committed entries, and every
 * snapshot is compared with that machine.
 */
import type { Entry, Index, ServerId, Settings } from "../../../../src/raft/Server.ts"
import type { GroupId } from "../../../../src/shards/Configs.ts"
import { groupMachine } from "../../../../src/shards/Machine.ts"
import type { GroupState } from "../../../../src/shards/Machine.ts"
import type { Taken } from "../../../models/scenarios/cluster/Cluster.ts"
import { Observed } from "../replicas/Observed.ts"
import type { Hearing } from "../replicas/Observed.ts"

export interface GroupHearing extends Hearing {
  /** The group has become another one by an entry. */
  readonly entry: (before: GroupState, after: GroupState, entry: Entry) => void
}

export class ObservedGroup extends Observed {
  readonly #machine: ReturnType<typeof groupMachine>
  readonly #hears: GroupHearing
  /** After each committed entry. */
  readonly #states: Array<GroupState>

  constructor(
    group: GroupId,
    shards: number,
    ids: ReadonlyArray<ServerId>,
    settings: Settings,
    hears: GroupHearing,
    first = ids
  ) {
    super(ids, settings, hears, first)
    this.#machine = groupMachine(group, shards)
    this.#hears = hears
    this.#states = [this.#machine.init]
  }

  /** As the last committed entry has made it. */
  get state(): GroupState {
    return this.#states.at(-1)!
  }

  /** What its committed entries up to `index` have made of it. */
  at(index: Index): GroupState {
    return this.#states[index]!
  }

  protected override applies({ action, before, server, step: { server: s } }: Taken): void {
    const { committed } = this.ghost
    while (this.#states.length <= committed.length && this.violation === undefined) {
      const was = this.state
      const { entry } = committed[this.#states.length - 1]!
      const { state } = this.#machine.apply(was, this.#states.length, entry)
      this.#states.push(state)
      this.#hears.entry(was, state, entry)
    }
    const isNew = action === "RestartAction" || s.snapshot !== before.snapshot
    if (isNew && s.snapshot.data.length > 0 && !this.#isOurs(s.log.lastIncludedIndex, s.snapshot.data))
      this.violate("SnapshotsAgree", server)
  }

  #isOurs(index: Index, pieces: ReadonlyArray<string>): boolean {
    return this.textOf(this.at(index)) === this.textOf(this.#machine.fromPieces(pieces))
  }

  /** The same for states that are equal. */
  textOf(state: GroupState): string {
    return [...this.#machine.piecesOf(state, 1 << 30)].join("")
  }
}
