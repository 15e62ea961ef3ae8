// Goal: a membership plan reaches the administrator's goal in safe steps, from wherever it is resumed. Method: a fake
// cluster that applies each step, from any configuration; and the steps of each goal, as they are printed.
import * as fc from "fast-check"
import { expect, test } from "vitest"
import { nextStep } from "../../../../src/shell/admin/MembershipPlan.ts"
import type { Aim } from "../../../../src/shell/admin/MembershipPlan.ts"
import type { MembersStatus } from "../../../../src/shell/replica/MembershipStatus.ts"

const at = (voters: string, learners = "", caughtUp = learners): MembersStatus => {
  const ids = (text: string) => text.split(" ").filter((id) => id !== "")
  return { configuration: { voters: [ids(voters)], learners: ids(learners) }, changing: false, caughtUp: ids(caughtUp) }
}

/** The steps, and where they end; learners catch up when somebody waits for them. */
const follow = (
  aim: Aim,
  from: MembersStatus
): { readonly steps: ReadonlyArray<string>; readonly end: MembersStatus } => {
  const steps: Array<string> = []
  for (let now = from;;) {
    const next = nextStep(aim, now)
    if (steps.length > 9) throw new Error(`never ends: ${steps.join("; ")}`)
    switch (next.type) {
      case "done":
        return { steps, end: now }
      case "refused":
        return { steps: [...steps, `no: ${next.reason}`], end: now }
      case "wait":
        steps.push(`until ${next.until}`)
        now = { ...now, changing: false, caughtUp: now.configuration.learners }
        break
      case "change": {
        const { learners, places, voters } = next.wish
        expect(voters.length, "somebody votes").toBeGreaterThan(0)
        expect(voters.filter((id) => learners.includes(id)), "either votes or learns").toEqual([])
        const old = now.configuration.voters[0]!
        expect(voters.filter((id) => !old.includes(id) && !now.caughtUp.includes(id)), "has the log before it votes")
          .toEqual([])
        steps.push(next.does)
        now = {
          configuration: { voters: [voters], learners, places: { ...now.configuration.places, ...places } },
          changing: false,
          caughtUp: now.caughtUp.filter((id) => learners.includes(id))
        }
      }
    }
  }
}

const place = "somewhere"
test.each<readonly [what: string, aim: Aim, from: MembersStatus, steps: ReadonlyArray<string>]>([
  ["add", { type: "add", id: "s4", place, learner: false }, at("s1 s2 s3"), [
    "s4 becomes a learner",
    "until s4 has caught up",
    "s4 votes"
  ]],
  [
    "add a server that is a learner with a replaced disk",
    { type: "add", id: "s4", place, learner: false },
    at("s1", "s4.2"),
    [
      "s4.2 votes"
    ]
  ],
  ["add a learner", { type: "add", id: "s4", place, learner: true }, at("s1"), ["s4 becomes a learner"]],
  ["add a server that already votes", { type: "add", id: "s1", place, learner: true }, at("s1"), [
    "no: s1 votes already"
  ]],
  ["promote", { type: "promote", ids: ["s4", "s5"] }, at("s1", "s4 s5", "s4"), [
    "until s5 has caught up",
    "s4, s5 vote"
  ]],
  ["promote a non-member", { type: "promote", ids: ["s4"] }, at("s1"), ["no: s4 is not a member (there are s1)"]],
  ["remove two in one change", { type: "remove", ids: ["s1", "s2"] }, at("s1 s2.2 s3", "s4"), ["s1, s2.2 go"]],
  ["remove all", { type: "remove", ids: ["s1"] }, at("s1", "s2"), ["no: no voter would be left"]],
  ["move", { type: "move", id: "s2", place }, at("s1 s2.2"), ["s2.2 is reached elsewhere"]],
  ["move a non-member", { type: "move", id: "s2", place }, at("s1"), ["no: s2 is not a member (there are s1)"]],
  ["replace", { type: "replace", by: "s2.2", place }, at("s1 s2"), [
    "s2.2 becomes a learner",
    "until s2.2 has caught up",
    "s2.2 votes instead of s2"
  ]],
  ["replace a learner", { type: "replace", by: "s2.3", place }, at("s1", "s2.2"), ["s2.3 learns instead of s2.2"]],
  ["replace a non-member", { type: "replace", by: "s2.2", place }, at("s1"), ["no: s2 is not a member (there are s1)"]]
])("%s", (_, aim, from, steps) => expect(follow(aim, from).steps).toEqual(steps))

test("no step begins while a change is in progress", () => {
  const aim: Aim = { type: "remove", ids: ["s1"] }
  const joint = { ...at("s1 s2"), configuration: { voters: [["s1", "s2"], ["s2"]], learners: [] } }
  expect(nextStep(aim, joint).type).toBe("wait")
  expect(nextStep(aim, { ...at("s1 s2"), changing: true }).type).toBe("wait")
})

const ids = ["s1", "s2", "s2.2", "s3", "s4"]
const some = fc.subarray(ids, { minLength: 1 })
const members = fc.tuple(some, some, fc.boolean(), some).map(([voters, others, changing, caughtUp]): MembersStatus => {
  const learners = others.filter((id) => !voters.includes(id))
  return {
    configuration: { voters: [voters], learners },
    changing,
    caughtUp: caughtUp.filter((id) => learners.includes(id))
  }
})
const aims: fc.Arbitrary<Aim> = fc.oneof(
  fc.record({
    type: fc.constant("add" as const),
    id: fc.constantFrom(...ids),
    place: fc.constant(place),
    learner: fc.boolean()
  }),
  fc.record({ type: fc.constantFrom("promote" as const, "remove" as const), ids: some }),
  fc.record({ type: fc.constant("move" as const), id: fc.constantFrom(...ids), place: fc.constant(place) }),
  fc.record({
    type: fc.constant("replace" as const),
    by: fc.constantFrom("s2.2", "s2.3", "s4.2"),
    place: fc.constant(place)
  })
)

test("every plan ends, from any configuration, and changes no other member", async () => {
  await fc.assert(fc.property(members, aims, (from, aim) => {
    const { end, steps } = follow(aim, from)
    if (steps.at(-1)?.startsWith("no: ")) return
    const named = aim.type === "add"
      ? ids.filter((id) => id.startsWith(aim.id))
      : aim.type === "replace"
      ? ["s2", "s2.2", "s2.3", "s4", "s4.2"]
      : aim.type === "move"
      ? []
      : aim.ids
    const others = ({ configuration: { learners, voters } }: MembersStatus) =>
      [voters[0]!, learners].map((group) =>
        group.filter((id) => !named.includes(id) && !(named.includes("s2") && id === "s2.2"))
      )
    expect(others(end)).toEqual(others(from))
    const [voters, learners] = [end.configuration.voters[0]!, end.configuration.learners]
    if (aim.type === "add") expect((aim.learner ? learners : voters).some((id) => id.startsWith(aim.id))).toBe(true)
    if (aim.type === "remove") expect([...voters, ...learners].filter((id) => aim.ids.includes(id))).toEqual([])
    if (aim.type === "replace") expect([...voters, ...learners]).toContain(aim.by)
  }))
})
