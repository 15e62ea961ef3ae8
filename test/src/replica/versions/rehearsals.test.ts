// Goal: a migration that fails at any member leaves the group working at its version, and every server says why.
// Method: real replicas on virtual time.
import { Clock, Effect, Schema } from "effect"
import { expect, test } from "vitest"
import { Reader } from "../../../../src/kv/Netstrings.ts"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"
import { healthOf, replicaProblems } from "../../../../src/shell/monitoring/Health.ts"
import type { Letter } from "../../../../src/shell/Transport.ts"
import { long } from "../../../support/long.ts"
import { founders, onGroup } from "./group.ts"
import type { Group } from "./group.ts"

/** The state is the latest word. */
const v1 = defineMachine({
  name: "word",
  version: 1,
  state: Schema.String,
  command: Schema.String,
  initial: "",
  apply: (_, word, { version }) => [word, version]
})
const v2 = (migrate: (word: string) => string) => defineMachine({ ...v1, version: 2, previous: v1, migrate })

const right = v2((word) => word.toUpperCase())
const fragile = v2((word) => {
  if (word.startsWith("bad")) throw new Error("a bad word")
  return word.toUpperCase()
})
let draws = 0
const random = v2((word) => `${word}${draws++}`)

const deploy = (group: Group, machine: typeof right) => Effect.forEach(founders, (id) => group.start(id, machine))

const everywhere = <A>(value: A): ReadonlyArray<A> => founders.map(() => value)

const health = (group: Group) =>
  Effect.forEach(
    group.members.values(),
    ({ replica }) =>
      Effect.map(replica.status, (status) => {
        const problems = replicaProblems(status)
        return { ...healthOf(problems), problems: problems.map(({ text }) => text) }
      })
  )

const healthy = { status: 200, text: "ok\n", problems: [] }
const warned = (reason: string) => ({
  status: 200,
  text: "ok\nwarning: the group cannot move to its next version\n",
  problems: [`the group cannot move to version 2 of word: ${reason}`]
})
const differs = (where: string) =>
  warned(`migrate gives different states ${where}: it must be deterministic, and the same on every server`)

/** Submits a new word every 50 ms. The result has the milliseconds of each wait for a leader that was busy. */
const load = Effect.fnUntraced(function*(group: Group, prefix: string, ms: number) {
  const [waits, session, end]: [Array<number>, number, number] = [[], yield* group.open, ms + (yield* time)]
  for (let seq = 1, before; (before = yield* time) < end; seq++) {
    const answer = yield* group.ask({ type: "command", session, seq, first: seq, operation: `"${prefix}${seq}"` })
    expect(answer.type).toBe("replied")
    const took = (yield* time) - before
    if (took >= 20) waits.push(took)
    yield* Effect.sleep(50)
  }
  return waits
})
const time = Clock.currentTimeMillis

const asksForRehearsal = ({ text }: Letter): boolean => {
  const reader = new Reader(text.slice(2))
  reader.text()
  return text[1] === "?" && !reader.done
}

const isReport = ({ text }: Letter): boolean => /^\^!.* (pending|missed|failed|migrated) /s.test(text)

/** Leaves s1 leading, and only s3 at version 1. */
const allButLast = Effect.fnUntraced(function*(group: Group, machine: typeof right, word: string) {
  yield* group.submit(word)
  for (const id of ["s1", "s2"]) yield* group.start(id, machine)
  yield* group.lead("s1")
  yield* group.settled()
})

test.each([
  ["throws", fragile, warned("migrate of version 2 threw: a bad word (at s1, s2, s3)")],
  ["is random", random, differs("(s1 | s2 | s3)")]
])(
  "a migrate that %s is reported everywhere, and its repetitions delay no command",
  (_, machine, reported) =>
    onGroup(v1, function*(group) {
      yield* group.submit("bad")
      yield* deploy(group, machine)
      expect(yield* group.settled(3000)).toEqual(everywhere([1, "bad"]))
      expect(yield* health(group)).toEqual(everywhere(reported))
      expect(yield* load(group, "bad", 25_000)).toEqual([])
      expect(yield* group.submit("bad")).toBe(1)
      yield* group.start("s3", v1)
      yield* group.settled(3000)
      expect(yield* health(group)).toEqual(everywhere(healthy))
    })
)

test("a corrected leader stops no other server, and the last correction moves the group", () =>
  onGroup(v1, function*(group) {
    yield* allButLast(group, fragile, "bad")
    yield* group.start("s3", fragile)
    yield* group.start("s1", right)
    yield* group.lead("s1")
    expect(yield* group.settled(3000)).toEqual(everywhere([1, "bad"]))
    expect(yield* health(group)).toEqual(everywhere(warned("migrate of version 2 threw: a bad word (at s2, s3)")))
    for (const id of ["s2", "s3"]) yield* group.start(id, right)
    expect(yield* group.settled(3000)).toEqual(everywhere([2, "BAD"]))
    expect(yield* health(group)).toEqual(everywhere(healthy))
  }))

test("a state is migrated once at each member, also if the leader changes and the rehearsal is repeated", () =>
  onGroup(v1, function*(group) {
    yield* group.submit("a")
    const before = draws
    yield* deploy(group, random)
    yield* group.settled(3000)
    for (const id of founders) yield* Effect.andThen(group.lead(id), group.settled(12_000))
    expect(yield* health(group)).toEqual(everywhere(differs("(s1 | s2 | s3)")))
    expect(draws - before).toBe(3)
  }))

test("one member with another migrate holds the group back", () =>
  onGroup(v1, function*(group) {
    yield* allButLast(group, right, "a")
    yield* group.start("s3", v2((word) => word))
    expect(yield* group.settled(3000)).toEqual(everywhere([1, "a"]))
    expect(yield* health(group)).toEqual(everywhere(differs("(s1, s2 | s3)")))
  }))

test.each([1, 80])(
  "under load, the group moves once the bad record is gone, with letters of %d ms",
  (delay) =>
    onGroup(v1, function*(group) {
      group.letterDelay = ({ text }) => text[0] === "^" ? delay : 1
      yield* group.submit("bad")
      yield* deploy(group, fragile)
      expect(yield* group.settled(3000)).toEqual(everywhere([1, "bad"]))
      expect((yield* load(group, "good", 12_000)).length).toBe(1)
      expect(yield* group.submit("a")).toBe(2)
    })
)

test("a record that arrives during a slow rehearsal is rehearsed before the group moves", () =>
  onGroup(v1, function*(group) {
    yield* allButLast(group, fragile, "a")
    group.letterDelay = (letter) => letter.source === "s3" && isReport(letter) ? Infinity : 1
    yield* group.start("s3", fragile)
    yield* group.settled(4000)
    expect(yield* group.submit("bad")).toBe(1)
    group.letterDelay = () => 1
    expect(yield* group.settled(15_000)).toEqual(everywhere([1, "bad"]))
    expect(yield* health(group)).toEqual(everywhere(warned("migrate of version 2 threw: a bad word (at s1, s2, s3)")))
  }))

test("a member that stops during the rehearsal delays commands once, for about two seconds", () =>
  onGroup(v1, function*(group) {
    yield* allButLast(group, right, "a")
    let isSilent = false
    group.letterDelay = (letter) => letter.source === "s3" && (isSilent ||= isReport(letter)) ? Infinity : 1
    const waits = yield* Effect.map(
      Effect.all([load(group, "a", 25_000), Effect.delay(group.start("s3", right), 500)], { concurrency: 2 }),
      ([found]) => found
    )
    expect(waits).toEqual([expect.toSatisfy((ms: number) => ms > 2000 && ms < 3000)])
    expect(yield* health(group)).toEqual(everywhere(warned("s3 did not rehearse the migration in time")))
    group.letterDelay = () => 1
    yield* group.settled(3000)
    expect(yield* group.submit("a")).toBe(2)
  }))

test(
  "a member that is always slow delays commands ever more rarely, and an idle group moves",
  long,
  () =>
    onGroup(v1, function*(group) {
      yield* allButLast(group, right, "a")
      // Each rehearsal of s3 takes the time of 14 unanswered surveys.
      let [index, lost] = [0, 0]
      group.letterDelay = (letter) => {
        if (letter.text[0] === "^" && asksForRehearsal(letter)) {
          const reader = new Reader(letter.text.slice(2))
          reader.text()
          const asked = reader.number()
          if (asked !== index) [index, lost] = [asked, 0]
        }
        return letter.source === "s3" && isReport(letter) && lost++ < 14 ? Infinity : 1
      }
      const [waits] = yield* Effect.all([load(group, "a", 50_000), Effect.delay(group.start("s3", right), 500)], {
        concurrency: 2
      })
      expect(waits.length).toBe(3)
      expect((yield* group.settled(40_000)).map(([version]) => version)).toEqual(everywhere(2))
    })
)

test.each([
  ["a random migrate is refused", random, [1, "a"], differs("in two runs")],
  ["a deterministic migrate passes", right, [2, "A"], healthy]
])("at a single server, %s", (_, machine, state, reported) =>
  onGroup(v1, function*(group) {
    yield* group.submit("a")
    yield* group.lead("s1")
    yield* (yield* group.leader).reconfigure({ voters: ["s1"], learners: [] })
    for (const id of ["s2", "s3"]) yield* group.stop(id)
    yield* group.start("s1", machine)
    expect(yield* group.settled(3000)).toEqual([state])
    expect(yield* health(group)).toEqual([reported])
  }))
