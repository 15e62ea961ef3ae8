// Goal: `admin status` says what an operator can do next. Method: what servers say, made up.
import { expect, test } from "vitest"
import { silenceIn } from "../../cli/common/discovery.ts"
import { statusOf } from "../../cli/common/status.ts"
import { status } from "../src/shell/resp/fakes.ts"

test("when one of two has lost its disk, nobody leads, and the way out is named", () => {
  const configuration = { voters: [["s1", "s2"]], learners: [] }
  const s1 = { ...status, role: "preCandidate", leader: null, configuration } as const
  const servers = [{ id: "s1", answer: s1 }, { id: "s2", answer: { ...s1, id: "s2", waitsFor: ["s1"] } }]
  const { text, works } = statusOf({ servers, configuration })
  expect(works).toBe(false)
  expect(text).toContain("s2 has a new disk, and waits until s1 knows it. If it has lost its disk: lockstep admin replace s2\n")
})

test("when nobody answers, the cluster file may be out of date", () => {
  expect(statusOf({ servers: [{ id: "s1", unreachable: "connection refused" }] }))
    .toMatchObject({ works: false, text: expect.stringMatching(/\nno server responds: .* the cluster file$/) })
})

test("a server that waits to be let in isn't taken for one that has lost its disk", () => {
  const servers = [{ id: "s1", answer: status }, { id: "s4", answer: { ...status, id: "s4", role: "follower", leader: null, waitsFor: [] } }] as const
  expect(statusOf({ servers, configuration: status.configuration }).text)
    .toContain("s4 has a new disk, and waits until it is added to the cluster: lockstep admin add s4\n")
})

test("each server's version is shown, and a server that reports none is called earlier", () => {
  const servers = [{ id: "s1", answer: { ...status, version: "1.2.3" } }, { id: "s2", answer: { ...status, id: "s2" } }]
  expect(statusOf({ servers }).text).toContain("\nversions: 1.2.3 (s1), earlier (s2)\n")
})

test("the server that is too old for membership changes is named, and not the first that replies", () => {
  const older = { ...status, id: "s2", configuration: undefined as never }
  expect(silenceIn({ servers: [{ id: "s1", answer: status }, { id: "s2", answer: older }] }))
    .toBe("an older version runs on s2: upgrade all servers first")
})
