/**
 * Benchmark of the cost of membership changes to clients: `just bench-cluster --members`.
 *
 * 64 clients write and read continuously during a rolling restart, a change from three servers to five, and the removal
 * of two original servers. The sequence runs several times, and the median counts. The history must be linearizable.
 *
 * All servers share this machine, and a write costs more with five servers than with three. So each change is reported
 * beside the steady state before and after it, and again with clients that pause between operations and leave spare CPU
 * time. Restarting the servers of a second, idle cluster shows how much of the cost is only process startup on the same
 * cores. The simulation shows the cost that remains with a machine for each server.
 */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { execFile } from "node:child_process"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { promisify } from "node:util"
import type { Status } from "../../src/shell/replica/Replica.ts"
import { table } from "../../check/tools/pages/text.ts"
import { grouped } from "../../check/tools/support/figures.ts"
import { freePorts } from "../../check/tools/support/freePorts.ts"
import { processes, ServerProcess } from "../../check/runs/nemesis/Processes.ts"
import { growth } from "../../check/runs/simulation/replicas/MembershipCost.ts"
import { until } from "../../check/tools/support/until.ts"
import { initialize } from "../../src/shell/identity/initializedMark.ts"
import { progress, thisMachine } from "./commandLine.ts"
import { lockstepProgram } from "./kinds.ts"
import { removeWithUs } from "./leftovers.ts"
import { RecordedClients } from "./RecordedClients.ts"

interface Result {
  readonly row: string
  readonly found: string
  readonly goal: string
  /** Absent: it explains others. */
  readonly met?: boolean
}

const clientsCount = 64
/** Of the operations a second before, at the least. */
const leastRate = 0.8
/** Milliseconds between two looks at the servers, who need time to answer: whoever looks without a pause is most of their load. */
const betweenLooks = 100
const execute = promisify(execFile)

const first = ["s1", "s2", "s3"]
const all = [...first, "s4", "s5"]
/** How often each change is made. */
const rounds = 3

interface Measured extends Result {
  /** Of the operations a second before. */
  readonly ratio: number
}

/** On these ports. The first three servers run; the others wait to be added, as do those that were removed. */
const clusterAt = Effect.fnUntraced(function*(ports: ReadonlyArray<number>) {
  const folder = yield* Effect.acquireRelease(
    Effect.sync(() => mkdtempSync(join(tmpdir(), "bench-members-"))),
    (folder) => Effect.sync(() => rmSync(folder, { recursive: true, force: true }))
  )
  removeWithUs(folder)
  const places = new Map(all.map((id, n) => {
    const [peers, clients, http] = ports.slice(3 * n).map((port) => `127.0.0.1:${port}`)
    return [id, { peers: peers!, clients: clients!, http: http! }]
  }))
  const file = join(folder, "cluster.json")
  writeFileSync(
    file,
    JSON.stringify({
      cluster: "bench",
      servers: Object.fromEntries(first.map((id) => [id, places.get(id)])),
      storage: "file"
    })
  )
  /** Where a server is that isn't in the file. */
  const flagsOf = (id: string) => Object.entries(places.get(id)!).flatMap(([port, at]) => [`--${port}`, at])
  const processOf = (id: string, ...joins: ReadonlyArray<string>) => {
    initialize(join(folder, id))
    const command = [
      process.execPath,
      lockstepProgram,
      "serve",
      "--cluster",
      file,
      "--id",
      id,
      "--data",
      join(folder, id),
      ...joins
    ]
    return new ServerProcess(id, command, join(folder, `${id}.log`))
  }
  const servers = first.map((id) => processOf(id))
  const joining = new Map(all.map((id) => [id, processOf(id, "--join", ...flagsOf(id))]))
  yield* processes([...servers, ...joining.values()])
  const status = async (id: string): Promise<Status | undefined> => {
    try {
      return await (await fetch(`http://${places.get(id)!.http}/status`)).json() as Status
    } catch {
      return undefined
    }
  }
  /** Waits until these know one leader, and have all that it had committed when it was asked; `started`: who was started last. */
  const areWell = (ids: ReadonlyArray<string>, started: string) =>
    Effect.promise(async () => {
      let goal = 0
      await until("all are well", async () => {
        // Each answer costs a server as much as some writes: the others needn't say anything before.
        if (!(await status(started))?.leader) return false
        const found = await Promise.all(ids.map(status))
        goal ||= Math.max(...found.map((one) => one?.commitIndex ?? 0))
        return found.every((one) => one?.leader && one.leader === found[0]!.leader && one.lastApplied >= goal)
      }, betweenLooks)
    })
  const admin = (...args: ReadonlyArray<string>) =>
    Effect.promise(() =>
      execute(process.execPath, [lockstepProgram, "admin", ...args, "--cluster", file], { timeout: 300_000 })
    )
  for (const server of servers) server.start()
  yield* areWell(first, first[0]!)
  /** One after the other; the next one once all are well. */
  const restart = Effect.forEach(servers, (server) =>
    Effect.gen(function*() {
      yield* Effect.promise(() => server.end())
      server.start()
      yield* areWell(first, server.id)
    }))
  const add = (id: string) => {
    joining.get(id)!.start()
    return admin("add", id, ...flagsOf(id))
  }
  return {
    clients: first.map((id) => places.get(id)!.clients),
    restart,
    add,
    remove: (...ids: ReadonlyArray<string>) => admin("remove", ...ids)
  }
})

const percent = (part: number): string => `${(100 * part).toFixed(0)} %`

/** Milliseconds between two operations of a client that isn't always at it, on average. */
const rest = 15

const measured = (seconds: number, rest: number) =>
  Effect.gen(function*() {
    // At once: nobody listens on some of them yet.
    const ports = yield* Effect.promise(() => freePorts(6 * all.length))
    const { add, clients: at, remove, restart } = yield* clusterAt(ports)
    const idle = yield* clusterAt(ports.slice(3 * all.length))
    const { clients, fibers } = yield* RecordedClients.start(at, clientsCount, rest)
    // V8 compiles what runs often while it runs.
    progress("warms up")
    yield* Effect.sleep(10_000)

    /** Of the steady cluster, for as many seconds as were asked for. */
    const steady = Effect.gen(function*() {
      const from = performance.now()
      yield* Effect.sleep(1000 * seconds)
      return clients.during(from, performance.now())
    })

    /** Of some work, and of the steady cluster before it and after it. */
    const meanwhile = Effect.fnUntraced(function*(row: string, work: Effect.Effect<unknown>) {
      progress(row)
      const usual = yield* steady
      const from = performance.now()
      yield* work
      const to = performance.now()
      const after = yield* steady
      const then = clients.during(from, to)
      const ratio = then.rate / usual.rate
      const rates = `${grouped(then.rate)} operations/s for ${((to - from) / 1000).toFixed(1)} s, ${
        percent(ratio)
      } of ${grouped(usual.rate)} before, ${percent(then.rate / after.rate)} of ${grouped(after.rate)} after`
      return {
        row,
        found: `${rates}; the longest took ${then.longest.toFixed(0)} ms, ${usual.longest.toFixed(0)} ms before`,
        goal: `>= ${percent(leastRate)}`,
        met: ratio >= leastRate,
        ratio
      }
    })

    /** The one in the middle: a change is over soon, and what else the machine does counts for much. */
    const median = (all: ReadonlyArray<Measured>) => [...all].sort((a, b) => a.ratio - b.ratio)[all.length >> 1]!
    const often = (row: string, work: Effect.Effect<unknown>) =>
      Effect.map(Effect.all(Array.from({ length: rounds }, () => meanwhile(row, work))), median)

    const restarts = yield* often("each of three servers is restarted", restart)
    const { goal: _, met: __, ...beside } = yield* often("the same of an idle cluster beside this one", idle.restart)
    const changes: Array<readonly [Measured, Measured]> = []
    for (let round = 0; round < rounds; round++) {
      const [come, go] = round % 2 === 0 ? [["s4", "s5"], ["s1", "s2"]] as const : [["s1", "s2"], ["s4", "s5"]] as const
      const grown = yield* meanwhile("3 servers become 5", Effect.forEach(come, add))
      changes.push([grown, yield* meanwhile("5 become 3, of whom 2 are new", remove(...go))])
    }
    const rows: ReadonlyArray<Result> = [
      restarts,
      { ...beside, goal: "" },
      median(changes.map(([grown]) => grown)),
      median(changes.map(([, shrunk]) => shrunk))
    ]
    clients.end()
    yield* Effect.forEach(fibers, Fiber.join)
    progress("is it linearizable?")
    const { operations, verdict } = clients.judge()
    const judged = {
      row: "what the clients saw",
      found: `${grouped(operations)} operations: ${verdict}`,
      goal: "linearizable",
      met: verdict === "ok"
    }
    return [...rows, judged].map((one) => rest === 0 ? one : { ...one, row: `${one.row}; clients rest ${rest} ms` })
  }).pipe(Effect.scoped)

const simulated = (): ReadonlyArray<Result> => {
  progress("on virtual time")
  const { grown, shrunk } = growth(clientsCount)
  return ([["3 servers become 5", grown], ["5 become 3, of whom 2 are new", shrunk]] as const).map(
    ([row, { longestMs, ratio, takesMs, usualLongestMs }]) => ({
      row: `${row}; simulated, a machine each`,
      found: `for ${(takesMs / 1000).toFixed(1)} s, ${percent(ratio)} of the first three; the longest took ${
        longestMs.toFixed(0)
      } ms, ${usualLongestMs.toFixed(0)} ms before`,
      goal: `>= ${percent(leastRate)}`,
      met: ratio >= leastRate
    })
  )
}

/** Whether all goals are met. */
export const benchMembers = async (
  { json, seconds }: { readonly json: boolean; readonly seconds: number }
): Promise<boolean> => {
  const rows = [
    ...await Effect.runPromise(measured(seconds, 0)),
    ...await Effect.runPromise(measured(seconds, rest)),
    ...simulated()
  ]
  progress("")
  const machine = thisMachine()
  console.log(
    json
      ? JSON.stringify({ machine, seconds, rows })
      : `${
        table(
          [`${clientsCount} clients`, "", "goal", ""],
          rows.map((one) => [one.row, one.found, one.goal, one.met === undefined ? "" : one.met ? "met" : "NOT MET"])
        )
      }\n\n${machine}`
  )
  return rows.every(({ met }) => met !== false)
}
