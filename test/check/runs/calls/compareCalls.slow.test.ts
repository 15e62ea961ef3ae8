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
  ["spec/LockRules.tla", "number < 100 THEN", "number <= 100 THEN", /^(tokenFor|Numbered) .* result\S* is/],
  [
    "spec/Sessions.tla",
    "entry, sessionIdAt(kv, index)",
    "entry, index",
    /^apply .* "4000000000000\d\d" in the specification/
  ],
  ["spec/Group.tla", "after.data # before.data", "FALSE", /^Serve .*\.ledger\.versions/]
])("a mistake in %s at %s is named, and its seed repeats it", async (file, from, to, message) => {
  const check = async () =>
    callsOutcome(await compareCalls({ seed: 3, runs: defaultRuns, read: edited(file, from, to) }), options)
  const outcome = await check()
  expect(outcome).toMatchObject({ status: "failed", found: expect.stringMatching(message) })
  expect(outcome.detail).toContain("lockstep check random-calls --seed 3")
  expect(await check()).toEqual(outcome)
})

test("a synonym of an operator changes nothing", async () => {
  const read = edited("spec/Controller.tla", "event.response # Nil", "event.response /= Nil")
  expect(callsOutcome(await compareCalls({ seed: 3, runs: 2, read }), options)).toMatchObject({ status: "ran" })
})

test.each([
  ["spec/Controller.tla", "event.response # Nil", "2 ^ 2 = 4", 'unexpected "^"'],
  ["spec/Controller.tla", "event.response # Nil", "1 \\in Nat", "Nat has no value"],
  ["spec/Controller.tla", "event.response # Nil", "\tTRUE", "a tab"],
  ["spec/Controller.tla", "event.response # Nil", 'Len("a") = 1', "expected a sequence"],
  ["spec/Vouch.tla", "s.currentTerm = term", "s.nothing = term", "a value has no field nothing"],
  ["spec/Vouch.tla", "s.currentTerm = term", "Vouches(s, term)", "Maximum call stack"],
  ["spec/Coordinator.tla", "Wanted(m) ==", " Wanted(m) ==", "a definition must begin in the first column"],
  ["spec/Watch.tla", "Visible(g) ==", " Visible(g) ==", "a definition must begin in the first column"],
  // These values are computed only during the comparison.
  ["spec/Server.tla", "forAll({}, 0),", "[j \\in {id} |-> j + 1],", "expected a number"],
  ["spec/Server.tla", "forAll({}, 0),", "{j \\in {id} : j},", "expected a Boolean"],
  ["spec/Server.tla", "forAll({}, 0),", "{id} \\ id,", "expected a set"]
])("in %s, replacing %s by %s is undecided at that line", async (file, from, to, reason) => {
  const line = projectSources.read(file).split(from)[0]!.split("\n").length
  expect(callsOutcome(await compareCalls({ seed: 3, runs: 2, read: edited(file, from, to) }), options))
    .toMatchObject({ status: "undecided", found: expect.stringContaining(`${file}:${line}: ${reason}`) })
})

test("a line that gets a wrong argument is not blamed alone", async () => {
  const read = edited("spec/Coordinator.tla", "Wanted(m) ==", "Wanted(m) == Inner(1)\nInner(m) ==")
  expect(callsOutcome(await compareCalls({ seed: 3, runs: 2, read }), options))
    .toMatchObject({ status: "undecided", detail: expect.stringContaining("in that line or in a caller") })
})

test.each([
  "Renamed(s) ==",
  "(*\n GoOnAlone(s) == s *)\nRenamed(s) ==",
  "Renamed(s) == LET\n  GoOnAlone(t) == t IN"
])("a rule without an operator fails the check: %j", async (heading) => {
  const read = edited("spec/Alone.tla", "GoOnAlone(s) ==", heading)
  expect(callsOutcome(await compareCalls({ seed: 3, runs: 2, read }), options))
    .toMatchObject({ status: "failed", found: expect.stringContaining("GoOnAlone has no value") })
})

test("a twin that no call reaches fails the check", async () => {
  const read = edited("spec/EpochRules.tla", "numbersPerMs ==", "restoredEntry(epoch) == TRUE\nnumbersPerMs ==")
  expect(callsOutcome(await compareCalls({ seed: 3, runs: 2, read }), options))
    .toMatchObject({ status: "failed", detail: "EpochRules!restoredEntry was never compared" })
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
