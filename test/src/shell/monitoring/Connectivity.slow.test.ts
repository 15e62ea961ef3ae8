// Goal: a server that is cut off logs that, a healthy server logs nothing, and `admin status` shows the problem.
// Method: chosen samples of a server's contacts; then real processes, one of which has an address where nothing
// listens.
import * as Effect from "effect/Effect"
import { afterEach, describe, expect, test } from "vitest"
import { connectivityProblem } from "../../../../src/shell/monitoring/Connectivity.ts"
import type { Contact } from "../../../../src/shell/monitoring/Connectivity.ts"
import { awaitHostResolution } from "../../../../src/shell/startup/HostResolution.ts"
import { freePorts } from "../../../../check/tools/support/freePorts.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import type { Ports } from "../../../support/ServedCluster.ts"

describe("the diagnosis from a few seconds of samples", () => {
  const seconds = (
    ...moments: ReadonlyArray<readonly [leader: string | null, received: number, ...reaches: ReadonlyArray<string>]>
  ) =>
    connectivityProblem(
      moments.map(([leader, received, ...reaches]): Contact => ({ leader, received, reaches })),
      "there:1"
    )

  test.each<[string, string | undefined, string | undefined]>([
    ["a leader that gets replies has no problem", seconds(["s1", 1, "s2", "s3"], ["s1", 2, "s2", "s3"]), undefined],
    ["a follower that reaches one of two peers has no problem", seconds(["s2", 1, "s2"], ["s2", 2, "s2"]), undefined],
    ["the only server of a cluster has no problem", seconds(["s1", 0], ["s1", 0]), undefined],
    ["a finished election is no problem", seconds([null, 1, "s2"], [null, 2, "s2"], ["s2", 3, "s2"]), undefined],
    [
      "a server whose peers are all down reports that it has no leader",
      seconds([null, 1], [null, 1]),
      "this server has no leader, and cannot serve clients"
    ],
    [
      "a server without a majority reports that it has no leader",
      seconds([null, 1, "s2"], [null, 2, "s2"]),
      "this server has no leader, and cannot serve clients"
    ],
    [
      "a server that receives nothing reports that no peer reaches it",
      seconds([null, 1, "s2", "s3"], [null, 1, "s2"]),
      "no peer reaches this server at there:1, although the server reaches s2. Check the address and the firewall"
    ]
  ])("%s", (_, trouble, expected) => expect(trouble).toBe(expected))
})

test("a server waits until its host names resolve", async () => {
  const asked: Array<string> = []
  await Effect.runPromise(awaitHostResolution(["here", "here", "late"], async (host) => {
    asked.push(host)
    if (host === "late" && asked.length < 4) throw new Error("ENOTFOUND")
  }))
  expect(asked).toEqual(["here", "late", "late", "late"])
})

describe("real servers", () => {
  let cluster: ServedCluster | undefined
  afterEach(() => cluster?.remove())

  const start = async (change: (servers: Record<string, Ports & { listen?: Partial<Ports> }>) => void) => {
    const made = cluster = await ServedCluster.make()
    // At their very first start all must reach each other.
    made.start()
    await made.leader()
    await made.killAll()
    const servers = structuredClone(made.ports) as Record<string, Ports>
    change(servers)
    for (const id of made.ids) made.configure(id, { servers })
    made.start()
    return { made, servers }
  }

  /** What `admin status` says in the end, and who led meanwhile. On a busy machine servers answer late, or change their leader: then again. */
  const admin = async (
    cluster: ServedCluster,
    among = cluster.ids
  ): Promise<{ readonly leader: string; readonly line: string }> => {
    const leader = await cluster.leader(among)
    const line = (await cluster.admin("status")).stdout.trimEnd().split("\n").at(-1)!
    return line.includes("3 of 3 servers respond") && await cluster.leader(among) === leader
      ? { leader, line }
      : admin(cluster, among)
  }

  test("a server that no peer reaches logs that, and `admin status` reports it", async () => {
    const [wrong] = await freePorts(1)
    const { made, servers } = await start((servers) => {
      const { peers, ...others } = servers.s3!
      servers.s3 = { ...others, peers: `127.0.0.1:${wrong}`, listen: { peers } }
    })
    const trouble = `no peer reaches this server at ${servers.s3!.peers}, although the server reaches s1, s2`
    await until("s3 to say so", () => made.logOf("s3").includes(trouble))
    expect(made.logOf("s1") + made.logOf("s2")).not.toContain("no peer reaches")
    const { leader, line } = await admin(made, ["s1", "s2"])
    expect(line).toMatch(
      new RegExp(`^${leader} leads term \\d+; 3 of 3 servers respond, but s3 follows no leader: see the server's log$`)
    )
  })

  test("a server whose listen address differs from its advertised address is healthy", async () => {
    const { made } = await start((servers) => {
      for (const [id, { clients, http, peers }] of Object.entries(servers)) {
        const named = (address: string) => address.replace("127.0.0.1", "localhost")
        servers[id] = { peers: named(peers), clients: named(clients), http, listen: { peers, clients } }
      }
    })
    const { leader, line } = await admin(made)
    expect(line).toMatch(new RegExp(`^${leader} leads term \\d+; 3 of 3 servers respond$`))
  })
})
