/** The additional parts of a fault injection run on a sharded cluster. */
import type { ServerId } from "../../../src/raft/Server.ts"
import type { GroupId } from "../../../src/shards/Configs.ts"
import type { ShardedStatus } from "../../../src/shell/admin/ShardedHttp.ts"
import { ShardAdmin, isSettled } from "./ShardAdmin.ts"
import { ShardTimeline } from "./ShardTimeline.ts"
import type { Standing } from "./Watch.ts"

/** The first group always takes part, and is watched. */
const watched = 1
const shards = 6

/** Each process has several replicas to look after. */
const timing = { electionTimeout: { min: 400, max: 800 }, heartbeatInterval: 80 }

export class Sharded {
  readonly shards = shards
  readonly groups: ReadonlyArray<GroupId>
  /** What they are called in the names of files. */
  readonly logs: ReadonlyArray<string>
  readonly watchedLog = String(watched)
  /** In the cluster file. */
  readonly fields: typeof timing & { readonly shards: number; readonly hashTags: true; readonly groups: object }
  readonly administrator: ShardAdmin
  readonly course = new ShardTimeline(shards)
  readonly #now: () => number

  /** `groups`: how many; `http`: HOST:PORT of each server; `now`: milliseconds of the run. */
  constructor(groups: number, http: ReadonlyMap<ServerId, string>, now: () => number) {
    this.groups = Array.from({ length: groups }, (_, n) => watched + n)
    this.logs = ["controller", ...this.groups.map(String)]
    const all = [...http.keys()]
    // Whoever starts first leads all groups that it is in, and shards wouldn't cross the network. Without a majority of all servers no
    // group must have one: so of an even number none can be left out.
    const others = all.slice(all.length % 2)
    this.fields = {
      ...timing,
      shards,
      hashTags: true,
      groups: Object.fromEntries(this.groups.map((g) => [g, g === watched ? all : others]))
    }
    this.administrator = new ShardAdmin(http, shards)
    this.#now = now
  }

  /** How a process stands: as its replica in the watched group. Until all of its groups are well and settled, it knows no leader. */
  see(status: ShardedStatus): Standing {
    this.course.see(this.#now(), status)
    const all = [...Object.values(status.groups), ...status.controller === undefined ? [] : [status.controller]]
    const { leader, role, term } = status.groups[watched]!
    const isWell = isSettled(status, this.administrator.config) && all.every((one) => one.leader !== null)
    return {
      role,
      term,
      leader: isWell ? leader : null,
      commitIndex: all.reduce((sum, one) => sum + one.commitIndex, 0)
    }
  }
}
