import * as Effect from "effect/Effect"
import { describe, expect, test } from "vitest"
import type { Configuration } from "../../../../src/raft/Server.ts"
import { isLater, Peers } from "../../../../src/shell/transport/Peers.ts"
import type { Point } from "../../../../src/shell/transport/Peers.ts"
import { placeText } from "../../../../src/wire/ServerAddresses.ts"

const host = "127.0.0.1"
const at = (port: number) => ({ host, port })
const placed = (port: number) => placeText({ peers: at(port), clients: at(port) })
const peersOf = (id: string) =>
  new Peers(id, ["s1", "s2", "s3"], new Map([["s1", at(1)], ["s2", at(2)], ["s3", at(3)]]))
const of = (voters: Configuration["voters"], places: Configuration["places"] = {}): Configuration => ({
  voters,
  learners: [],
  places
})
const point = (term: number, index: number): Point => ({ term, index })
const beginning = point(0, 0)
const dialled = (peers: Peers) => Object.fromEntries([...peers.dialled()].map(([id, { port }]) => [id, port]))

test("configurations are ordered by term, and then by index", () => {
  const sorted = [beginning, point(1, 3), point(1, 4), point(2, 1)]
  for (const [n, a] of sorted.entries()) for (const [k, b] of sorted.entries()) expect(isLater(a, b)).toBe(n > k)
})

describe("a server dials", () => {
  test("the other servers of the cluster file at first", () => expect(dialled(peersOf("s1"))).toEqual({ s2: 2, s3: 3 }))

  test("a new member at once, and a removed member until its removal commits", () => {
    const peers = peersOf("s1")
    peers.goBy(of([["s1", "s2", "s3"], ["s1", "s4"]], { s4: placed(4) }), point(1, 5), false)
    expect(dialled(peers)).toEqual({ s2: 2, s3: 3, s4: 4 })
    peers.goBy(of([["s1", "s2", "s3"], ["s1", "s4"]], { s4: placed(4) }), point(1, 5), true)
    peers.goBy(of([["s1", "s4"]], { s4: placed(4) }), point(1, 6), false)
    expect(dialled(peers)).toEqual({ s2: 2, s3: 3, s4: 4 })
    peers.goBy(of([["s1", "s4"]], { s4: placed(4) }), point(1, 6), true)
    expect(dialled(peers)).toEqual({ s4: 4 })
  })

  test("a replacement disk at its server's address, unless the log has another address", () => {
    const peers = peersOf("s1")
    peers.goBy(of([["s1", "s2", "s3.2"]], { s2: placed(9) }), point(1, 5), true)
    expect(dialled(peers)).toEqual({ s2: 9, "s3.2": 3 })
  })

  test("only the later of two disks at one address, and never its own earlier disk", () => {
    const configuration = of([["s1", "s2", "s3"], ["s1", "s2", "s3.2"]], { "s3.2": placed(3) })
    const [s1, later] = [peersOf("s1"), peersOf("s3.2")]
    for (const peers of [s1, later]) peers.goBy(configuration, point(1, 5), true)
    expect(dialled(s1)).toEqual({ s2: 2, "s3.2": 3 })
    expect(dialled(later)).toEqual({ s1: 1, s2: 2 })
    s1.goBy(of([["s1", "s2", "s3.2"]], { "s3.2": placed(3) }), point(1, 6), false)
    expect(dialled(s1)).toEqual({ s2: 2, "s3.2": 3 })
    s1.goBy({ ...configuration, places: { "s3.2": placed(4) } }, point(1, 5), true)
    expect(dialled(s1)).toEqual({ s2: 2, s3: 3, "s3.2": 4 })
  })

  test("a caller that it does not know, for as long as that caller is connected", () => {
    const peers = new Peers("s4", [], new Map())
    expect(dialled(peers)).toEqual({})
    peers.called("s1", { point: point(1, 5), address: at(1) })
    expect(dialled(peers)).toEqual({ s1: 1 })
    peers.left("s1")
    expect(dialled(peers)).toEqual({})
  })
})

describe("a server", () => {
  const peers = peersOf("s1")
  peers.goBy(of([["s1", "s2", "s3"]]), point(2, 7), true)
  peers.goBy(of([["s1", "s2", "s3"], ["s1", "s4"]]), point(2, 8), false)
  const why = (id: string, at: Point, blank = false) => peers.refusal(id, at, blank)

  test("accepts the members of its active and its committed configuration", () => {
    for (const id of ["s2", "s3", "s4"]) expect(why(id, beginning, true)).toBeUndefined()
  })

  test("accepts a non-member whose configuration is later than its own committed one", () => {
    expect(why("s5", point(2, 8))).toBeUndefined()
    expect(why("s5", point(3, 1))).toBeUndefined()
  })

  test("refuses a removed server, and tells it the index of its removal", () => {
    // The latter has led until it was without itself.
    for (const at of [point(1, 9), point(2, 7)]) {
      expect(why("s5", at)).toEqual({
        reason: "s5 was removed from this cluster at or before index 7",
        removed: point(2, 7)
      })
    }
  })

  test("refuses a server that was never a member, without reporting a removal", () => {
    const stranger = { reason: `"s5" is not a member of this cluster` }
    expect(why("s5", beginning, true)).toEqual(stranger)
    expect(peersOf("s1").refusal("s5", beginning, false)).toEqual(stranger)
    const compacted = peersOf("s1")
    compacted.goBy({ voters: [["s1", "s2", "s3"]], learners: [] }, point(4, 1000), true)
    expect(compacted.refusal("s5", beginning, false)).toEqual(stranger)
  })
})

test("the handshake names the voters only if they differ from the initial ones", () => {
  const peers = peersOf("s1")
  peers.goBy({ voters: [["s1", "s2", "s3"]], learners: [] }, point(4, 1000), true)
  expect(peers.voters).toBeUndefined()
  peers.goBy(of([["s1", "s2"]]), point(4, 1001), false)
  expect(peers.voters).toEqual([["s1", "s2"]])
})

describe("a server that a peer reports as removed", () => {
  const isRemoved = (peers: Peers) =>
    Effect.runSync(Effect.raceFirst(Effect.as(peers.removed, true), Effect.succeed(false)))
  const told = () => {
    const peers = peersOf("s3")
    peers.goBy(of([["s1", "s2", "s3"]]), point(2, 7), true)
    peers.wasRemoved(point(2, 9))
    return peers
  }

  test("believes the report if it knows of no later configuration", () => expect(isRemoved(told())).toBe(true))
  test("ignores the report while it waits to be added again, until a peer has accepted it", () => {
    const peers = new Peers("s3", [], new Map())
    peers.goBy(of([["s1", "s2", "s3"]]), point(2, 7), true)
    peers.wasRemoved(point(2, 9))
    expect(isRemoved(peers)).toBe(false)
    peers.wasWelcome()
    peers.wasRemoved(point(2, 9))
    expect(isRemoved(peers)).toBe(true)
  })
  test("ignores the report if its own log has a later configuration", () => {
    const peers = told()
    peers.goBy(of([["s1", "s2", "s3"]]), point(3, 8), false)
    expect(isRemoved(peers)).toBe(false)
  })
  test("ignores the report while a caller has a later configuration, which may have added it again", () => {
    const peers = told()
    peers.called("s1", { point: point(2, 12) })
    expect(isRemoved(peers)).toBe(false)
  })
})
