// Goal: the stepper does what docs/check/scenarios.md says, and every run of it is a scenario and a behaviour of the
// specification. Method: short runs with known results, and random runs that are exported and replayed.
import { NodeServices } from "@effect/platform-node"
import { Effect } from "effect"
import { describe, expect, test } from "vitest"
import { loadModels } from "../../../../../check/models/table/load.ts"
import { choicesOf } from "../../../../../check/models/scenarios/runner/ModelRun.ts"
import {
  begin,
  historyOf,
  messageName,
  mutantOf,
  openScenario,
  openScenarios,
  pathTo,
  registerKey,
  runScenario,
  scenarioOf,
  step,
  transcriptOf,
  whyNot
} from "../../../../../check/models/scenarios/runner/Stepper.ts"
import type { ModelMoment, Moment, RaftMoment } from "../../../../../check/models/scenarios/runner/Stepper.ts"
import { projectJar } from "../../../../../check/models/compare/TlcModel.ts"
import { replayInTlc } from "../../../../../check/models/scenarios/runner/TlcReplay.ts"
import { decideLinearizability } from "../../../../../check/tools/linearizability/check/check.ts"
import { kv } from "../../../../../check/tools/linearizability/models/kv.ts"
import { hasJava } from "../../../../support/hasJava.ts"

const cluster = (...setup: ReadonlyArray<string>): RaftMoment => begin(setup) as RaftMoment

const after = (from: RaftMoment, ...commands: ReadonlyArray<string>): RaftMoment =>
  commands.reduce((moment, command) => step(moment, command).at(-1) ?? moment, from)

const inFlight = (moment: RaftMoment): ReadonlyArray<string> =>
  moment.inFlight.map(({ position }) => messageName(moment, position))

const stateOf = ({ clients, disks, down, ghost, inFlight: flights, partition, reads, sent, servers }: RaftMoment) => ({
  clients,
  disks,
  down,
  ghost,
  flights,
  partition,
  reads,
  sent,
  servers
})

const candidate = after(cluster("servers 3"), "timeout s1")
const leader = after(cluster("servers 3"), "elect s1 by s2", "replicate s1 to s2", "drop all")
const request = "RequestVoteRequest s1->s2"

describe("A step", () => {
  test("of a macro gives one moment for each event, and calls `around` once for each", () => {
    let calls = 0
    const moments = step(cluster("servers 3"), "elect s1 by s2", (run) => {
      calls++
      return run()
    })
    expect(moments.map(({ depth, line }) => `${depth} ${line}`))
      .toEqual(["1 timeout s1", `2 deliver ${request} #1`, "3 deliver RequestVoteResponse s2->s1 #1"])
    expect(calls).toBe(3)
  })

  test("also passes the request that it executes and the read that it checks through `around`", () => {
    const waiting = after(leader, "read s1", "client 1 open at s1", "deliver AppendEntriesRequest s1->s2")
    const results: Array<unknown> = []
    step(waiting, "deliver AppendEntriesResponse s2->s1", (run) => {
      const result = run()
      results.push(result)
      return result
    })
    expect(results).toEqual([true, expect.objectContaining({ reply: expect.anything() }), false])
  })

  test("leaves its moment unchanged, with clients and unsynced records too", () => {
    const from = after(leader, "client 1 open at s1", "replicate s1 to s2", `client 1 put k "x" at s1 unsynced`)
    const [state, history] = structuredClone([stateOf(from), historyOf(from)])
    const commands = [`client 1 get k at s1 unsynced`, "sync s1", "replicate s1 to s2", "crash s2"]
    expect(stateOf(after(from, ...commands))).toEqual(stateOf(after(from, ...commands)))
    expect([stateOf(from), historyOf(from)]).toEqual([state, history])
  })

  test("that crashes a server is an event without a rule", () => {
    const { down, event } = after(leader, "crash s1")
    expect([event.type, event.server, event.step, [...down]]).toEqual(["crash", "s1", undefined, ["s1"]])
  })

  test("that delivers an ignored message consumes it and says why; a file must declare it", () => {
    const from = after(candidate, `deliver ${request}`, "timeout s1")
    const command = "deliver RequestVoteResponse s2->s1 #1"
    const moment = after(from, command)
    expect(moment.event.ignored).toBe("the message is from term 1, and s1 is in term 2")
    expect([moment.servers, moment.inFlight.length]).toEqual([from.servers, from.inFlight.length - 1])
    const text = scenarioOf(moment)
    expect(text).toContain(`nothing: ${command}\n`)
    const undeclared = text.replace("nothing: ", "")
    expect(() => runScenario(undeclared, "f")).toThrow(`nothing happens: ${command} (the message is from term 1,`)
    expect(transcriptOf(openScenario(undeclared)).at(-1)).toContain("ignored: the message is from term 1")
  })
})

describe("The network", () => {
  test("holds a duplicate until both copies have left", () => {
    const twice = after(candidate, `duplicate ${request}`)
    expect(inFlight(twice)).toEqual([`${request} #1`, "RequestVoteRequest s1->s3 #1", `${request} #1`])
    expect(new Set(twice.inFlight.map(({ id }) => id)).size).toBe(3)
    expect(inFlight(after(twice, `drop ${request}`, `deliver ${request}`)))
      .toEqual(["RequestVoteRequest s1->s3 #1", "RequestVoteResponse s2->s1 #1"])
  })

  test("delivers a message again without `duplicate`", () => {
    expect(after(candidate, `deliver ${request}`, `deliver ${request}`).sent).toHaveLength(4)
  })

  test.each([
    ["all", []],
    ["from s1", ["RequestVoteRequest s2->s1 #1", "RequestVoteRequest s2->s3 #1"]],
    ["to s3", [`${request} #1`, "RequestVoteRequest s2->s1 #1"]],
    ["s1->s3", [`${request} #1`, "RequestVoteRequest s2->s1 #1", "RequestVoteRequest s2->s3 #1"]]
  ])("drops %s in one event", (selection, left) => {
    expect(step(after(candidate, "timeout s2"), `drop ${selection}`).map(inFlight)).toEqual([left])
  })

  test("holds messages across a partition until it heals", () => {
    const cut = after(candidate, "partition s2")
    expect(cut.line).toBe("partition s1 s3 | s2")
    expect(whyNot(cut, `deliver ${request}`)).toBe("a partition separates s1 from s2")
    expect(whyNot(cut, "deliver RequestVoteRequest s1->s3")).toBeUndefined()
    expect(after(cut, "heal", `deliver ${request}`).servers.get("s2")!.votedFor).toBe("s1")
  })

  test("is printed by `network`, and restored by `back to`", () => {
    const text = "servers 2\ntimeout s1\nmark m\ndrop all\npartition s1\nback to m\nnetwork\n"
    expect(runScenario(text, "f").text).toBe(`${text}----\n${request} #1: t1 last=0/t0\n`)
  })
})

test.each([
  ["timeout s1", leader, "s1 is the leader, which has no election timer"],
  ["timeout s2", cluster("servers 2", "first s1"), "s2 is not a voter in its configuration"],
  ["propose s1 x", candidate, "s1 is a candidate, not the leader"],
  ["read s1", after(cluster("servers 3"), "elect s1 by s2"), "s1 has not yet committed an entry of its term"],
  ["transfer s1 to s3", leader, "s3 has acknowledged 0 of 1 entries"],
  ["change s1 to s1 s2 s3", leader, "the configuration would stay the same"],
  ["change s1 to s1", after(leader, "change s1 to s1 s2"), "the latest configuration of s1 is not committed"],
  ["finish-change s1", leader, "no membership change is in progress"],
  ["sync s1", leader, "s1 has no unsynced records"],
  ["restart s2", after(leader, "crash s2", "damage s2"), "the disk of s2 is corrupt"],
  ["client 1 get k at s1", leader, "client 1 has no session"],
  [`deliver ${request}`, after(candidate, "crash s2"), "s2 is down"],
  [`deliver ${request}`, after(candidate, `drop ${request}`), "the message was dropped"],
  [`duplicate ${request}`, after(candidate, "drop all"), "the message was dropped"],
  [`drop ${request}`, leader, "no such message is in flight"],
  ["drop", leader, `expected "drop TYPE s1->s2 [#n]", found "drop"`],
  ["drop to s9", leader, "no server s9 (there are s1, s2, s3)"],
  ["heal", leader, "the network is not partitioned"],
  ["partition s1 s2 s3", leader, "all servers are in one group"],
  ["partition s1 | s1", leader, `s1 is named twice in "partition s1 | s1"`],
  ["partition s1 |", leader, `expected "partition s1 s2 | s3 …", found "partition s1 |"`]
])("`%s` is refused with its reason (%#)", (command, moment, reason) => {
  expect(whyNot(moment, command)).toBe(reason)
  expect(() => step(moment, command)).toThrow(reason)
})

describe("A history", () => {
  const round = ["heartbeat s1 @1", "replicate s1 to s2"]

  test("has a proposed value as a write, and a read that returns it after a round of heartbeats", () => {
    const waiting = after(leader, "propose s1 x", "replicate s1 to s2", "read s1")
    const rows = (moment: RaftMoment) =>
      historyOf(moment).map((o) => [o.op, o.key, o.value, o.call, o.return, o.output])
    expect(rows(waiting)).toEqual([["put", registerKey, "x", 7, 9, null], ["get", registerKey, null, 10, null, null]])
    expect(rows(after(waiting, ...round)).at(-1)).toEqual(["get", registerKey, null, 10, 13, "x"])
  })

  test("leaves the outcome of an overwritten write unknown", () => {
    const moment = after(
      leader,
      "propose s1 x",
      "elect s2 by s3",
      "replicate s2 to s3",
      "heartbeat s2",
      "replicate s2 to s1"
    )
    expect(moment.servers.get("s1")!.lastApplied).toBe(2)
    expect(historyOf(moment).map((o) => o.return)).toEqual([null])
  })

  test("has the calls of a session, and a read of their key", () => {
    const opened = after(leader, "client 1 open at s1", "replicate s1 to s2")
    const moment = after(opened, `client 1 put k "v" at s1`, "replicate s1 to s2", "read s1 k", ...round)
    expect(historyOf(moment).map((o) => [o.op, o.key, o.return, o.output]))
      .toEqual([["put", "k", 12, null], ["get", "k", 16, "v"]])
  })
})

describe("A scenario opens", () => {
  test("as a tree with comments, marks and branches, and a second `servers` as another tree", () => {
    const text = "# Start.\nservers 2\npre-vote\nmark m\n# One.\ntimeout s1\nback to m\n# Two.\ncrash s2\nservers 1\n"
    const [first, second] = openScenarios(text)
    expect(first).toMatchObject({ comment: "Start.", marks: ["m"], moment: { setup: ["servers 2", "pre-vote"] } })
    expect(first!.children.map(({ comment, line, moment }) => [line, comment, moment.line]))
      .toEqual([[6, "One.", "timeout s1"], [9, "Two.", "crash s2"]])
    expect(second!.moment.setup).toEqual(["servers 1"])
  })

  test("with its mutant, which must come first and is exported again", () => {
    const text = "# A bug.\nmutant E01\nservers 1\n"
    expect([mutantOf(text), mutantOf("servers 1\n")]).toEqual(["E01", undefined])
    expect(scenarioOf(openScenario(text).moment)).toBe("mutant E01\nservers 1\n----\n")
    expect(() => openScenario("servers 1\nmutant E01\n", "f")).toThrow(`f:2: "mutant ID" must be the first command`)
    expect(() => mutantOf("\nmutant a b\n", "f")).toThrow(`f:2: expected "mutant ID", found "mutant a b"`)
  })
})

type Pick = <A>(from: ReadonlyArray<A>) => A

const picker = (seed: number): Pick => {
  let state = seed
  return (from) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0
    return from[Math.floor(state / 2 ** 32 * from.length)]!
  }
}

/** Mostly deliveries, so that leaders are elected and entries committed. */
const randomCommand = (moment: RaftMoment, pick: Pick): string => {
  const message = pick(inFlight(moment).slice(-6))
  if (message !== undefined && pick([true, true, false])) return `deliver ${message}`
  const [a, b] = [pick(moment.ids), pick(moment.ids)]
  const l = moment.ids.findLast((id) => moment.servers.get(id)!.role === "leader")
  if (l === undefined) return pick([`timeout ${a}`, `restart ${a}`, `contact-lost ${a}`, "heal"])
  const value = `v${moment.depth}`
  return pick([
    `timeout ${a}`,
    `crash ${a}`,
    `restart ${a}`,
    `snapshot ${a}`,
    `contact-lost ${a}`,
    `sync ${l}`,
    `partition ${a}`,
    "heal",
    `drop ${message}`,
    `drop to ${a}`,
    `duplicate ${message}`,
    `propose ${l} ${value}`,
    `check-quorum ${l}`,
    `propose ${l} ${value} unsynced`,
    `propose ${l} ${value} crash after 2`,
    `heartbeat ${l} @${moment.depth}`,
    `heartbeat ${l} @${moment.depth}`,
    `read ${l}`,
    `read ${l} k`,
    `transfer ${l} to ${a}`,
    `finish-change ${l}`,
    `change ${l} to ${[...new Set([l, a, b])].join(" ")}`,
    `client 1 open at ${l}`,
    `client 1 again 1 at ${l}`,
    `client 1 append k "${value}" at ${l}`,
    `nothing: client 1 get k at ${a}`,
    `replicate ${l} to ${a}`
  ])
}

const randomRun = (seed: number): RaftMoment => {
  const pick = picker(seed)
  let moment = seed % 2 === 0 ? cluster("servers 3") : cluster("servers 5", "pre-vote", "check-quorum")
  for (let n = 0; n < 100; n++) {
    const command = randomCommand(moment, pick)
    if (whyNot(moment, command) === undefined) moment = after(moment, command)
  }
  return moment
}

const run = <A, E>(effect: Effect.Effect<A, E, NodeServices.NodeServices>) =>
  Effect.runPromise(Effect.provide(effect, NodeServices.layer))

describe("Random runs", () => {
  test("pass as scenarios, reach the same state from their lines, and have linearizable histories", () => {
    const seen = new Set<string>()
    for (let seed = 0; seed < 50; seed++) {
      const moment = randomRun(seed)
      const replayed = runScenario(scenarioOf(moment), `seed ${seed}`)
      expect([replayed.differences, replayed.violations], `seed ${seed}`).toEqual([[], []])
      const path = pathTo(moment)
      const again = after(cluster(...moment.setup), ...path.slice(1).map(({ line }) => line))
      expect([again, replayed.moment as RaftMoment].map(stateOf)).toEqual([stateOf(moment), stateOf(moment)])
      expect(decideLinearizability(historyOf(moment), kv).verdict, `seed ${seed}`).toBe("ok")
      for (const { event } of path) seen.add(event.ignored === undefined ? event.type : `ignored ${event.type}`)
      for (const { op, return: end } of historyOf(moment)) if (end !== null) seen.add(op)
    }
    expect([...seen]).toEqual(expect.arrayContaining([
      "drop",
      "duplicate",
      "partition",
      "heal",
      "ignored deliver",
      "ignored client",
      "snapshot",
      "finish-change",
      "transfer",
      "sync",
      "put",
      "get",
      "append"
    ]))
  })

  test.skipIf(!hasJava)("are behaviours of the specification", async () => {
    const courses = [0, 1, 2, 3, 4, 5].flatMap((seed) => runScenario(scenarioOf(randomRun(seed)), "f").courses)
    expect(courses).toHaveLength(6)
    expect(await run(Effect.flatMap(projectJar, (jar) => replayInTlc(courses, jar)))).toEqual([])
  })

  const oneOfEachLayer = [...new Map(loadModels().map(({ layer, name }) => [layer, name])).values()]

  test.each(oneOfEachLayer)("of model %s pass as scenarios", (name) => {
    const pick = picker(1)
    let moment: Moment = begin([`model ${name}`]) as ModelMoment
    while (moment.depth < 25 && choicesOf(moment).length > 0) moment = step(moment, pick(choicesOf(moment)))[0]!
    const replayed = runScenario(scenarioOf(moment), name)
    expect(moment.depth).toBeGreaterThan(0)
    expect([replayed.differences, (replayed.moment as ModelMoment).world]).toEqual([[], moment.world])
  })
})
