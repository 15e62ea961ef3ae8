// Goal: two leaders raise an alarm only if their logs are separate. Method: the replies that servers give in each case.
import { expect, test } from "vitest"
import { otherLogOf, splitIn } from "../../cli/admin/separateLogs.ts"
import { Configuration } from "../../src/raft/Server.ts"
import { blank } from "../../src/shell/admin/AwaitingAdmission.ts"

/** The replies of a leader, the first of `ids`, and of its followers. */
const led = (ids: string, voters: string, term: number, origin?: string) =>
  ids.split(" ").map((id, n, [leader]) => ({
    ...blank,
    id,
    role: n === 0 ? "leader" as const : "follower" as const,
    term,
    leader: leader!,
    configuration: Configuration(voters.split(" to ").map((half) => half.split(" ")), []),
    ...origin && { origin: origin.split(" ") }
  }))

test.each([
  ["one leader", led("s1 s2 s3", "s1 s2 s3", 1)],
  ["a deposed leader", [...led("s1", "s1 s2 s3", 1, "s1 s2 s3"), ...led("s2 s3", "s1 s2 s3", 2, "s1 s2 s3")]],
  ["a deposed leader in a joint configuration", [...led("s1", "s1 to s2 s3", 1), ...led("s2 s3", "s2 s3", 2)]],
  ["a leader that replies at two addresses", [...led("s1", "s1", 1), ...led("s1", "s1", 1)]]
])("%s is no split", (_, answers) => expect(splitIn(answers)).toBeUndefined())

test.each([
  ["two origins, even if a leader's followers cannot be asked", [
    ...led("s1", "s1", 2, "s1"),
    ...led("s2", "s1 s2 s3", 1, "s1 s2 s3")
  ]],
  ["two majorities without origins", [...led("s1", "s1", 2), ...led("s2 s3", "s1 s2 s3", 1)]]
])(
  "%s are a split",
  (_, answers) =>
    expect(splitIn(answers)).toContain("separate logs: s1 leads s1 in term 2, and s2 leads s1 s2 s3 in term 1.")
)

test("a member has another log only if both origins are known, and differ", () => {
  const [leader] = led("s1", "s1", 1, "s1")
  for (const origin of [undefined, "s1"]) expect(otherLogOf(led("s2", "s1", 1, origin)[0]!, leader!)).toBeUndefined()
  const [stray] = led("s2.2", "s2", 1, "s2")
  expect(otherLogOf(stray!, leader!)).toMatch(
    /it began with s2, and that of s1 with s1\. Stop s2, .* admin replace s2\./
  )
  expect(otherLogOf(stray!, leader!, "4")).toContain("admin remove s2 --group 4, and add a server with a new name")
})
