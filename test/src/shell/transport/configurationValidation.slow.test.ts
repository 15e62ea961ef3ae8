// Goal: every member is reached, and no other server. Method: transports on loopback that are given configurations.
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { setTimeout as sleep } from "node:timers/promises"
import { afterEach, describe, expect, test } from "vitest"
import { Standing } from "../../../../src/shell/identity/IdentityService.ts"
import type { Introduction, Participants } from "../../../../src/shell/identity/IdentityService.ts"
import { votersLifetimeMs } from "../../../../src/shell/transport/Peers.ts"
import { freePorts } from "../../../../check/tools/support/freePorts.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { optionsFor, type Running, start as startOne, vote } from "./transports.ts"
import { layerTrusting } from "./layerTrusting.ts"

const running = new Set<Running>()
const start = async (...how: Parameters<typeof startOne>) => {
  const one = await startOne(...how)
  running.add(one)
  return one
}
afterEach(async () => {
  for (const one of running) await one.close()
  running.clear()
})

/** As `s1`, `s2`, …: all but the last `joining` are whom the cluster began with, and know only each other. */
const cluster = async (count: number, joining: number) => {
  const all = optionsFor(await freePorts(count))
  const first = all.slice(0, count - joining).map(({ id }) => id)
  return all.map((options) => ({
    ...options,
    founders: first.includes(options.id) ? first : [],
    peers: first.includes(options.id) ? new Map([...options.peers].filter(([j]) => first.includes(j))) : new Map()
  }))
}

/** Both ways, again and again, since what is sent before there is a connection may be lost. */
const talk = (a: Running, b: Running) =>
  until(`${a.id} and ${b.id} talk`, () => {
    a.send(vote(a.id, b.id, 1))
    b.send(vote(b.id, a.id, 1))
    return [[a, b], [b, a]].every(([from, to]) => to!.received.some(({ message }) => message.source === from!.id))
  })

describe("a new server", () => {
  test("is dialled at the address in the log, and can reply although it knows no peer", async () => {
    const [o1, o2, o3] = await cluster(3, 1)
    const [s1, s2, s3] = [await start(o1!), await start(o2!), await start(o3!)]
    await s1.goBy(5, [["s1", "s2", "s3"]], { committed: false, ports: { s3: s3.port } })
    await talk(s1, s3)
    // Who hasn't heard of it yet lets it in as soon as it has.
    expect(s2.counts("s3")).toBeUndefined()
    await s2.goBy(5, [["s1", "s2", "s3"]], { ports: { s3: s3.port } })
    await talk(s2, s3)
  })

  /** The new server s2 beside s1. The result has each membership that s2 learns, and the disk that it reports. */
  const joining = async () => {
    const [o1, o2] = await cluster(2, 1)
    const told: Array<Participants> = []
    const own = { disk: "a1b2", starts: 1, blank: true }
    const goBy = (participants: Participants) => Effect.sync(() => void told.push(participants))
    const standing = Layer.effect(Standing, Standing.useSync((trusting) => Standing.of({ ...trusting, own, goBy })))
      .pipe(Layer.provide(layerTrusting))
    const [s1, s2] = [await start(o1!), await start(o2!, { standing })]
    await s1.goBy(5, [["s1"], ["s1", "s2"]], { ports: { s2: s2.port } })
    await until("s2 learns the voters", () => told.length > 0)
    return { s1, s2, told, own }
  }

  test("learns the voters from the handshake, which the admission of its disk needs", async () => {
    const { told } = await joining()
    expect(told[0]).toEqual({ voters: [["s1"], ["s1", "s2"]], changed: true })
  })

  test("learns of later voters while its disk waits for admission", async () => {
    const { s1, s2, told } = await joining()
    await s1.goBy(6, [["s1", "s2"]], { ports: { s2: s2.port } })
    await until("s2 learns the later voters", () => told.at(-1)!.voters.length === 1)
    expect(told.at(-1)).toEqual({ voters: [["s1", "s2"]], changed: true })
  })

  test("keeps its connections once its disk is admitted", async () => {
    const { own, s1, s2 } = await joining()
    own.blank = false
    await talk(s1, s2)
    const { connections } = s1.counts("s2").out
    await sleep(votersLifetimeMs + 500)
    expect(s1.counts("s2").out).toMatchObject({ connected: true, connections })
  })
})

describe("a removed server", () => {
  test("is disconnected when its removal commits, and learns why", async () => {
    const [s1, s2, s3] = await Promise.all((await cluster(3, 0)).map((options) => start(options)))
    await talk(s1!, s3!)
    await talk(s2!, s3!)
    await s1!.goBy(5, [["s1", "s2"]], { committed: false })
    expect(s1!.counts("s3").out.connected).toBe(true)
    for (const one of [s1!, s2!]) await one.goBy(5, [["s1", "s2"]])
    await until("it is let go", () => s1!.counts("s3") === undefined)
    await until("it knows", () => s3!.removed())
    await until(
      "why",
      () => s3!.log.some((line) => line.includes("refused: s3 was removed from this cluster at or before index 5"))
    )
    await talk(s1!, s2!)
  })
})

describe("disk identity:", () => {
  /** Refuses whoever has another disk than `known`. */
  const knowing = (known: string, own = known) => {
    const other = ({ disk, id }: Introduction) => Effect.succeed(disk === known ? undefined : `another disk of ${id}`)
    return Layer.effect(
      Standing,
      Standing.useSync((trusting) =>
        Standing.of({
          ...trusting,
          own: { disk: own, starts: 1, blank: false },
          meet: other,
          welcomed: other
        })
      )
    ).pipe(Layer.provide(layerTrusting))
  }

  test("a server with another disk is refused in both directions, with the reason", async () => {
    const [o1, o2] = await cluster(2, 0)
    const [s1, s2] = [await start(o1!, { standing: knowing("a") }), await start(o2!, { standing: knowing("a", "b") })]
    await until(
      "both lines",
      () =>
        s1.log.some((line) => line.includes(`s1 refused a connection from "s2" (127.0.0.1): another disk of s2`))
        && s1.log.some((line) => /s1 has no connection to s2 .*: another disk of s2/.test(line))
    )
    await until(
      "its own line",
      () => s2.log.some((line) => /s2 has no connection to s1 .*: refused: another disk of s2/.test(line))
    )
    s1.send(vote("s1", "s2", 1))
    s2.send(vote("s2", "s1", 1))
    expect([s1, s2].map(({ counts, id }) => counts(id === "s1" ? "s2" : "s1").out.connections)).toEqual([0, 0])
  })

  test("a waiting server adopts the id with which it is dialled, but only a later one than its own", async () => {
    const [o1, o2] = await cluster(2, 0)
    const adopted: Array<string> = []
    const waiting = Layer.effect(
      Standing,
      Standing.useSync((trusting) =>
        Standing.of({
          ...trusting,
          adopt: (id) => Effect.sync(() => adopted.push(id) > 0)
        })
      )
    ).pipe(Layer.provide(layerTrusting))
    const [s1, s2] = [await start(o1!), await start({ ...o2!, id: "s2.2" }, { standing: waiting })]
    await until(
      "s2 isn't there",
      () => s2.log.some((line) => line.includes(`the connection is meant for "s2", but reached s2.2`))
    )
    await s1.goBy(5, [["s1", "s2", "s2.3"]])
    await until("it has the id", () => adopted.length > 0)
    expect(new Set(adopted)).toEqual(new Set(["s2.3"]))
  })
})
