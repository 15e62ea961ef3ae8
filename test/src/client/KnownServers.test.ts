// Goal: a client finds a cluster that has moved to other servers. Method: the known servers after each configuration or
// redirect.
import { expect, test } from "vitest"
import { KnownServers } from "../../../src/client/KnownServers.ts"
import type { Address } from "../../../src/wire/Address.ts"

const host = "127.0.0.1"
const at = (port: number) => `${host}:${port}`

const know = (names: ReadonlyArray<string>, areForGood = true) => {
  const fails = new Set<number>()
  const connected: Array<string | undefined> = []
  const known = new KnownServers(
    new Map(names.map((name, n) => [name, { host, port: n + 1 }])),
    areForGood,
    ({ port }: Address, id) => {
      connected.push(id)
      return {
        get fails() {
          return fails.has(port)
        }
      }
    }
  )
  return { known, fails, connected }
}

test("a client keeps its initial servers, and otherwise only those of the latest configuration", () => {
  const { known } = know(["s1", "s2"])
  known.learn(5, [["s1", at(1)], ["s3", at(3)], ["s4", at(4)]])
  expect(known.names).toEqual(["s1", "s2", "s3", "s4"])
  known.learn(4, [["s9", at(9)]])
  known.learn(9, [["s4", at(4)], ["s5", at(5)]])
  expect(known.names).toEqual(["s1", "s2", "s4", "s5"])
})

test("a server's own client also forgets the servers of its cluster file that have left", () => {
  const { known } = know(["s1", "s2"], false)
  known.learn(5, [["s1", at(1)], ["s3", at(3)]])
  expect(known.names).toEqual(["s1", "s3"])
})

test("a client that was given only addresses uses them as names, and checks the ids of discovered servers", () => {
  const { connected, known } = know([at(1)])
  known.learn(0, [["s1", at(1)], ["s2", at(2)]])
  expect(known.names).toEqual([at(1), at(2)])
  expect(connected).toEqual([undefined, "s2"])
  expect(known.named(["s2", at(2)])).toBe(at(2))
})

test("a known address is kept until it fails, also for a server with a replacement disk", () => {
  const { fails, known } = know(["s1", "s2"])
  expect(known.named(["s2", "elsewhere:2"])).toBe("s2")
  expect(known.named(["s2.2", "elsewhere:2"])).toBe("s2")
  expect(known.names).toEqual(["s1", "s2"])
  fails.add(2)
  expect(known.named(["s2", at(2)])).toBe("s2")
  expect(known.named(["s2", "elsewhere:2"])).toBe("elsewhere:2")
  expect(known.named(["s2", "elsewhere:2"])).toBe("elsewhere:2")
  expect(known.names).toEqual(["s1", "s2", "elsewhere:2"])
})

test("a redirect to an unknown server without a valid address is ignored", () => {
  const { known } = know(["s1"])
  expect([known.named(["s2"]), known.named(["s2", "nowhere"]), known.named(["s1"])]).toEqual([null, null, "s1"])
})
