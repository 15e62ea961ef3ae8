// Goal: a command at any server takes effect once, and each error tells the truth about its effect. Method: three
// servers on virtual time, whose forwarded messages are lost, delayed and duplicated.
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { expect, it } from "vitest"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"
import { maxInFlight } from "../../../../src/replica/node/SessionPool.ts"
import { maxCommandLength } from "../../../../src/replica/machine/limits.ts"
import { long } from "../../../support/long.ts"
import { adder, onVirtualNodes } from "./virtualNodes.ts"

const upTo = (count: number): Array<number> => Array.from({ length: count }, (_, n) => n + 1)
const sorted = (numbers: ReadonlyArray<number>): Array<number> => numbers.toSorted((a, b) => a - b)
const isCommand = (text: string): boolean => text.includes('"type":"command"')
const isResult = (text: string): boolean => text.includes('"status":"OK"')
const atOnce = { concurrency: "unbounded" } as const

it("commands at all servers take effect once, although messages are lost, delayed and duplicated", () =>
  onVirtualNodes(adder, function*(group) {
    const chance = new Chance(7)
    group.copies = () =>
      upTo(3).filter(() => chance.percent(60)).map(() => chance.between(1, chance.percent(10) ? 1500 : 20))
    const nodes = [...group.members.values()].map(({ node }) => node)
    const sums = yield* Effect.forEach(upTo(90), (n) => nodes[n % 3]!.submit(1), { concurrency: 9 })
    expect(sorted(sums)).toEqual(upTo(90))
    yield* Effect.sleep(2000)
    expect(yield* nodes[0]!.read((sum) => sum)).toBe(90)
  }))

it("a late duplicate of a refused command has no effect, even after the leader restarts", () =>
  onVirtualNodes(adder, function*(group) {
    const [leader, follower] = yield* group.elected
    yield* follower!.node.submit(1)
    group.copies = ({ text }) => isCommand(text) ? [1, 500, 5000] : [1]
    leader.replica.refuseWrites("not now")
    expect(yield* Effect.flip(follower!.node.submit(10))).toMatchObject({
      _tag: "Unavailable",
      mayHaveTakenEffect: false
    })
    leader.replica.refuseWrites(undefined)
    yield* Effect.sleep(600)
    yield* leader.close
    yield* group.start(leader.id)
    const [next] = yield* group.elected
    if (next.id !== leader.id) expect(yield* next.replica.transfer(leader.id)).toMatchObject({ type: "done" })
    yield* Effect.sleep(5000)
    expect(yield* follower!.node.read((sum) => sum)).toBe(1)
  }))

it("a restarted server ignores the replies to requests from before its restart", () =>
  onVirtualNodes(adder, function*(group) {
    const [, follower] = yield* group.elected
    group.copies = ({ text }) => isResult(text) ? [900] : [1]
    yield* Effect.forkScoped(Effect.ignore(follower!.node.submit(1)))
    yield* Effect.sleep(50)
    yield* follower!.close
    const { node } = yield* group.start(follower!.id)
    expect(yield* node.submit(10)).toBe(11)
  }))

it("a command whose replies are all lost has an unknown outcome, and takes effect once", () =>
  onVirtualNodes(adder, function*(group) {
    const [, follower] = yield* group.elected
    group.copies = ({ text }) => isResult(text) ? [] : [1]
    const error = yield* Effect.flip(follower!.node.submit(1))
    expect(error).toMatchObject({ _tag: "OutcomeUnknown", mayHaveTakenEffect: true })
    expect(yield* follower!.node.read((sum) => sum)).toBe(1)
  }))

it("a server that is cut off, or has no leader, says that its command has no effect", () =>
  onVirtualNodes(adder, function*(group) {
    const [, follower] = yield* group.elected
    yield* follower!.node.submit(1)
    group.isolated.add(follower!.id)
    yield* Effect.sleep(2000)
    expect((yield* Effect.flip(follower!.node.submit(1)))._tag).toBe("Unavailable")
    yield* follower!.close
    const { node } = yield* group.start(follower!.id)
    const error = yield* Effect.flip(node.submit(1))
    expect(error).toMatchObject({ _tag: "Unavailable", message: expect.stringContaining("no leader is known") })
  }))

it("a command keeps its timeout beside a caller that retries at once", () =>
  onVirtualNodes(adder, function*(group) {
    group.isolated.add("s1")
    const { node } = group.members.get("s1")!
    const rival = yield* Effect.forkScoped(Effect.forever(Effect.ignore(node.submit(1)), { disableYield: true }))
    yield* Effect.sleep(100)
    expect((yield* Effect.timeout(Effect.flip(node.submit(1)), 10_100)).message).toBe("not done: no leader is known")
    yield* Fiber.interrupt(rival)
  }))

it("a server that is removed from the cluster stops", () =>
  onVirtualNodes(adder, function*(group) {
    const [leader, ...others] = yield* group.elected
    yield* leader.replica.reconfigure({ voters: others.map(({ id }) => id), learners: [] })
    const stopped = { wasRemoved: true, message: `${leader.id} has stopped: it was removed from the cluster` }
    for (const call of [leader.node.stopped, leader.node.submit(1)])
      expect(yield* Effect.flip(call)).toMatchObject(stopped)
    expect(yield* others[0]!.node.submit(1)).toBe(1)
  }))

it("a command survives the loss of the leader", () =>
  onVirtualNodes(adder, function*(group) {
    const [leader, follower] = yield* group.elected
    yield* follower!.node.submit(1)
    group.isolated.add(leader.id)
    expect(yield* follower!.node.submit(1)).toBe(2)
  }))

it("commands reach a leader that is not an initial member", () =>
  onVirtualNodes(adder, function*(group) {
    const [leader, follower] = yield* group.elected
    yield* follower!.node.submit(1)
    const added = yield* group.start("s4")
    const voters = ["s1", "s2", "s3"]
    expect(yield* leader.replica.reconfigure({ voters, learners: ["s4"] })).toMatchObject({ type: "done" })
    expect(yield* added.node.submit(1)).toBe(2)
    expect(yield* leader.replica.reconfigure({ voters: [...voters, "s4"], learners: [] })).toMatchObject({
      type: "done"
    })
    expect(yield* leader.replica.transfer("s4")).toMatchObject({ type: "done" })
    expect(yield* follower!.node.submit(1)).toBe(3)
  }))

it("more concurrent commands than all sessions hold take effect once each", () =>
  onVirtualNodes(adder, function*(group) {
    const [, follower] = yield* group.elected
    const all = upTo(maxInFlight + 200)
    expect(sorted(yield* Effect.forEach(all, () => follower!.node.submit(1), atOnce))).toEqual(all)
  }))

it("interrupted commands no longer count against the limit of commands in flight", () =>
  onVirtualNodes(adder, function*(group) {
    const [, follower] = yield* group.elected
    group.copies = () => []
    const flood = Effect.forEach(upTo(maxInFlight + 10), () => follower!.node.submit(1), atOnce)
    yield* Effect.timeoutOption(flood, 100)
    group.copies = () => [1]
    expect(yield* follower!.node.submit(1)).toBe(1)
  }))

it("a command that does not fit, is too large or throws has its own error and no effect", () =>
  onVirtualNodes(adder, function*(group) {
    const [, follower] = yield* group.elected
    const errorOf = (command: unknown) => Effect.flip(follower!.node.submit(command as number))
    expect(yield* errorOf({})).toMatchObject({ _tag: "InvalidCommand", mayHaveTakenEffect: false })
    expect((yield* errorOf("x".repeat(maxCommandLength))).message).toContain(`more than ${maxCommandLength} characters`)
    expect(yield* errorOf(-1)).toMatchObject({ _tag: "CommandFailed", message: expect.stringContaining("negative") })
    expect(yield* follower!.node.submit("x".repeat(maxCommandLength - 2))).toBe(0)
  }))

it(
  "closing ends the commands in flight as unknown, and the waiting and later ones as stopped",
  long,
  () =>
    onVirtualNodes(adder, function*(group) {
      const [, follower] = yield* group.elected
      const { node } = follower!
      group.copies = ({ text }) => isResult(text) ? [] : [1]
      const errors = yield* Effect.forkScoped(
        Effect.forEach(upTo(maxInFlight + 5000), () => Effect.flip(node.submit(1)), atOnce)
      )
      yield* Effect.sleep(500)
      yield* follower!.close
      const byTag = Object.groupBy(yield* Effect.timeout(Fiber.join(errors), 500), ({ _tag }) => _tag)
      expect([byTag.OutcomeUnknown?.length, byTag.Stopped?.length]).toEqual([maxInFlight, 5000])
      expect(yield* Effect.flip(node.submit(1)))
        .toMatchObject({ _tag: "Stopped", wasRemoved: false, message: `${node.id} is closed` })
      yield* node.stopped
    })
)

it("a failed replica fails every call with its cause", () =>
  onVirtualNodes(adder, function*(group) {
    const [, follower] = yield* group.elected
    const { node, replica } = follower!
    group.copies = ({ text }) => isResult(text) ? [] : [1]
    const inFlight = yield* Effect.forkScoped(Effect.flip(node.submit(1)))
    yield* Effect.sleep(100)
    const cause = new Error("broken")
    replica.fail(cause)
    const stopped = { _tag: "Stopped", cause, wasRemoved: false, message: `${node.id} has stopped: broken` }
    expect(yield* Fiber.join(inFlight)).toMatchObject({ _tag: "OutcomeUnknown", cause: stopped })
    for (const call of [node.submit(1), node.read(() => 0), node.stopped])
      expect(yield* Effect.flip(call)).toMatchObject(stopped)
  }))
