// Goal: a process knows the latest membership of each group that it has been told, and older gossip never overrides a
// server's own log.
import { describe, expect, test } from "vitest"
import { Configuration } from "../../../../src/raft/Server.ts"
import { lastingIn } from "../../../../src/shell/ClusterSettings.ts"
import { controllerName, GroupMembership } from "../../../../src/shell/GroupMembership.ts"
import { handleMembershipGossip } from "../../../../src/shell/shards/MembershipGossip.ts"
import { ShardedPeers } from "../../../../src/shell/transport/ShardedPeers.ts"
import { placeText } from "../../../../src/wire/ServerAddresses.ts"

const first = ["s1", "s2", "s3"]
const make = () =>
  new GroupMembership({ shards: 4, groups: new Map([[1, first], [2, ["s3", "s4"]]]), controller: first })
const place = (port: number) => placeText({ peers: { host: "h", port }, clients: { host: "h", port: port + 1 } })
const at = (index: number, voters: ReadonlyArray<string>, learners: ReadonlyArray<string> = []) => ({
  index,
  configuration: Configuration(
    [voters],
    learners,
    Object.fromEntries([...voters, ...learners].map((id) => [id, place(index)]))
  )
})

test("the membership comes first from the cluster file and then from committed entries, and older entries change nothing", () => {
  const roster = make()
  const { groups } = roster
  expect([groups.get(1), roster.controller, roster.namesOf("s3", false), roster.namesOf("s3", true)]).toEqual([
    first,
    first,
    ["1", "2", controllerName],
    []
  ])
  roster.learn("1", at(7, ["s1", "s5"], ["s6"]))
  roster.learn("1", at(5, first))
  expect([groups.get(1), roster.namesOf("s6", true), roster.placeOf("s5"), roster.placeOf("s2")]).toEqual([
    ["s1", "s5"],
    ["1"],
    place(7),
    undefined
  ])
  expect([...roster.members].sort()).toEqual(["s1", "s2", "s3", "s4", "s5", "s6"])
})

test("a server counts as removed only by a configuration that is later than the one that added it", () => {
  const roster = make()
  expect(roster.isWithout("1", "s3")).toBe(false)
  roster.goBy("1", at(9, ["s1", "s5"]), false)
  roster.learn("1", at(8, first))
  expect(roster.isWithout("1", "s5")).toBe(false)
  roster.learn("1", at(12, first))
  expect(roster.isWithout("1", "s5")).toBe(true)
})

test("added servers find each other after a full restart through their own logs, also by uncommitted entries", () => {
  const roster = make()
  const peers = new ShardedPeers("s5", roster, new Map(), true)
  expect(peers.dialled()).toEqual(new Map())
  roster.goBy("1", at(9, ["s5", "s6"]), false)
  expect([...peers.dialled().keys()]).toEqual(["s6"])
})

test("a disk must be admitted by the voters of each of its groups, and only members from a log count as logged", () => {
  const roster = make()
  expect(roster.participantsOf(["1", "2"])).toEqual({ voters: [first, ["s3", "s4"]], logged: [], changed: false })
  roster.learn("2", at(4, ["s3", "s5"]))
  expect(roster.participantsOf(["1", "2"])).toEqual({
    voters: [first, ["s3", "s5"]],
    logged: ["s3", "s5"],
    changed: true
  })
})

test("gossip leaves two processes with the same membership, whichever of them asks", () => {
  const [a, b] = [make(), make()]
  a.learn("1", at(3, ["s1"]))
  b.learn("2", at(4, ["s4"]))
  const ask = (one: GroupMembership) => ({ type: "membersAfter", indices: one.indices }) as const
  // It has something to tell, and is asked back for the rest.
  expect(handleMembershipGossip(a, handleMembershipGossip(b, ask(a)) as never)).toBeUndefined()
  expect(handleMembershipGossip(b, ask(a))).toEqual(ask(b))
  handleMembershipGossip(b, handleMembershipGossip(a, ask(b)) as never)
  expect(a.indices).toEqual(b.indices)
  expect(b.indices).toEqual({ 1: 3, 2: 4, [controllerName]: 0 })
})

describe("cluster files may differ", () => {
  test("in a group's members, once the group's log has changed them", () => {
    const roster = make()
    const agreement = {
      servers: "in groups",
      shards: 4,
      controller: first,
      "groups.1": first,
      "groups.2": ["s3", "s4"],
      "settings.preVote": true
    }
    expect(lastingIn(roster, agreement)).toEqual(agreement)
    roster.learn("1", at(3, ["s1"]))
    const { "groups.1": _, ...rest } = agreement
    expect(lastingIn(roster, agreement)).toEqual(rest)
  })

  test("but not after a mere snapshot", () => {
    const roster = make()
    roster.goBy("1", { index: 30, configuration: Configuration([first], []) }, true)
    expect(lastingIn(roster, { "groups.1": first })).toEqual({ "groups.1": first })
  })
})

test("a disk waits for the voters of a committed configuration that is later than its own", () => {
  const roster = make()
  roster.goBy("1", at(3, ["s1", "s2", "s3", "s4"]), false)
  expect(roster.participantsOf(["1"]).voters).toEqual([["s1", "s2", "s3", "s4"]])
  roster.learn("1", at(8, ["s1", "s4"]))
  expect(roster.participantsOf(["1"]).voters).toEqual([["s1", "s4"]])
})
