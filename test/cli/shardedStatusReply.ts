/** The reply to `GET /status` for mocks of a sharded server. */

/** A cluster of two shards, which belong to group 1. Each of `groups` has the fields of an unsharded status. */
export const shardedStatus = (id: string, controller: object | undefined, groups: Record<string, object>) => ({
  id,
  controller,
  groups: Object.fromEntries(
    Object.entries(groups).map(
      ([name, replica]) => [name, { ...replica, config: 1, has: name === "1" ? [1, 2] : [], awaits: [], hands: [] }]
    )
  ),
  config: { num: 1, groups: [1], holder: [1, 1] }
})
