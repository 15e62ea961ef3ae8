// TLC's simulation and its distributed mode on a user's module.
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { once } from "node:events"
import { mkdtempSync } from "node:fs"
import { createServer } from "node:net"
import type { AddressInfo } from "node:net"
import { join } from "node:path"
import { afterAll, describe, expect, test } from "vitest"
import { findingOfError, gapOf, serverArguments } from "../../../../../check/tools/protocol/check/distributed.ts"
import { conflictIn } from "../../../../../check/tools/protocol/check/method.ts"
import { callText } from "../../../../../check/tools/protocol/finding/index.ts"
import { serverAddress } from "../../../../../check/tools/tlc/distributed/Main.ts"
import { ProtocolError, textOf, tla, tlc } from "../../../../../entries/protocol.ts"
import type { Finding, Spec, TlcOptions } from "../../../../../entries/protocol.ts"
import { modelOf } from "../../../../../check/tools/protocol/spec/Model.ts"
import { copyReadable } from "../../../../../check/tools/protocol/spec/readable.ts"
import { freePorts } from "../../../../../check/tools/support/freePorts.ts"
import { joinServer } from "../../../../../check/tools/tlc/distributed/Join.ts"
import type { TlcReport } from "../../../../../check/tools/tlc/Report.ts"
import { findTlc } from "../../../../../check/tools/protocol/spec/index.ts"
import { hasJava } from "../../../../support/hasJava.ts"
import { moduleWriter } from "../spec/modules.ts"

const { directory, write } = moduleWriter()
const body = String.raw`
EXTENDS Naturals, TLC
VARIABLE x
Init == x = 0
Add(k) == x < 8 /\ x' = x + k
Next == \E k \in {1, 2} : Add(k)
Small == x >= 0 /\ x # 9
Natural == x \in Nat
Shallow == TLCGet("level") < 3
Slow == x' < x + 2
Rises == [][x' > x]_x
Sound == IF x = 22 THEN x = "text" ELSE Assert(x # 32, "too large")`
const counter = (config: string, more = ""): string => write("M", body + more, `INIT Init NEXT Next ${config}`)
const modelFor = (file: string) => {
  const [config, copy] = [file.replace(/tla$/, "cfg"), mkdtempSync(join(directory, "copy"))]
  return modelOf(copyReadable(file, config, copy), copy, config, "Nil")
}
const java = ["-XX:TieredStopAtLevel=1"]

test.for<[TlcOptions, string]>([
  [{ seed: 1 }, "seed applies only to walks"],
  [{ maxDepth: 5 }, "maxDepth applies only to walks"],
  [{ walks: 0 }, "walks"],
  [{ walks: 2 ** 31 }, "walks: expected at most 2147483647"],
  [{ walks: 1, workers: 2 }, "workers: walks take one thread"],
  [{ walks: 1, maxStates: 9 }, "maxStates does not apply to walks"],
  [{ walks: 1, distributed: true }, "walks and distributed cannot be combined"],
  [{ listen: "127.0.0.1" }, "listen goes with distributed"],
  [{ distributed: true, workers: 2 }, "each worker sets its own number of threads"],
  [{ distributed: true, listen: "a:b" }, "listen a:b: expected HOST or HOST:PORT"]
])("%j is refused without Java", async ([options, message]) => {
  const error: unknown = await tlc(counter(""), options).catch((error: unknown) => error)
  expect(error).toBeInstanceOf(ProtocolError)
  expect(String(error)).toContain(message)
})

test.for(
  [
    ["INVARIANT Small CONSTRAINT Natural", undefined],
    ["PROPERTY Rises", "distributed TLC decides only invariants and deadlock, and not Rises"],
    ["ACTION_CONSTRAINT Slow", "distributed TLC can miss states under ACTION_CONSTRAINT Slow"],
    ["CONSTRAINT Shallow", "the workers of distributed TLC do not share the values of TLCGet"]
  ] as const
)("distributed TLC names what it cannot decide, if anything, with %s", async ([config, gap]) => {
  const open = () => expect.unreachable("only a VIEW needs the variables from TLC")
  expect(await gapOf(modelFor(counter(config)), open)).toBe(gap)
})

test("the server listens on loopback unless it is given another address", () => {
  expect(serverAddress()).toEqual({ host: "127.0.0.1", port: 10_997 })
  expect(conflictIn({ distributed: true, listen: "192.0.2.1" })).toBeUndefined()
})

test("the server checks for deadlock unless the configuration says otherwise", () => {
  expect(serverArguments(modelFor(counter("")))).toEqual([])
  expect(serverArguments(modelFor(counter("CHECK_DEADLOCK FALSE")))).toEqual(["-deadlock"])
})

describe.skipIf(!hasJava)("random walks", () => {
  test("a violation has its steps, its conjunct and the seed", async () => {
    const finding = await tlc(counter("INVARIANT Small CHECK_DEADLOCK FALSE"), { walks: 100, seed: 7, java })
    expect(finding).toMatchObject({ verdict: "violated", property: "Small", method: { kind: "walks", seed: 7 } })
    expect(finding.behaviour!.at(-1)).toEqual({ action: "Add", args: [2], state: { x: 9 } })
    expect(finding.detail).toEqual(["false conjunct at M.tla:7: x # 9"])
  })

  test("without a violation the verdict is undecided, and no walk is longer than maxDepth", async () => {
    const finding = await tlc(counter("INVARIANT Small"), { walks: 100, maxDepth: 4, java })
    expect(textOf(finding).split("\n").slice(0, 2)).toEqual([
      expect.stringMatching(
        /^undecided: no violation was found in 100 random walks, .*\(100 walks, \d+ generated states\)$/
      ),
      "search: random walks, at most 4 steps deep, seed 1"
    ])
  })

  test("a false initial condition of a property is found, although TLC's simulation evaluates none", async () => {
    const file = counter("PROPERTY FromOne", "\nFromOne == x = 1 /\\ Rises")
    expect(await tlc(file, { walks: 1, maxDepth: 2, java })).toMatchObject({
      verdict: "violated",
      title: expect.stringMatching(/^the initial condition of the property FromOne /),
      behaviour: [{ action: "Init", state: { x: 0 } }]
    })
  })

  test("a loop that seems to violate a temporal property is undecided, and is shown", async () => {
    const finding = await tlc(counter("PROPERTY Endless CHECK_DEADLOCK FALSE", "\nEndless == <>(x = 100)"), {
      walks: 20,
      java
    })
    expect(finding).toMatchObject({ verdict: "undecided", title: expect.stringContaining("check without walks") })
    expect(finding.behaviour).not.toEqual([])
  })

  test("infinite recursion ends the simulation", async () => {
    const file = counter("INVARIANT Endless", "\nRECURSIVE F(_)\nF(n) == 1 + F(n)\nEndless == x = 0 \\/ F(x) > 0")
    const finding = await tlc(file, { walks: 1, java: [...java, "-Xss1m"] })
    expect(finding).toMatchObject({ verdict: "undecided", title: expect.stringContaining("StackOverflowError") })
  })

  test("a false assumption is found, although TLC's simulation evaluates none", async () => {
    const finding = await tlc(counter("", "\nASSUME 1 > 2"), { walks: 1, maxDepth: 1, java })
    expect(finding).toMatchObject({ verdict: "violated", title: "ASSUME at M.tla:13 is false" })
  })
})

describe.skipIf(!hasJava)("distributed TLC", () => {
  /** The worker starts once the server is ready, and ends with it. */
  const distributed = async (file: string): Promise<Finding> => {
    const server = { host: "127.0.0.1", port: (await freePorts(1))[0]! }
    const jar = await findTlc()
    const worker = Effect.provide(joinServer({ jar, server, threads: 1, onNews: () => {} }), NodeServices.layer)
    const end = new AbortController()
    let ended: Promise<unknown> | undefined
    const onNews = (): void => void (ended ??= Effect.runPromiseExit(worker, { signal: end.signal }))
    try {
      return await tlc(file, { distributed: true, listen: `${server.host}:${server.port}`, onNews, java })
    } finally {
      end.abort()
      await ended
    }
  }

  test("a violation has its last step and its conjunct", async () => {
    const finding = await distributed(counter("INVARIANT Small CHECK_DEADLOCK FALSE"))
    expect(finding).toMatchObject({ verdict: "violated", property: "Small", method: { kind: "distributed" } })
    expect(finding.behaviour!.map(callText)).toEqual(["Reached", "Add(2)"])
    expect(finding.detail).toEqual(["false conjunct at M.tla:7: x # 9"])
  })

  test("a violation after a state with an unexpanded value is undecided", async () => {
    const text = "EXTENDS Naturals\nVARIABLES x, v\nInit == x = 0 /\\ v = [1..7 -> 1..3]\n"
      + "Next == x' = x + 1 /\\ UNCHANGED v\nSmall == x < 2"
    expect(await distributed(write("M", text, "INIT Init NEXT Next INVARIANT Small"))).toMatchObject({
      verdict: "undecided",
      title: expect.stringContaining("a value that cannot be read"),
      behaviour: [{ action: "Reached", state: { x: 1, v: "as TLC prints it: [1..7 -> 1..3]" } }]
    })
  })

  test("a complete search leaves a step property undecided", async () => {
    expect(await distributed(counter("INVARIANT Natural PROPERTY Rises CHECK_DEADLOCK FALSE"))).toMatchObject({
      verdict: "undecided",
      title: expect.stringMatching(/and not Rises$/),
      counts: { states: 10 }
    })
  })

  test("a port in use is bad input", async () => {
    const server = createServer().listen(0, "127.0.0.1")
    await once(server, "listening")
    const listen = `127.0.0.1:${(server.address() as AddressInfo).port}`
    await expect(tlc(counter(""), { distributed: true, listen }).finally(() => server.close())).rejects.toThrow(
      ProtocolError
    )
  })

  describe("the state in which a worker has stopped", () => {
    const file = (): string => write("N", body.replace("x < 8", "x # 8"), "INIT Init NEXT Next INVARIANT Sound")
    let spec: Spec | undefined
    afterAll(() => spec?.close())
    const stoppedAt = (...path: Array<number>): Promise<Finding> => {
      const counterexample = { states: path.map((x) => ({ action: "Init", variables: { x } })) }
      const report: TlcReport = {
        outcome: "error",
        distinct: 1,
        generated: 1,
        depth: 1,
        printed: [],
        coverage: [],
        counterexample
      }
      return findingOfError(report, modelFor(file()), spec ??= tla(file()))
    }

    test.for(
      [
        [8, "violated", /^deadlock/],
        [30, "violated", /^Assert at N.tla:12 fails: "too large"/],
        [1, "undecided", /does not recur/]
      ] as const
    )("with x = %i is %s", async ([x, verdict, title]) => {
      expect(await stoppedAt(x)).toMatchObject({ verdict, title: expect.stringMatching(title) })
    })

    test.for([
      ["a state that the worker has refused", [0, 2, 30, 32], /^Assert at N.tla:12 fails/],
      ["a deadlock", [0, 2, 4, 6, 8], /^deadlock/],
      ["a state that does not follow", [0, 1, 8], /does not recur/]
    ])("is found in a current TLC's whole path, which ends in %s", async ([, path, title]) => {
      expect((await stoppedAt(...path)).title).toMatch(title)
    })

    test("reports an evaluation error with its line", async () => {
      await expect(stoppedAt(20)).rejects.toThrow(/^N.tla:12: Attempted to check equality/)
    })
  })
})
