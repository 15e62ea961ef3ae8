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

test("later is what has a later term, or the same and a higher index", () => {
  const sorted = [beginning, point(1, 3), point(1, 4), point(2, 1)]
  for (const [n, a] of sorted.entries()) for (const [k, b] of sorted.entries()) expect(isLater(a, b)).toBe(n > k)
})

describe("whom to dial:", () => {
  test("the others of the cluster file at first", () => expect(dialled(peersOf("s1"))).toEqual({ s2: 2, s3: 3 }))

  test("who is new at once, and who goes until that is committed", () => {
    const peers = peersOf("s1")
    peers.goBy(of([["s1", "s2", "s3"], ["s1", "s4"]], { s4: placed(4) }), point(1, 5), false)
    expect(dialled(peers)).toEqual({ s2: 2, s3: 3, s4: 4 })
    peers.goBy(of([["s1", "s2", "s3"], ["s1", "s4"]], { s4: placed(4) }), point(1, 5), true)
    peers.goBy(of([["s1", "s4"]], { s4: placed(4) }), point(1, 6), false)
    expect(dialled(peers)).toEqual({ s2: 2, s3: 3, s4: 4 })
    peers.goBy(of([["s1", "s4"]], { s4: placed(4) }), point(1, 6), true)
    expect(dialled(peers)).toEqual({ s4: 4 })
  })

  test("another disk where its server is, unless the log says where", () => {
    const peers = peersOf("s1")
    peers.goBy(of([["s1", "s2", "s3.2"]], { s2: placed(9) }), point(1, 5), true)
    expect(dialled(peers)).toEqual({ s2: 9, "s3.2": 3 })
  })

  test("of two disks of a server that are at one place, the later one; and not the earlier one of its own", () => {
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

  test("who calls, for as long as it does: it waits for answers", () => {
    const peers = new Peers("s4", [], new Map())
    expect(dialled(peers)).toEqual({})
    peers.called("s1", { point: point(1, 5), address: at(1) })
    expect(dialled(peers)).toEqual({ s1: 1 })
    peers.left("s1")
    expect(dialled(peers)).toEqual({})
  })
})

describe("who may dial:", () => {
  const peers = peersOf("s1")
  peers.goBy(of([["s1", "s2", "s3"]]), point(2, 7), true)
  peers.goBy(of([["s1", "s2", "s3"], ["s1", "s4"]]), point(2, 8), false)
  const why = (id: string, at: Point, blank = false) => peers.refusal(id, at, blank)

  test("members of the configuration in force, and of the committed one, whatever they know", () => {
    for (const id of ["s2", "s3", "s4"]) expect(why(id, beginning, true)).toBeUndefined()
  })

  test("who goes by a later configuration than the committed one here", () => {
    expect(why("s5", point(2, 8))).toBeUndefined()
    expect(why("s5", point(3, 1))).toBeUndefined()
  })

  test("not who was removed: it is told so", () => {
    // The latter has led until it was without itself.
    for (const at of [point(1, 9), point(2, 7)]) {
      expect(why("s5", at)).toEqual({
        reason: "s5 was removed from this cluster at or before index 7",
        removed: point(2, 7)
      })
    }
  })

  test("not who never was in it, which is no removal", () => {
    const stranger = { reason: `"s5" is not a member of this cluster` }
    expect(why("s5", beginning, true)).toEqual(stranger)
    expect(peersOf("s1").refusal("s5", beginning, false)).toEqual(stranger)
    const compacted = peersOf("s1")
    compacted.goBy({ voters: [["s1", "s2", "s3"]], learners: [] }, point(4, 1000), true)
    expect(compacted.refusal("s5", beginning, false)).toEqual(stranger)
  })
})

test("who votes is told unless it is as it was at first, also in a snapshot", () => {
  const peers = peersOf("s1")
  peers.goBy({ voters: [["s1", "s2", "s3"]], learners: [] }, point(4, 1000), true)
  expect(peers.voters).toBeUndefined()
  peers.goBy(of([["s1", "s2"]]), point(4, 1001), false)
  expect(peers.voters).toEqual([["s1", "s2"]])
})

describe("a server was removed if a peer says so,", () => {
  const isRemoved = (peers: Peers) =>
    Effect.runSync(Effect.raceFirst(Effect.as(peers.removed, true), Effect.succeed(false)))
  const told = () => {
    const peers = peersOf("s3")
    peers.goBy(of([["s1", "s2", "s3"]]), point(2, 7), true)
    peers.wasRemoved(point(2, 9))
    return peers
  }

  test("and nobody knows better", () => expect(isRemoved(told())).toBe(true))
  test("but not if it waits to be added again, unless it has been let in since", () => {
    const peers = new Peers("s3", [], new Map())
    peers.goBy(of([["s1", "s2", "s3"]]), point(2, 7), true)
    peers.wasRemoved(point(2, 9))
    expect(isRemoved(peers)).toBe(false)
    peers.wasWelcome()
    peers.wasRemoved(point(2, 9))
    expect(isRemoved(peers)).toBe(true)
  })
  test("but not if its own log has a later configuration", () => {
    const peers = told()
    peers.goBy(of([["s1", "s2", "s3"]]), point(3, 8), false)
    expect(isRemoved(peers)).toBe(false)
  })
  test("nor while one calls that goes by a later one: it may have been added again", () => {
    const peers = told()
    peers.called("s1", { point: point(2, 12) })
    expect(isRemoved(peers)).toBe(false)
  })
})
