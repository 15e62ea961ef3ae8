// Goal: a search has the features that a CI job needs. Method: the example adapter, with injected crashes and bugs.
import { describe, expect, onTestFinished, test, vi } from "vitest"
import { type Adapter, AdapterError } from "../../../../../check/tools/driver/adapter/Adapter.ts"
import type { Request } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { drive } from "../../../../../check/tools/driver/campaign/drive.ts"
import { replay } from "../../../../../check/tools/driver/campaign/replay.ts"
import type { Finding, Options, Report } from "../../../../../check/tools/driver/campaign/Report.ts"
import { parseSavedRun, savedRunText } from "../../../../../check/tools/driver/report/savedRun.ts"
import { textOf } from "../../../../../check/tools/driver/report/text.ts"
import { type Changes, exampleWith } from "./exampleWith.ts"

const findingOf = (report: Report): Finding => {
  if (report.verdict !== "violated") throw new Error(`the verdict is ${report.verdict}`)
  return report.finding
}

/** Dies at a request for which `assertion` returns a text, and stays dead until the next `reset`. */
const dying = (assertion: (request: Request) => string | false, changes: Changes = {}): Adapter => {
  let stderr: string | false = false
  const rewrite = (request: Request): Request => {
    stderr = (request.op !== "reset" && stderr) || assertion(request)
    if (stderr) throw new AdapterError("died", "the adapter was ended by SIGABRT")
    return request
  }
  return { ...exampleWith({ ...changes, rewrite }), stderr: () => `a log line\n${stderr}\nAborted\n` }
}

describe("a crash of the adapter", () => {
  const atProposal = (request: Request): string | false => request.op === "propose" && "raft.c:7: Assertion failed"

  test.for<Options>([{}, { ignore: ["Error"] }])("is shrunk, shown and replayed, with %o", async (options) => {
    const report = await drive(dying(atProposal), options)
    const { saved, search, violation } = findingOf(report)
    expect(saved.actions).toMatchObject([{ op: "propose" }])
    expect(search?.replays).toBe(true)
    expect(textOf(report)).toMatch(/^VIOLATED +Error: .*SIGABRT[^]*stderr:\n.*\n +raft\.c:7/)
    const read = parseSavedRun(savedRunText(saved), "file")
    expect(findingOf(await replay(dying(atProposal), read)).violation).toEqual(violation)
    expect((await replay(exampleWith(), read)).verdict).toBe("passed")
  })

  test("in a step that a broken connection causes is replayed", async () => {
    const adapter = dying(({ op }) => op === "lose" && "lost", { traits: { transport: "connections" } })
    const { saved, violation } = findingOf(await drive(adapter))
    expect(findingOf(await replay(adapter, saved)).violation).toEqual(violation)
  })

  test("that takes long is repeated only a few times", async () => {
    let deaths = 0
    const clock = vi.spyOn(performance, "now").mockImplementation(() => deaths * 8000)
    onTestFinished(() => clock.mockRestore())
    let ticks = 0
    const adapter = dying(({ op }) => {
      ticks = op === "reset" ? 0 : ticks + Number(op === "tick")
      return ticks === 9 && `death ${++deaths}`
    })
    findingOf(await drive(adapter, { scenario: "none" }))
    // The search, three shorter runs, and the replay.
    expect(deaths).toBe(5)
  })

  test("at reset is a failure of the adapter, and not a finding", async () => {
    expect(await drive(dying(() => "no library"))).toMatchObject({ verdict: "failed", failure: { failure: "died" } })
  })
})

test("the run that leads to a visible loss is shrunk", async () => {
  const { loss } = findingOf(await drive(exampleWith({ bug: "unsaved-vote" }), { scenario: "none" }))
  expect(loss?.transcript.length).toBeLessThanOrEqual(20)
})

describe("a known finding", () => {
  test("does not hide another of the same rule, at the same kind of step", async () => {
    const adapter = dying((request) =>
      request.op === "compact" && `raft.c:${request.server === 1 ? 7 : 9}: Assertion failed at ${Math.random()}`
    )
    const options = { runs: 20 }
    const first = findingOf(await drive(adapter, options)).signature
    const second = findingOf(await drive(adapter, { ...options, known: [first] })).signature
    expect([first, second].sort()).toEqual(
      [7, 9].map((line) =>
        `Error at compact: sN fails: the adapter was ended by SIGABRT: raft.c:${line}: Assertion failed at N.N`
      )
    )
    const report = await drive(adapter, { ...options, known: [first, second, "fixed"] })
    expect(textOf(report)).toMatch(/^passed .*apart from known findings\n.*ended [1-9][^]*"fixed" ended 0 runs/)
  })

  test("that ends every run leaves the search undecided", async () => {
    expect(await drive(dying(({ op }) => op === "tick" && "no"), { runs: 1, known: ["Error"] }))
      .toMatchObject({ verdict: "undecided", reason: "every run ended at a known finding" })
  })
})

test("a time budget ends the search, and requested runs that it prevents leave it undecided", async () => {
  const options = { seconds: Number.MIN_VALUE, scenario: "figure-8" }
  expect(textOf(await drive(exampleWith(), options))).toMatch(/^passed[^]*budget ended the search after 1 run\./)
  expect(await drive(exampleWith(), { ...options, runs: 2 })).toMatchObject({ verdict: "undecided" })
})

test("the shards of a search play each of its runs once", async () => {
  const runsOf = async (shard?: Options["shard"]): Promise<Array<string>> => {
    const adapter = exampleWith()
    await drive(adapter, { runs: 16, steps: 40, shard })
    return adapter.requests.map((request) => JSON.stringify(request)).join("").split('{"op":"reset"').slice(1)
  }
  const shards = [await runsOf([1, 3]), await runsOf([2, 3]), await runsOf([3, 3])]
  expect(Math.min(...shards.map(({ length }) => length))).toBeGreaterThan(3)
  expect(shards.flat().sort()).toEqual((await runsOf()).sort())
})

test.for<Options>([{ seconds: 0 }, { shard: [0, 2] }, { shard: [3, 2] }, { known: [""] }])(
  "the options %o are refused",
  (options) => expect(drive(exampleWith(), { runs: 1, ...options })).rejects.toThrow(RangeError)
)
