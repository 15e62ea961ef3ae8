// Goal: every server soon learns of membership changes in groups that it is not in, and sends few messages when nothing
// changes. Method: instances of `GroupMembership` that exchange messages directly, on virtual time.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { Configuration } from "../../../../src/raft/Server.ts"
import { GroupMembership } from "../../../../src/shell/GroupMembership.ts"
import {
  gossipMembership,
  handleMembershipGossip,
  withoutFormerGroups
} from "../../../../src/shell/shards/MembershipGossip.ts"
import type { ShardMessage } from "../../../../src/shell/shards/ShardMessages.ts"
import { Mail } from "../../../../src/shell/Transport.ts"
import { runVirtually } from "../../../check/runs/simulation/replicas/virtualTime.ts"

const newRoster = (second: ReadonlyArray<string> = ["s2", "s3"]): GroupMembership =>
  new GroupMembership({ shards: 2, controller: ["s1"], groups: new Map([[1, ["s1"]], [2, second]]) })
const enrolled = (index: number, ...ids: ReadonlyArray<string>) => ({ index, configuration: Configuration([ids], []) })

/** The first roster asks, and the two answer each other until one has nothing to say. Returns the message types. */
const converse = (a: GroupMembership, b: GroupMembership): ReadonlyArray<string> => {
  const said: Array<string> = []
  let word: ShardMessage | undefined = { type: "membersAfter", indices: a.indices }
  while ((word?.type === "members" || word?.type === "membersAfter") && said.length < 10) {
    word = handleMembershipGossip(said.push(word.type) % 2 === 1 ? b : a, word)
  }
  return said
}

test("a change reaches the other server, whichever of the two asks, and then the exchange ends", () => {
  const [behind, ahead] = [newRoster(), newRoster()]
  expect(converse(behind, ahead)).toEqual(["membersAfter"])
  ahead.learn("2", enrolled(5, "s3", "s4"))
  expect(converse(behind, ahead)).toEqual(["membersAfter", "members"])
  expect(behind.groups.get(2)).toEqual(["s3", "s4"])
  ahead.learn("2", enrolled(6, "s4"))
  expect(converse(ahead, behind)).toEqual(["membersAfter", "membersAfter", "members"])
  expect(behind.groups.get(2)).toEqual(["s4"])
  expect(converse(ahead, behind)).toEqual(["membersAfter"])
})

test("a server whose cluster file has a removed group on new servers ignores that group's former members", () => {
  const heard = (roster: GroupMembership, groups: ReadonlyArray<number>, id: string) => {
    const word = { type: "members", groups: [["2", enrolled(5, "s3.2", "s4")]] } as const
    handleMembershipGossip(roster, withoutFormerGroups(word, roster, { num: 3, groups, holder: [1, 1] }, id))
    return roster.groups.get(2)
  }
  expect(heard(newRoster(["s7"]), [1], "s7")).toEqual(["s7"])
  // The group is the same if it shares a server with the file's, has a tenure, or has added this server.
  expect([heard(newRoster(), [1], "s1"), heard(newRoster(["s7"]), [1, 2], "s1"), heard(newRoster(["s7"]), [1], "s4")])
    .toEqual([1, 2, 3].map(() => ["s3.2", "s4"]))
})

/** Whom s1 asks in each of its first six intervals. `change` happens during the fourth. */
const askedBy = (roster: GroupMembership, change: () => void): ReadonlyArray<string> =>
  runVirtually(Effect.gen(function*() {
    const asked: Array<string> = []
    const mail = { post: (to: string) => void asked.push(to) } as unknown as Mail["Service"]
    yield* Effect.forkScoped(Effect.provideService(gossipMembership(roster, "s1"), Mail, mail))
    const intervals: Array<string> = []
    for (let n = 0; n < 6; n++) {
      yield* Effect.sleep(n === 0 ? 100 : 200)
      intervals.push(asked.splice(0).map(String).sort().join(" "))
      if (n === 3) change()
    }
    return intervals
  }))

test("a server polls one peer at a time, in turn, and all peers when it knows of a change", () => {
  const roster = newRoster()
  expect(askedBy(roster, () => roster.learn("1", enrolled(3, "s1"))))
    .toEqual(["s2 s3", "s2", "s3", "s2", "s2 s3", "s3"])
  expect(askedBy(newRoster(["s1"]), () => {}).join("")).toBe("")
})
