// Goal: the metrics report what happened, the reference and the alerts name exactly the metrics that exist, and the
// examples work. Method: scrapes of real servers and of fixed statuses, and promtool where it is installed.
import * as Effect from "effect/Effect"
import { readFileSync } from "node:fs"
import { connect } from "node:net"
import { text } from "node:stream/consumers"
import { setTimeout as sleep } from "node:timers/promises"
import { fileURLToPath } from "node:url"
import { afterAll, beforeAll, describe, expect, test } from "vitest"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import * as Table from "../../../../src/kv/Table.ts"
import { InitShard } from "../../../../src/shards/Group.ts"
import { groupMachine } from "../../../../src/shards/Machine.ts"
import { Histogram } from "../../../../src/shell/Histogram.ts"
import { Exposition } from "../../../../src/shell/monitoring/PrometheusFormat.ts"
import { metricsOf } from "../../../../src/shell/monitoring/Metrics.ts"
import { blank } from "../../../../src/shell/admin/AwaitingAdmission.ts"
import { ProcessHealth } from "../../../../src/shell/monitoring/ProcessHealth.ts"
import type { ProcessFigures } from "../../../../src/shell/monitoring/ProcessHealth.ts"
import type { Status } from "../../../../src/shell/replica/Replica.ts"
import { ReplicaMetrics } from "../../../../src/shell/replica/ReplicaMetrics.ts"
import { RequestMetrics } from "../../../../src/shell/resp/RequestMetrics.ts"
import { error } from "../../../../src/wire/Resp.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { figures } from "../wholeServer/processFigures.ts"

const root = fileURLToPath(new URL("../../../../", import.meta.url))
const read = (file: string): string => readFileSync(`${root}${file}`, "utf8")
const all = (source: string, pattern: RegExp): Array<string> =>
  [...new Set(Array.from(source.matchAll(pattern), (match) => match.slice(1).join(" ")))].sort()
const [reference, rules] = [read("docs/run/monitor.md"), read("examples/monitoring/alerts.yml")]

const promtool = (args: string, input = ""): { status: number | null; output: string } => {
  const { status, stderr, stdout } = spawnSync("promtool", args.split(" "), { cwd: root, encoding: "utf8", input })
  return { status, output: `${stdout}${stderr}` }
}
const noPromtool = promtool("--version").status !== 0
const unlessMissing = noPromtool ? " (not run: no promtool on the PATH)" : ""

/** NaN: the scrape has no such series. */
const valueOf = (scrape: string, series: string): number =>
  Number(scrape.split("\n").find((line) => line.startsWith(`lockstep_${series} `))?.split(" ")[1])

const scraper = (status: () => Status, process: ProcessFigures = figures) =>
  Effect.provideService(
    metricsOf<never>(() => [{ status: Effect.sync(status), gauges: {} }]),
    ProcessHealth,
    Effect.succeed(process)
  )

const scrapeOf = (status: Partial<Status>, process?: ProcessFigures): string =>
  Effect.runSync(Effect.scoped(Effect.flatten(scraper(() => ({ ...blank, id: "s1", ...status }), process))))

const withCertificates = (): string =>
  scrapeOf(
    {},
    {
      ...figures,
      validities: [{ certificate: "server", from: 0, to: 5000 }, { certificate: "authority", from: 0, to: 9000 }]
    }
  )

test("a scrape shows a stalled disk, a follower that does not catch up, memory and the expiry of certificates", () => {
  const configuration = { voters: [["s1", "s2", "s3"]], learners: [] }
  const measurements = new ReplicaMetrics(undefined).read({ estimatedBytes: 7, limitBytes: 8 })
  const leader = scrapeOf({ role: "leader", configuration, lagging: ["s3"], stalledMs: 1500, measurements })
  const series = ["disk_stalled_seconds", "catching_up", "memory_estimate_bytes", "memory_limit_bytes"]
  expect(series.map((name) => valueOf(leader, name))).toEqual([1.5, 0, 7, 8])
  expect(all(leader, /lagging{follower="(\w+)"} (\d+)/g)).toEqual(["s2 0", "s3 1"])
  expect(series.map((name) => valueOf(scrapeOf({ catchingUp: true }), name))).toEqual([0, 1, NaN, NaN])
  expect(all(withCertificates(), /expiry_timestamp_seconds{certificate="(\w+)"} (\d+)/g)).toEqual([
    "authority 9",
    "server 5"
  ])
})

test("a scrape counts the comparisons of states, and shows a refusal of writes", () => {
  const valuesOf = (scrape: string) =>
    ["state_comparisons_total", "writes_refused"].map((name) => valueOf(scrape, name))
  expect(valuesOf(scrapeOf({ comparisons: 3, writesRefused: "DIVERGED" }))).toEqual([3, 1])
  expect(valuesOf(scrapeOf({}))).toEqual([0, 0])
})

test("a histogram's buckets are cumulative and include their upper bound", () => {
  const [histogram, out] = [new Histogram(), new Exposition()]
  for (const seconds of [0.25, 0.5, 0.75, 60]) histogram.observe(seconds)
  out.histogram("h", "help", histogram.read())
  const buckets = ["0.1", "0.25", "0.5", "1", "10", "+Inf"].map((le) => valueOf(out.text, `h_bucket{le="${le}"}`))
  expect(buckets).toEqual([0, 1, 2, 3, 3, 4])
  expect([valueOf(out.text, "h_sum"), valueOf(out.text, "h_count")]).toEqual([61.5, 4])
})

test("errors count by their first word, and the reference explains each kind", () => {
  const metrics = new RequestMetrics()
  for (const reply of ["NOTLEADER", "NOTLEADER s1 host:1", "NEW kind"]) metrics.count(error(reply))
  expect([...metrics.errors].filter(([, count]) => count > 0)).toEqual([["NOTLEADER", 2], ["other", 1]])
  const prefixes = read("docs/reference/errors.md")
  const unlisted = [...metrics.errors.keys()].filter((kind) => !new RegExp(`\`${kind}\\b`).test(prefixes))
  expect(unlisted).toEqual(["other"])
})

test("each term with a leader is one leader change", () => {
  const metrics = new ReplicaMetrics(undefined)
  const seen = [[null, 1], ["s1", 1], [null, 1], ["s1", 1], [null, 2], ["s1", 3], ["s2", 4]] as const
  for (const [leader, term] of seen) metrics.observeLeader(leader, term)
  expect(metrics.read().leaderChanges).toBe(3)
})

test("a leader reports the lag of each other member, and stops when it is deposed", () =>
  Effect.runPromise(Effect.scoped(Effect.gen(function*() {
    const configuration = { ...blank.configuration, voters: [["s1", "s2"], ["s2", "s3"]], learners: ["s4"] }
    const matchIndex = { s2: 10, s3: 7, s9: 1 }
    let status: Status = { ...blank, id: "s1", role: "leader", lastIndex: 10, configuration, matchIndex }
    const scrape = yield* scraper(() => status)
    expect(all(yield* scrape, /lag_entries{follower="(\w+)"} (\d+)/g)).toEqual(["s2 0", "s3 3", "s4 10"])
    status = { ...status, role: "follower" }
    expect(yield* scrape).not.toContain("follower_lag")
  }))))

test("awaited, arriving and leaving shards each count as one migration", () => {
  const { gauges: { migrations }, init } = groupMachine(1, 4)
  const part = { copy: 1, pieces: 1, content: InitShard }
  expect(migrations.read(init)).toBe(0)
  expect(migrations.read({
    ...init,
    config: { ...init.config, holder: [1, 1, 2, 2] },
    arriving: Table.set(Table.set(init.arriving, 2, part), 3, part),
    leaving: [{ shard: 4, num: 1, dest: 2, content: InitShard }]
  })).toBe(4)
})

test(`the alert rules pass promtool's check and their unit tests${unlessMissing}`, { skip: noPromtool }, () => {
  expect(promtool("check rules --lint-fatal examples/monitoring/alerts.yml")).toMatchObject({ status: 0 })
  expect(promtool("test rules examples/monitoring/alerts.test.yml")).toMatchObject({ status: 0 })
})

test("each alert has a unit test and a row in the manual", () => {
  const alerts = all(rules, /alert: (\w+)/g)
  expect(alerts).toContain("LockstepNoLeader")
  expect(all(read("examples/monitoring/alerts.test.yml"), /alertname: (\w+)/g)).toEqual(alerts)
  expect(all(reference, /^\| `(Lockstep\w+)`/gm)).toEqual(alerts)
})

describe("real servers", () => {
  const clusters: Array<ServedCluster> = []
  const scrapes = { unsharded: "", sharded: "" }
  const maxStateBytes = 4000

  /** The replies to inline commands. */
  const send = (address: string, ...commands: ReadonlyArray<string>): Promise<string> =>
    text(connect(Number(address.split(":")[1]), "127.0.0.1").end(commands.map((line) => `${line}\r\n`).join("")))

  /** Starts a cluster, exceeds its quota, and scrapes the leader. `labels`: those of the group with the keys. */
  const exercise = async (more: object, labels: string): Promise<string> => {
    const cluster = await ServedCluster.make({ maxStateBytes, commandTimeout: 600_000, ...more })
    clusters.push(cluster)
    cluster.start()
    const scrape = (id: string): Promise<string> =>
      fetch(`http://${cluster.ports[id]!.http}/metrics`).then((response) => response.text(), () => "")
    const reaches = async (series: string): Promise<boolean> => valueOf(await scrape("s1"), `${series}${labels}`) > 0
    while (!await reaches("has_leader")) await sleep(100)
    while (labels !== "" && !await reaches("config")) await cluster.admin("join", "1")
    while (!await reaches("state_comparisons_total")) await sleep(100)
    for (;; await sleep(100)) {
      for (const id of cluster.ids) {
        if (valueOf(await scrape(id), `is_leader${labels}`) !== 1) continue
        const replies = await send(cluster.ports[id]!.clients, `SET a ${"x".repeat(maxStateBytes)}`, "SET b 1", "GET")
        const found = await scrape(id)
        if (!replies.includes("-OOM") || valueOf(found, `is_leader${labels}`) !== 1) continue
        // The last follower keeps its term, and must still notice that it is alone.
        const survivor = cluster.ids.findIndex((other) => other !== id)
        await Promise.all(cluster.processes.filter((_, n) => n !== survivor).map((server) => server.kill()))
        while (valueOf(await scrape(cluster.ids[survivor]!), `has_leader${labels}`) !== 0) await sleep(100)
        await cluster.killAll()
        return found
      }
    }
  }

  beforeAll(async () => {
    scrapes.unsharded = await exercise({}, "")
    scrapes.sharded = await exercise({ groups: { 1: ["s1", "s2", "s3"] }, shards: 2 }, '{group="1"}')
  })
  afterAll(() => Promise.all(clusters.map((cluster) => cluster.remove())))

  test.each([["unsharded", ""], ["sharded", '{group="1"}']] as const)("%s: a scrape shows the load", (kind, labels) => {
    const value = (series: string): number => valueOf(scrapes[kind], series)
    expect(value("request_duration_seconds_count")).toBeGreaterThanOrEqual(2)
    expect(value("request_duration_seconds_sum")).toBeGreaterThan(0)
    expect(value("requests_total")).toBeGreaterThan(value("request_duration_seconds_count"))
    expect(value('request_errors_total{kind="OOM"}')).toBeGreaterThan(0)
    expect(value('request_errors_total{kind="ERR"}')).toBeGreaterThan(0)
    expect(value('request_errors_total{kind="other"}')).toBe(0)
    expect(value(`fsync_duration_seconds_sum${labels}`)).toBeGreaterThan(0)
    expect(value(`fsync_duration_seconds_count${labels}`)).toBe(value(`saves_total${labels}`))
    expect(value(`leader_changes_total${labels}`)).toBeGreaterThan(0)
    expect(value(`quota_bytes${labels}`)).toBe(maxStateBytes)
    expect(value(`bytes${labels}`)).toBeGreaterThan(maxStateBytes)
    expect(all(scrapes[kind], /lag_entries\{(?:group="1",)?follower="(\w+)"/g)).toHaveLength(2)
  })

  test(`scrapes pass promtool check metrics${unlessMissing}`, { skip: noPromtool }, () => {
    for (const scrape of [...Object.values(scrapes), withCertificates()]) {
      expect(promtool("check metrics", scrape)).toEqual({ status: 0, output: "" })
    }
  })

  test("the reference lists exactly the exposed metrics, and the alerts and the text name no others", () => {
    const both = scrapes.unsharded + scrapes.sharded + withCertificates()
    const listed = [...reference.matchAll(/^\| (\w+) \| (`lockstep_.*)/gm)]
      .flatMap(([, type, names]) => all(names!, /`(\w+)`/g).map((name) => `${name} ${type}`))
    expect(listed.sort()).toEqual(all(both, /^# TYPE (\w+) (\w+)$/gm))
    const exposed = all(both, /\b(lockstep_\w+)/g)
    expect(all(rules + reference, /\b(lockstep_\w+)/g).filter((name) => !exposed.includes(name))).toEqual([])
  })
})
