// Goal: a cluster under torment keeps its promises, and a run says so only if it has seen that. Method: short runs of real
// processes, one of a cluster whose disks are taken away; and reports of runs in which one thing is altered.
import { NodeServices } from "@effect/platform-node"
import { Effect, Result } from "effect"
import { spawn } from "node:child_process"
import { once } from "node:events"
import * as fs from "node:fs"
import { connect } from "node:net"
import * as path from "node:path"
import { beforeAll, describe, expect, onTestFinished, test } from "vitest"
import { addressOf } from "../../../../src/wire/Address.ts"
import { makeClerk } from "../../../../src/client/Clerk.ts"
import { layer as layerRemote } from "../../../../src/client/RemoteServers.ts"
import { decideLinearizability } from "../../../../check/tools/linearizability/check/check.ts"
import { History } from "../../../../check/tools/linearizability/history/History.ts"
import type { Operation } from "../../../../check/tools/linearizability/history/History.ts"
import { kv } from "../../../../check/tools/linearizability/models/kv.ts"
import { page } from "../../../../check/tools/pages/Page.ts"
import { lockstep, main } from "../../../support/Program.ts"
import { prepared } from "../../../support/prepared.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { firstWrong } from "../trace/rules.ts"
import { until } from "../../../../check/tools/support/until.ts"
import type { Fault, Scene } from "../../../../check/runs/nemesis/Faults.ts"
import { ownFaults } from "../../../../check/runs/nemesis/MembershipFaults.ts"
import { torment } from "../../../../check/runs/nemesis/Nemesis.ts"
import type { NemesisOptions, NemesisRun } from "../../../../check/runs/nemesis/Nemesis.ts"
import { nemesisPicture } from "../../../../check/runs/nemesis/picture.ts"
import { reportOf } from "../../../../check/runs/nemesis/Report.ts"

const named = (...names: ReadonlyArray<string>) => names.map((name) => ownFaults.find((fault) => fault.name === name)!)

/** Of a run's cluster file. */
const serversIn = (folder: string) => {
  const file = JSON.parse(fs.readFileSync(path.join(folder, "cluster.json"), "utf8")) as {
    readonly servers: Readonly<Record<string, { readonly clients: string }>>
  }
  return file.servers
}

const runWith = async (faults: ReadonlyArray<Fault>, folder: string, seconds: number, more: Partial<NemesisOptions> = {}) => {
  const run = await Effect.runPromise(
    torment({ servers: 3, seconds, seed: 1, faults, clerks: 12, plain: 3, folder, program: lockstep(), onProgress: () => {}, ...more }).pipe(
      Effect.provide(NodeServices.layer)
    )
  )
  expect(run.late).toEqual([])
  return run
}

/** Everything was validated elsewhere. */
const validated = { status: "accepted", lines: 1 } as const

describe("a leader that is killed while its clients write, and another that is cut off", () => {
  const asked = named("kill-leader", "isolate-leader")
  const seconds = 12
  let run: NemesisRun
  beforeAll(async () => {
    const folder = temporaryDirectory()
    run = await runWith(asked, folder, seconds)
  })
  const report = (altered: Partial<NemesisRun> = {}, verdict: Parameters<typeof reportOf>[1] = validated) =>
    reportOf({ ...run, ...altered }, verdict, asked, seconds)
  const operations = () => Array.from({ length: run.history.length }, (_, i) => run.history.operation(i))
  const withHistory = (all: ReadonlyArray<Operation>): Partial<NemesisRun> => {
    const history = History.of(all)
    return { history, linearizable: decideLinearizability(history, kv, { explanations: false }) }
  }

  test("are felt, and nothing that was acknowledged is lost", () => {
    expect(report().violations).toEqual([])
    const evidence = (fault: string) => run.struck.find(({ bit, name }) => bit && name === fault)?.evidence
    expect(evidence("kill-leader")).toMatch(/^s[123] leads term \d+ after \d+; s[123] read term \d+, \d+ entries/)
    expect(evidence("isolate-leader")).toMatch(/^\d+ bytes held.*; s[123] leads term \d+ after \d+$/)
    expect(report().failovers).toBeGreaterThanOrEqual(2)
    const { answered, overlap, unknown } = report().operations
    expect([answered > 200, overlap >= 3, unknown > 0]).toEqual([true, true, true])
  })

  test("every step of every process is one of the rules, and its restart is among them", () => {
    const trace = Result.getOrThrow(run.traces[0]!)
    expect(firstWrong(trace)).toBeUndefined()
    expect(trace.steps.filter(({ action }) => action === "RestartAction").length).toBeGreaterThanOrEqual(1)
  })

  test("make a page that shows the run first", () => {
    const picture = nemesisPicture(run, report())
    expect(picture.sheets[0]).toMatchObject({ kind: "course", lanes: [{ name: "faults" }, { name: "s1" }, { name: "s2" }, { name: "s3" }, {}, {}] })
    expect(page(picture, "")).toContain("<title>nemesis, seed 1: ")
  })

  test("an acknowledged write that is lost is a violation", () => {
    const of = { client: 0, key: "lost" }
    const written: Operation = { ...of, op: "put", value: "x", call: 1, return: 2, output: null }
    const read = (output: string | null): Operation => ({ ...of, op: "get", value: null, call: 3, return: 4, output })
    expect(report(withHistory([...operations(), written, read("x")])).violations).toEqual([])
    expect(report(withHistory([...operations(), written, read(null)])).violations).toEqual(["key lost is not linearizable"])
  })

  test("a rejected trace, an unreadable one, and a server that ended by itself are violations", () => {
    const rejected = { status: "rejected", line: 7, message: "t:7: no such step", differences: [], enabled: [] } as const
    expect(report({}, rejected).violations).toEqual(["t:7: no such step"])
    const unreadable = Result.fail(new Error("s1.ndjson:3: not JSON"))
    expect(report({ traces: [unreadable] }).violations).toEqual(["the servers' traces: s1.ndjson:3: not JSON"])
    expect(report({ wrong: ["s2 exited unexpectedly"] }).violations).toEqual(["s2 exited unexpectedly"])
  })

  test("a fault that nobody felt, too few meetings and too few unknown outcomes are gaps", () => {
    const struck = run.struck.map((one) => one.name === "kill-leader" ? { ...one, bit: false, evidence: "nothing" } : one)
    expect(report({ struck }).gaps).toContain(`kill-leader ${struck[0]!.label} had no observable effect: nothing`)
    expect(report({ struck: [] }).gaps).toContain("no fault had an observable effect")
    const apart = operations().filter((x) => x.return !== null).map((x, n) => ({ ...x, call: 10 * n, return: 10 * n + 5 }))
    const { gaps } = report({ history: History.of(apart) })
    expect(gaps).toContain("the median operation overlapped 0 others, not 3")
    expect(gaps).toContain("0.0 % of the outcomes are unknown, not 2")
    expect(reportOf(run, validated, named("kill-leader", "stop-one"), 60).gaps).toContain("stop-one was never injected")
  })
})

test("a fault lasts until it is felt, and a run until one was", async () => {
  const folder = temporaryDirectory()
  const start = performance.now()
  const slow: Fault = {
    name: "slow",
    kind: "link",
    lasts: 10,
    strike: () =>
      Effect.sync(() => {
        const struck = performance.now()
        return {
          label: "",
          bite: () => ({ bit: performance.now() > struck + 1_000, evidence: "a second is over" }),
          end: Effect.void,
          aftermath: () => ({ bit: performance.now() > start + 15_000, evidence: "" })
        }
      })
  }
  const { struck } = await runWith([slow], folder, 6, { clerks: 2, plain: 1 })
  expect(Math.min(...struck.map(({ from, to }) => to - from))).toBeGreaterThanOrEqual(1_000)
  expect([performance.now() > start + 15_000, struck.at(-1)!.bit]).toEqual([true, true])
})

test("a thorough run goes on until nothing is missing: a fault that nobody felt strikes again", async () => {
  const folder = temporaryDirectory()
  const [killLeader] = named("kill-leader") as [Fault]
  let strikes = 0
  const late: Fault = {
    ...killLeader,
    strike: (scene) => Effect.map(killLeader.strike(scene), (strike) => {
      const isFelt = ++strikes === 3
      return { ...strike, aftermath: () => ({ bit: isFelt, evidence: "" }) }
    })
  }
  const run = await runWith([late], folder, 5, { thorough: true })
  expect(run.struck.map(({ bit }) => bit).slice(0, 3)).toEqual([false, false, true])
  expect(reportOf(run, validated, [late], 5).gaps).toEqual([])
})

test("a server whose disk is wiped, or older, or another one's, is refused by name, and takes part again once it is replaced", async () => {
  const folder = temporaryDirectory()
  const asked = named("wipe", "restore", "swap")
  const run = await runWith(asked, folder, 18)
  const { felt, violations } = reportOf(run, validated, asked, 18)
  expect(violations).toEqual([])
  for (const { name } of asked) {
    const why = name === "swap" ? /^refused: the data of s\d.*, not of (s\d).*; \1\.\d votes instead$/ : /^refused: s\d(?:\.\d)? has recorded a different disk of (s\d)\S*: .*; \1\.\d votes instead$/
    expect(run.struck.find((one) => one.name === name)?.evidence).toMatch(why)
    expect(felt[name]).toBeGreaterThan(0)
  }
  // The old disk's steps and the new one's, as those of two servers.
  const trace = Result.getOrThrow(run.traces[0]!)
  expect(firstWrong(trace)).toBeUndefined()
  expect(trace.steps.some(({ node }) => node.includes("."))).toBe(true)
})

test("a cluster whose disks are taken away is found out", async () => {
  const folder = temporaryDirectory()
  const [killAll] = named("kill-all") as [Fault]
  /** Of a key that no client writes: a write of theirs that gave up might explain, on one of their keys, what is missing. */
  const write = Effect.fnUntraced(function*({ clients, now }: Scene) {
    const addresses = Object.entries(serversIn(folder)).map(([id, { clients }]) => [id, addressOf(clients)!] as const)
    const call = Math.round(now())
    yield* Effect.flatMap(makeClerk(), ({ put }) => put("kept", "x")).pipe(
      Effect.orDie,
      Effect.provide(layerRemote({ servers: new Map(addresses) }), { local: true })
    )
    clients.history.push({ client: -1, op: "put", key: "kept", value: "x", call, return: Math.round(now()), output: null })
  })
  const amnesia: Fault = {
    ...killAll,
    strike: Effect.fnUntraced(function*(scene) {
      yield* write(scene)
      const strike = yield* killAll.strike(scene)
      for (const id of scene.servers.keys()) {
        fs.rmSync(path.join(folder, id), { recursive: true })
        prepared(path.join(folder, id))
      }
      return strike
    })
  }
  const run = await runWith([amnesia], folder, 5)
  expect(run.struck[0]).toMatchObject({ bit: false })
  expect(reportOf(run, validated, [amnesia], 5).violations).toContain("key kept is not linearizable")
})

test("Ctrl-C ends all of its processes, and says so", async () => {
  const folder = temporaryDirectory()
  const child = spawn(process.execPath, [main(), "nemesis", "--seconds", "60", "--data", folder], { stdio: ["ignore", "pipe", "pipe"] })
  let told = ""
  child.stderr.setEncoding("utf8").on("data", (text: string) => told += text)
  const logs = ["s1", "s2", "s3"].map((id) => path.join(folder, `${id}.log`))
  await until("the servers' logs", () => logs.every((file) => fs.existsSync(file) && fs.statSync(file).size > 0))
  const servers = serversIn(folder)
  const isServed = (address: string) =>
    new Promise<boolean>((resolve) => {
      const socket = connect(Number(address.split(":")[1]), "127.0.0.1", () => resolve(true)).on("error", () => resolve(false))
      onTestFinished(() => void socket.destroy())
    })
  await until("s1 to take clients", () => isServed(servers["s1"]!.clients))
  child.kill("SIGINT")
  const [code] = await once(child, "exit")
  expect([code, told]).toEqual([130, "interrupted: the result is partial\n"])
  for (const { clients } of Object.values(servers)) expect(await isServed(clients)).toBe(false)
})
