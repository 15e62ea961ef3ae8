// Goal: TLC's distributed mode reports violations, and listens only on loopback. Method: run it on a small module.
import { NodeServices } from "@effect/platform-node"
import { Effect, Fiber } from "effect"
import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { createServer } from "node:net"
import type { AddressInfo } from "node:net"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { freePorts } from "../../../../../check/tools/support/freePorts.ts"
import { findJar } from "../../../../../check/tools/tlc/Jar.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"
import { joinServer } from "../../../../../check/tools/tlc/distributed/Join.ts"
import { serveTlc } from "../../../../../check/tools/tlc/distributed/Serve.ts"
import { hasJava } from "../../../../support/hasJava.ts"

const dir = temporaryDirectory()

const run = <A, E>(effect: Effect.Effect<A, E, NodeServices.NodeServices>) =>
  Effect.runPromise(Effect.provide(effect, NodeServices.layer))

/** Local addresses (hexadecimal) of what listens on the port, as the system has them. */
const listeners = (port: number): ReadonlyArray<string> =>
  ["/proc/net/tcp", "/proc/net/tcp6"].filter(existsSync).flatMap((file) =>
    readFileSync(file, "utf8").split("\n").flatMap((line) => {
      const [, address = "", , state] = line.trim().split(/\s+/)
      return state === "0A" && address.endsWith(`:${port.toString(16).toUpperCase().padStart(4, "0")}`)
        ? [address.split(":")[0]!]
        : []
    })
  )

test("a port in use is refused with a message that names the address", async () => {
  const server = createServer().listen(0, "127.0.0.1")
  await new Promise((resolve) => server.on("listening", resolve))
  const { port } = server.address() as AddressInfo
  const refused = await run(
    Effect.flip(serveTlc({ jar: "", dir, module: "Counter" }, { host: "127.0.0.1", port }, () => {}))
  )
  server.close()
  expect(refused.message).toMatch(new RegExp(`^can't listen on 127.0.0.1:${port}: .*EADDRINUSE`))
})

describe.skipIf(!hasJava)("With Java", () => {
  test("the server listens on loopback and reports the last step, and the worker names the invariant", async () => {
    writeFileSync(
      join(dir, "Counter.tla"),
      `---- MODULE Counter ----
EXTENDS Naturals
VARIABLE n
Init == n = 0
Next == n' = n + 1
Spec == Init /\\ [][Next]_n
Small == n < 4
====
`
    )
    writeFileSync(join(dir, "Counter.cfg"), "SPECIFICATION Spec\nINVARIANT Small\n")
    const address = { host: "127.0.0.1", port: (await freePorts(1))[0]! }
    const [ofServer, ofWorker] = [[] as Array<string>, [] as Array<string>]
    const open: Array<string> = []
    const found = await run(Effect.gen(function*() {
      const jar = yield* findJar()
      const worker = yield* Effect.forkChild(
        joinServer({ jar, server: address, threads: 1, onNews: (line) => ofWorker.push(line) })
      )
      const found = yield* serveTlc({ jar, dir, module: "Counter" }, address, (news) => {
        ofServer.push(news)
        open.push(...listeners(address.port))
      })
      yield* Fiber.join(worker)
      return found
    }))
    expect(ofServer.slice(0, 2)).toEqual(["ready", "joined"])
    expect(ofWorker.slice(-2)).toEqual(["joined, with 1 thread", "Invariant Small is violated."])
    expect(found).toMatchObject({
      outcome: "error",
      message: "the last step; what it violates, the worker that took it has said"
    })
    expect(found.counterexample?.states.slice(-2).map(({ variables }) => variables["n"])).toEqual([3, 4])
    if (existsSync("/proc/net/tcp6")) expect(new Set(open)).toEqual(new Set(["0000000000000000FFFF00000100007F"]))
  })

  /** Checks an invariant on 0, 500 and 1000, and returns the server's result and the worker's lines. */
  const sums = async (invariant: string) => {
    writeFileSync(
      join(dir, "Sum.tla"),
      `---- MODULE Sum ----
EXTENDS Naturals
VARIABLE n
RECURSIVE SumTo(_)
SumTo(k) == IF k = 0 THEN 0 ELSE k + SumTo(k - 1)
Spec == n = 0 /\\ [][n' = (n + 500) % 1500]_n
Checked == ${invariant}
====
`
    )
    writeFileSync(join(dir, "Sum.cfg"), "SPECIFICATION Spec\nINVARIANT Checked\n")
    const address = { host: "127.0.0.1", port: (await freePorts(1))[0]! }
    const news: Array<string> = []
    const found = await run(Effect.gen(function*() {
      const jar = yield* findJar()
      const worker = yield* Effect.forkChild(
        joinServer({ jar, server: address, threads: 1, onNews: (line) => news.push(line) })
      )
      const found = yield* serveTlc({ jar, dir, module: "Sum" }, address, () => {})
      yield* Fiber.join(worker)
      return found
    }))
    return { found, errors: news.slice(news.indexOf("joined, with 1 thread") + 1) }
  }

  test("a worker has the stack for a deep recursion", async () => {
    expect(await sums("2 * SumTo(n) = n * (n + 1)")).toMatchObject({
      found: { outcome: "ok", distinct: 3 },
      errors: []
    })
  })

  test("a worker prints all lines of an error", async () => {
    const { errors } = await sums("n > 0 => <<1>>[n] = 1")
    expect(errors).toEqual(["Attempted to apply tuple", "<<1>>", "to integer 500 which is out of domain."])
  })

  /** A counter from 0 to 2, whose step back to 0 leads to a known state. */
  const wheel = async (checked: string) => {
    writeFileSync(
      join(dir, "Wheel.tla"),
      `---- MODULE Wheel ----
EXTENDS Naturals
VARIABLE n
Spec == n = 0 /\\ [][n' = (n + 1) % 3]_n
Small == n < 3
Rises == [][n' > n]_n
Rests == <>[](n = 0)
====
`
    )
    writeFileSync(join(dir, "Wheel.cfg"), `SPECIFICATION Spec\n${checked}\n`)
    const address = { host: "127.0.0.1", port: (await freePorts(1))[0]! }
    return run(Effect.gen(function*() {
      const jar = yield* findJar()
      yield* Effect.forkChild(joinServer({ jar, server: address, threads: 1, onNews: () => {} }))
      return yield* serveTlc({ jar, dir, module: "Wheel" }, address, () => {})
    }))
  }

  test("violated properties that this mode cannot see are undecided, and named", async () => {
    const found = await wheel("PROPERTIES\n  Rises \\* Small\nINVARIANT Small\nPROPERTY Rests")
    expect(found).toMatchObject({ outcome: "undecided", distinct: 3, unchecked: ["Rises", "Rests"] })
  })

  test("invariants alone are decided", async () => {
    expect(await wheel("INVARIANT Small")).toMatchObject({ outcome: "ok", distinct: 3 })
  })
})
