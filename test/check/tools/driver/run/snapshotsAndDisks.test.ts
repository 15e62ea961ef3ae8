import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { judge } from "../../../../../check/tools/conformance/judge.ts"
import { parseOutcome } from "../../../../../check/tools/driver/adapter/parseReply.ts"
import type { Entry, Outcome, State } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { drive } from "../../../../../check/tools/driver/campaign/drive.ts"
import { createAdapter } from "../../../../../examples/adapters/typescript/adapter.ts"
import type { Request } from "../../../../../examples/adapters/typescript/adapter.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"
import { puppet } from "./Puppet.ts"
import type { Puppet } from "./Puppet.ts"

const log: ReadonlyArray<Entry> = [[1, 1], [1, 2], [1, 3], [1, 4]]

const applying = (...indexes: Array<number>): Pick<Outcome, "applied"> => ({ applied: indexes.map((n) => [n, n]) })
const snapshotAt = (index: number): Partial<State> => ({ snapshot: [index, 1], log: log.slice(index) })
const start = { op: "start", server: 2 } as const
const compact = { op: "compact", server: 2 } as const

const elect = async ({ act }: Puppet, leader: number, voter: number, term: number): Promise<void> => {
  await act(leader, { term, vote: leader, leader: false })
  await act(voter, { term, vote: leader, leader: false })
  await act(leader, { leader: true })
}

/** s1 leads in term 1, s1 and s2 have the log, and s1 has committed a part of it. */
const replicated = async (commit: number, entries = log): Promise<Puppet> => {
  const it = await puppet()
  await elect(it, 1, 2, 1)
  for (const _ of log) await it.run.propose(1)
  await it.act(1, { log: entries })
  await it.act(2, { log: entries })
  await it.act(1, { commit })
  return it
}

const ruleOf = ({ run }: Puppet): string => run.finish()?.rule ?? "none"

const directory = temporaryDirectory()

/** The rules that the driver and `lockstep conform` name. */
const rulesOf = async (it: Puppet): Promise<ReadonlyArray<string>> => {
  const [own, file] = [ruleOf(it), join(directory, "lines.ndjson")]
  writeFileSync(file, it.run.lines.map((line) => `${JSON.stringify(line)}\n`).join(""))
  return [own, (await judge([file])).broken?.rule ?? "none"]
}

describe("the order of applied entries", () => {
  test.for([[[3, 4], "none"], [[3, 3], "ApplyOrder"], [[4], "ApplyOrder"], [[2], "ApplyOrder"]] as const)(
    "a server installs a snapshot of index 2, and applies %j",
    async ([indexes, rule]) => {
      const it = await replicated(4)
      await it.act(3, { term: 1, ...snapshotAt(2), commit: 4 }, applying(...indexes))
      expect(ruleOf(it)).toBe(rule)
    }
  )

  test.for([[3, "none"], [2, "ApplyOrder"], [4, "ApplyOrder"]] as const)(
    "a server that has applied index 2 compacts its log, and applies index %i: %s",
    async ([index, rule]) => {
      const it = await replicated(4)
      await it.act(2, { commit: 4 }, applying(1, 2))
      await it.act(compact, snapshotAt(1))
      await it.act(2, {}, applying(index))
      expect(ruleOf(it)).toBe(rule)
    }
  )

  test.for([[2, "none"], [3, "none"], [1, "ApplyOrder"], [4, "ApplyOrder"]] as const)(
    "a server that has applied index 2 restarts with a snapshot of index 1, and applies index %i: %s",
    async ([index, rule]) => {
      const it = await replicated(4)
      await it.act(2, { commit: 4 }, applying(1, 2))
      await it.act(start, snapshotAt(1))
      await it.act(2, {}, applying(index))
      expect(ruleOf(it)).toBe(rule)
    }
  )

  test("a compaction does not excuse an entry that the server has not applied", async () => {
    const it = await replicated(4)
    await it.act(2, { commit: 4 }, applying(1))
    await it.act(compact, snapshotAt(2))
    await it.act(2, {}, applying(3))
    expect(it.run.finish()?.reason).toContain("has skipped index 2")
  })

  test.for([[2, "none"], [3, "ApplyOrder"]] as const)(
    "an older snapshot of index 1 arrives without a change of the state, and index %i follows: %s",
    async ([index, rule]) => {
      const it = await replicated(4)
      await it.act(1, snapshotAt(1), { ...applying(1), sent: [{ id: 1, to: 2 }] })
      await it.act(2, { commit: 4 }, applying(1, 2, 3))
      await it.act(compact, snapshotAt(3))
      await it.act({ op: "deliver", server: 2, id: 1 }, {}, applying(index))
      expect(ruleOf(it)).toBe(rule)
    }
  )

  test("a snapshot covers more than the log has dropped", async () => {
    const it = await replicated(4)
    await it.act(1, snapshotAt(1), { ...applying(1, 2), sent: [{ id: 1, to: 3 }] })
    await it.act({ op: "deliver", server: 3, id: 1 }, { term: 1, ...snapshotAt(1), commit: 4 })
    await it.act({ op: "start", server: 3 })
    await it.act(3, {}, applying(3, 4))
    expect(ruleOf(it)).toBe("none")
  })

  test.for<readonly [string, (applied: Outcome["applied"]) => Outcome["applied"]]>([
    ["applies every entry twice", (applied) => applied.flatMap((pair) => [pair, pair])],
    ["skips entries", (applied) => applied.filter(([index]) => index % 3 !== 0)]
  ])("a search finds a Raft that %s after a snapshot", async ([, change]) => {
    const example = createAdapter()
    const ask = (request: Request) => {
      const reply = example.ask(request)
      return "state" in reply && reply.state.snapshot[0] > 0 ? { ...reply, applied: change(reply.applied) } : reply
    }
    expect(await drive({ ...example, ask }, { runs: 30 }))
      .toMatchObject({ finding: { violation: { rule: "ApplyOrder" } } })
  })
})

describe("the state machine", () => {
  test.for(
    [
      [[0, 0], "none"],
      [[2, 3], "none"],
      [[3, 6], "none"],
      [[3, 3], "MachineDiffers"],
      [[4, 6], "MachineDiffers"]
    ] as const
  )("three entries are committed, and a snapshot brings the machine %j", async ([machine, rule]) => {
    const it = await replicated(3)
    await it.act(3, { term: 1, ...snapshotAt(3), commit: 3, machine })
    expect(ruleOf(it)).toBe(rule)
  })

  test.for([[3, "none"], [4, "none"], [5, "MachineDiffers"]] as const)(
    "value 1 is in the log twice, and the sum is %i: %s",
    async ([sum, rule]) => {
      const it = await replicated(3, [[1, 1], [1, 1], [1, 2]])
      await it.act(2, { commit: 3, machine: [3, sum] })
      expect(ruleOf(it)).toBe(rule)
    }
  )

  test("a search finds snapshots that lose their content", async () => {
    const example = createAdapter()
    const ask = (request: Request) => {
      const reply = example.ask(request)
      const isRestored = "state" in reply && request.op === "start"
      return isRestored ? { ...reply, state: { ...reply.state, machine: [reply.state.commit, 0] as const } } : reply
    }
    expect(await drive({ ...example, ask }, { runs: 30 }))
      .toMatchObject({ finding: { violation: { rule: "MachineDiffers" } } })
  })

  test("a malformed machine is refused", () => {
    const state = { term: 1, leader: false, commit: 0, log: [], machine: 7 }
    expect(() => parseOutcome({ state }, 3)).toThrow("state.machine is 7")
  })
})

describe("a crash undoes a truncation", () => {
  const newer: ReadonlyArray<Entry> = [[1, 1], [2, null]]
  /** s3 leads in term 2 with the first entry alone. */
  const overruled = async (): Promise<Puppet> => {
    const it = await replicated(0, log.slice(0, 1))
    await it.act(3, { term: 1, log: log.slice(0, 1) })
    await it.act(1, { log: log.slice(0, 3) })
    await elect(it, 3, 2, 2)
    await it.act(3, { log: newer })
    await it.act(1, { term: 2, vote: null, leader: false })
    return it
  }

  test.for<readonly [string, ReadonlyArray<Partial<State>>, number, string]>([
    ["that was not saved", [{ log: newer, saved: 1 }], 3, "none"],
    ["that was saved in part", [{ log: newer, saved: 1 }], 2, "none"],
    ["that no entry followed", [{ log: log.slice(0, 1), saved: 1 }], 3, "none"],
    ["that was saved at once", [{ log: newer }], 3, "Fig2.AE2"],
    ["that was saved later", [{ log: newer, saved: 1 }, { saved: 2 }], 3, "Fig2.AE2"],
    ["and loses a saved entry", [{ log: newer, saved: 1 }], 0, "log"],
    ["and brings an entry that the server never had", [{ log: newer, saved: 1 }], 4, "Fig2.AE2"]
  ])("%s", async ([, changes, length, rule]) => {
    const it = await overruled()
    for (const change of changes) await it.act(1, change)
    await it.act({ op: "start", server: 1 }, { log: log.slice(0, length), saved: length })
    expect(await rulesOf(it)).toEqual([rule, rule])
  })

  test("deleted entries may not return without a crash", async () => {
    const it = await overruled()
    await it.act(1, { log: newer, saved: 1 })
    await it.act(1, { log: log.slice(0, 3) })
    expect(ruleOf(it)).toBe("Fig2.AE2")
  })

  test("a leader may not count the follower's unsaved entry", async () => {
    const it = await overruled()
    await it.act(1, { log: newer, saved: 1 })
    await it.act(3, { commit: 2 })
    expect(ruleOf(it)).toBe("Fig2.L4")
  })
})

describe("in a term without a leader, with two committed entries", () => {
  test.for<readonly [string, number, Partial<State>, string]>([
    ["a committed snapshot is accepted", 3, { snapshot: [2, 1], commit: 2 }, "none"],
    ["an uncommitted snapshot is found", 3, { snapshot: [3, 1] }, "Fig2.AE4"],
    ["a snapshot of another term is found", 3, { snapshot: [2, 2] }, "Fig2.AE4"],
    ["entries after the snapshot are found", 3, snapshotAt(2), "Fig2.AE4"],
    ["a snapshot that drops stored entries is found", 2, { snapshot: [2, 1], log: [] }, "Fig2.AE4"]
  ])("%s", async ([, server, change, rule]) => {
    const it = await replicated(2)
    await it.act(server, { term: 2, vote: null })
    await it.act(server, change)
    expect(await rulesOf(it)).toEqual([rule, rule])
  })
})

test("a JSON log line with a field error is no reply, and an exception still is one", () => {
  expect(() => parseOutcome({ level: "warn", error: "timeout" }, 3)).toThrow(/"level".*logs belong on stderr/)
  expect(parseOutcome({ error: "panic", sent: [], state: null }, 3).error).toBe("panic")
  const state = { term: 1, leader: false, commit: 0, log: [] }
  expect(parseOutcome({ error: "panic", state, stack: "main.go:7" }, 3).error).toBe("panic")
})
