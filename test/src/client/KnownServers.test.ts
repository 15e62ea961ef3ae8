// Goal: a client finds a cluster that has moved. Method: what it knows after what it has heard.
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

test("who was given stays known; of others, those of the latest configuration", () => {
  const { known } = know(["s1", "s2"])
  known.learn(5, [["s1", at(1)], ["s3", at(3)], ["s4", at(4)]])
  expect(known.names).toEqual(["s1", "s2", "s3", "s4"])
  known.learn(4, [["s9", at(9)]])
  known.learn(9, [["s4", at(4)], ["s5", at(5)]])
  expect(known.names).toEqual(["s1", "s2", "s4", "s5"])
})

test("a server itself forgets those of its file, too", () => {
  const { known } = know(["s1", "s2"], false)
  known.learn(5, [["s1", at(1)], ["s3", at(3)]])
  expect(known.names).toEqual(["s1", "s3"])
})

test("where only addresses were given, they are names, and certificates are still to name the servers that were learnt of", () => {
  const { connected, known } = know([at(1)])
  known.learn(0, [["s1", at(1)], ["s2", at(2)]])
  expect(known.names).toEqual([at(1), at(2)])
  expect(connected).toEqual([undefined, "s2"])
  expect(known.named(["s2", at(2)])).toBe(at(2))
})

test("a server is asked where it was said to be, while it answers there; a new disk of it, too", () => {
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

test("nobody can be asked without an address", () => {
  const { known } = know(["s1"])
  expect([known.named(["s2"]), known.named(["s2", "nowhere"]), known.named(["s1"])]).toEqual([null, null, "s1"])
})
