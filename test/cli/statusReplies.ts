/** The replies to `GET /status` for mocks of servers. */
import { status as replicaStatus } from "../src/shell/resp/fakes.ts"

export const processStatus = { version: "1.0.0", build: "0123abcd", addresses: {}, problems: [] }

/** An unsharded server. */
export const status = { ...replicaStatus, ...processStatus }

/** A cluster of two shards, which belong to group 1. Each of `groups` has the fields of an unsharded status. */
export const shardedStatus = (id: string, controller: object | undefined, groups: Record<string, object>) => ({
  ...processStatus,
  id,
  controller,
  groups: Object.fromEntries(
    Object.entries(groups).map(
      ([name, replica]) => [name, { ...replica, config: 1, has: name === "1" ? [1, 2] : [], awaits: [], hands: [] }]
    )
  ),
  config: { num: 1, groups: [1], holder: [1, 1] }
})
