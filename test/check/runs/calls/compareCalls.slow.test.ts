import { expect, test } from "vitest"
import { projectSources } from "../../../../check/models/proof/projectSources.ts"
import { compareCalls, defaultRuns } from "../../../../check/runs/calls/compareCalls.ts"
import { exceptions } from "../../../../check/runs/calls/exceptions.ts"
import { callsOutcome } from "../../../../check/suite/rows/calls.ts"

const options = { seed: 3, deep: false, requireTlc: false }

const edited = (file: string, from: string, to: string) => (path: string): string => {
  const text = projectSources.read(path)
  if (path !== file) return text
  expect(text).toContain(from)
  return text.replace(from, to)
}

test("the rules agree with their operators, and only the exceptions are uncompared", async () => {
  const result = await compareCalls({ seed: 3, runs: 5 })
  expect(callsOutcome(result, options).status).toBe("ran")
  expect(result.calls).toBeGreaterThan(5000)
  expect(result.twins - result.compared).toBe(Object.keys(exceptions).length)
})

test.each([
  [
    "spec/Group.tla",
    "offset |-> here.pieces",
    "offset |-> 77",
    /^replyTo .* result\.offset is \d+ in the code, and 77/
  ],
  ["spec/Alone.tla", "{}, TRUE)", "{}, FALSE)", /^GoOnAlone .* result\.resetElectionTimer is TRUE/],
  ["spec/Sessions.tla", "Max({kv.time, reading})", "reading", /^apply .* result\.kv\.time is \d{13}/],
  ["spec/LockRules.tla", "10 * token > tokenRange", "10 * token >= tokenRange", /^Guarded .* result\.from\[1\]\[1\]/],
  ["spec/Group.tla", "after.data # before.data", "FALSE", /^Serve .*\.ledger\.versions/],
  ["spec/Vouch.tla", "s.currentTerm = term", "s.nothing = term", /^Vouches .* no field nothing/]
])("a mistake in %s at %s is named, and its seed repeats it", async (file, from, to, message) => {
  const check = async () =>
    callsOutcome(await compareCalls({ seed: 3, runs: defaultRuns, read: edited(file, from, to) }), options)
  const outcome = await check()
  expect(outcome).toMatchObject({ status: "failed", found: expect.stringMatching(message) })
  expect(outcome.detail).toContain("lockstep check random-calls --seed 3")
  expect(await check()).toEqual(outcome)
})

test("a twin that no call reaches fails the check", async () => {
  const read = edited("spec/LockRules.tla", "tokenRange ==", "isToken(greatest) == TRUE\ntokenRange ==")
  expect(callsOutcome(await compareCalls({ seed: 3, runs: 2, read }), options))
    .toMatchObject({ status: "failed", detail: "LockRules!isToken was never compared" })
})

test("an exception without an uncompared twin fails the check", async () => {
  const read = edited("spec/Watch.tla", "Visible(g) ==", "Shown(g) ==")
  expect(callsOutcome(await compareCalls({ seed: 3, runs: 2, read }), options))
    .toMatchObject({ status: "failed", detail: "Watch!Visible no longer needs its exception" })
})

test("an interrupted comparison is undecided", async () => {
  const result = await compareCalls({ seed: 3, runs: 2, signal: AbortSignal.abort() })
  expect(callsOutcome(result, options).status).toBe("stopped")
})
