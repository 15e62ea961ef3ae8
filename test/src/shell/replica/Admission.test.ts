// Goal: the leader keeps out what exceeds a limit or the heap, counting what is not applied yet, and refuses no retry.
// Method: a leader's log that a test applies at will, with and without shards, under small limits.
import * as fc from "fast-check"
import { describe, expect, test } from "vitest"
import { heapPerEntry } from "../../../../src/kv/Demands.ts"
import { exceeded, limitsFor } from "../../../../src/kv/Limits.ts"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import type { Operation, Swap } from "../../../../src/kv/Map.ts"
import type { Request } from "../../../../src/kv/Sessions.ts"
import * as Table from "../../../../src/kv/Table.ts"
import type { Machine } from "../../../../src/raft/Machine.ts"
import { compact, entryAt, lastIndex, replaceAfter } from "../../../../src/raft/Server.ts"
import type { Log } from "../../../../src/raft/Server.ts"
import { InitConfig, Join } from "../../../../src/shards/Configs.ts"
import type { TransactionRequest } from "../../../../src/shards/Intents.ts"
import { groupMachine } from "../../../../src/shards/Machine.ts"
import type { GroupRequest, GroupState } from "../../../../src/shards/Machine.ts"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import { settingsWithin } from "../../../../src/shell/Configuration.ts"
import { oldSpaceBytes } from "../../../../src/shell/heapShare.ts"
import { Admission } from "../../../../src/shell/replica/Admission.ts"

const limits = limitsFor({ key: 64, value: 1024 })

type Options = Partial<ConstructorParameters<typeof Admission>[1]>

class Leader<State, R> {
  readonly currentTerm = 1
  log: Log = { lastIncludedIndex: 0, lastIncludedTerm: 0, pages: [] }
  lastApplied = 0
  state: State
  readonly admission: Admission<State, R>
  readonly machine: Machine<State, R, unknown>
  readonly #wrap: (request: Request) => R

  /** The leader begins with the sessions 1 and 2. */
  constructor(
    machine: Machine<State, R, unknown>,
    wrap: (request: Request) => R,
    first: ReadonlyArray<R>,
    options: Options
  ) {
    this.machine = machine
    this.#wrap = wrap
    this.state = machine.init
    this.admission = new Admission(machine, { maxRaftStateBytes: 1e9, ...options }, limits)
    this.append(...first, wrap(open), wrap(open))
    this.apply()
  }

  /** Without a check, as a leader of an earlier version does. */
  append(...requests: ReadonlyArray<R>): void {
    this.#add(requests.map((request) => this.machine.encode(request, 0, this.state)))
  }

  /** For each request: `ok`, `busy` or the reason of its refusal. */
  propose(...requests: ReadonlyArray<R>): ReadonlyArray<string> {
    const batch = requests.map((request) => ({ request }))
    const { refused, values } = this.admission.screen(this, this.state, batch, 0)
    this.#add(values)
    const verdicts = new Map(refused.map(([asked, answer]) => [asked, answer.type === "busy" ? "busy" : answer.reason]))
    return batch.map((asked) => verdicts.get(asked) ?? "ok")
  }

  ask(...requests: ReadonlyArray<Request>): ReadonlyArray<string> {
    return this.propose(...requests.map(this.#wrap))
  }

  inherit(request: Request, elapsed = 0): void {
    this.#add([this.machine.encode(this.#wrap(request), elapsed, this.state)])
  }

  /** Asks, and applies the log. */
  do(request: Request): string {
    const [verdict] = this.ask(request)
    this.apply()
    return verdict!
  }

  apply(): void {
    while (this.lastApplied < lastIndex(this.log)) {
      this.state = this.machine.apply(this.state, ++this.lastApplied, entryAt(this.log, this.lastApplied)).state
    }
  }

  get estimate(): number {
    return this.admission.memory(this, this.state)!.estimatedBytes
  }

  #add(values: ReadonlyArray<string>): void {
    this.log = replaceAfter(this.log, lastIndex(this.log), values.map((value) => ({ type: "command", term: 1, value })))
  }
}

const open: Request = { type: "open", timeout: 1e9 }
let numbered = 0
const command = (operation: Operation, first?: number): Request => ({
  type: "command",
  session: 1,
  seq: ++numbered,
  first: first ?? numbered,
  operation
})
const put = (key: string, length: number): Request => command({ op: "put", key, value: "x".repeat(length) })
const append = (length: number): Request => command({ op: "append", key: "k", value: "x".repeat(length) })
const swap = (fields: Partial<Swap>): Swap => ({ op: "swap", from: [], to: [], ...fields })

const firstConfig = Join(InitConfig(1), [1])!
const unsharded = (options: Options = {}) => new Leader(mapMachine, (request) => request, [], options)
const sharded = (options: Options = {}) =>
  new Leader<GroupState, GroupRequest>(
    groupMachine(1, 1),
    (request) => ({ type: "serve", shard: 1, request }),
    [{ type: "reconfigure", config: firstConfig, converted: true }],
    options
  )

const tooLong = exceeded.grownValue(limits)
const outOfMemory = /^OOM the state has reached its memory limit of 87500 bytes/
const heap = { heapBytes: 100_000 }

/** Repeats a request until it is refused; how often it was taken, and the refusal. */
const fill = (
  leader: Pick<Leader<unknown, unknown>, "do">,
  request: (n: number) => Request
): readonly [number, string] => {
  for (let n = 0; n < 5000; n++) {
    const verdict = leader.do(request(n))
    if (verdict !== "ok") return [n, verdict]
  }
  throw new Error("nothing was refused")
}

describe.each([["without shards", unsharded], ["with shards", sharded]] as const)("%s", (_, lead) => {
  test("an entry above the limit is refused, and the rest of its batch is taken", () => {
    const from = Array.from({ length: 9 }, (_unused, n) => [`k${n}`, "x".repeat(1000)] as const)
    expect(lead().ask(put("a", 1), command(swap({ from })), put("b", 1))).toEqual(["ok", exceeded.entry(limits), "ok"])
  })

  test("a number that no entry can hold is refused", () => {
    const requests = [command(swap({ lives: [["k", 2 ** 53]] })), command(swap({ until: [["k", 0.5]] })), {
      ...open,
      timeout: -1
    }]
    expect(lead().ask(...requests)).toEqual(requests.map(() => exceeded.number))
  })

  test("appends are taken up to the value limit exactly, whether the earlier ones are applied or not", async () => {
    const step = fc.record({ length: fc.integer({ min: 1, max: 600 }), resets: fc.nat(5).map((n) => n === 0) })
    await fc.assert(fc.property(fc.array(fc.tuple(fc.array(step, { maxLength: 4 }), fc.boolean())), (batches) => {
      const leader = lead()
      let size = 0
      for (const [steps, applies] of batches) {
        const expected = steps.map(({ length, resets }) => {
          if (!resets && size + length > limits.value) return tooLong
          size = resets ? length : size + length
          return "ok"
        })
        expect(leader.ask(...steps.map(({ length, resets }) => resets ? put("k", length) : append(length)))).toEqual(
          expected
        )
        if (applies) leader.apply()
      }
    }))
  })

  test.each([[{}], [{ maxStateBytes: 1000 }], [{ heapBytes: 8000 }]])("a retry is not refused under %o", (options) => {
    const leader = lead(options)
    const request = append(1020)
    leader.inherit(request)
    expect(leader.ask(request)).toEqual(["ok"])
    leader.apply()
    expect(leader.do(request)).toBe("ok")
    expect(leader.do(append(1020))).not.toBe("ok")
    // The session has moved on.
    expect(leader.do(command({ op: "get", key: "none" }))).toBe("ok")
    expect(leader.do(request)).toBe("ok")
    expect(leader.machine.size!.bytes(leader.state as never)).toBe(1021)
  })

  test("the retry of an oversized entry that is in the log waits for its reply", () => {
    const leader = lead()
    const request = put("k", limits.entry)
    leader.inherit(request)
    expect(leader.ask(request)).toEqual(["busy"])
  })

  test.each([[10, /^OOM/], [5000, /^busy$/]])(
    "a full leader does not look past the expiry of many keys: %i keys",
    (count, verdict) => {
      const leader = lead({ maxStateBytes: 10 })
      const keys = Array.from({ length: count }, (_unused, n) => `${n}`)
      leader.inherit(command(swap({ to: keys.map((key) => [key, "x"]), lives: keys.map((key) => [key, 5]) })))
      leader.apply()
      leader.inherit(open, 10)
      expect(leader.ask(put("k", 1))[0]).toMatch(verdict)
      leader.apply()
      expect(leader.do(put("k", 1))).toBe("ok")
    }
  )

  test("a session caches no more replies than a migration carries, until it acknowledges them", () => {
    const leader = lead()
    const first = numbered + 1
    const gets = [put("k", 1000), ...Array.from({ length: 5 }, () => command({ op: "get", key: "k" }, first))]
    expect(leader.ask(...gets)).toEqual(["ok", "ok", "ok", "ok", "busy", "busy"])
    leader.apply()
    expect(leader.do(command({ op: "get", key: "k" }, first + 2))).toBe("ok")
  })

  test("small keys reach the memory limit long before the quota; reads, deletions and sessions go on", () => {
    const leader = lead({ ...heap, maxStateBytes: 20_000 })
    expect(leader.admission.warnings(leader, leader.state as never)).toEqual([])
    const [taken, refusal] = fill(leader, (n) => put(`${n}`.padStart(16), 16))
    expect(refusal).toMatch(outOfMemory)
    expect(taken).toBeGreaterThan(90)
    // In a shard, the last write may also have added a version to the ledger.
    expect(leader.estimate).toBeLessThanOrEqual(87_500 + heapPerEntry)
    expect(leader.admission.warnings(leader, leader.state as never)).toEqual([
      expect.stringContaining("of at most 87500 bytes of heap")
    ])
    expect(leader.admission.warnings(leader, leader.state as never)).toEqual([])
    const key = "0".padStart(16)
    for (
      const request of [
        command({ op: "get", key }),
        command(swap({ lives: [[key, 50]] })),
        command({ op: "delete", key })
      ]
    ) {
      expect(leader.do(request)).toBe("ok")
    }
    leader.do(command({ op: "delete", key: "1".padStart(16) }))
    expect(leader.do(put(key, 16))).toBe("ok")
    expect(leader.do(open)).toBe("ok")
  })

  test("a deletion makes room for a write, though it opens a session", () => {
    const leader = lead(heap)
    fill(leader, (n) => put(`${n}`, 1000))
    for (
      const request of [...Array.from({ length: 7 }, () => open), command({ op: "delete", key: "0" }), put("0", 1000)]
    ) {
      expect(leader.do(request)).toBe("ok")
    }
  })

  test("keys with a TTL fill the memory sooner", () => {
    const [plain] = fill(lead(heap), (n) => put(`${n}`, 1))
    const [expiring] = fill(lead(heap), (n) => command(swap({ to: [[`${n}`, "x"]], lives: [[`${n}`, 1e6]] })))
    expect(plain / expiring).toBeGreaterThan(1.4)
  })

  test("sessions and unacknowledged replies cannot fill the heap", () => {
    const first = numbered + 1
    for (const request of [() => open, () => command({ op: "get", key: "k" }, first)]) {
      const leader = lead(heap)
      expect(fill(leader, request)[1]).toMatch(outOfMemory)
      expect(leader.estimate).toBeLessThanOrEqual(heap.heapBytes)
      expect(leader.do(command({ op: "delete", key: "k" }))).toBe("ok")
    }
  })

  test("a state above the whole heap still opens a session and deletes", () => {
    const leader = lead(heap)
    for (let n = 0; n < 40; n++) leader.inherit(put(`${n}`, 1000))
    leader.apply()
    expect(leader.estimate).toBeGreaterThan(heap.heapBytes)
    expect([leader.do(open), leader.do(command({ op: "delete", key: "0" }))]).toEqual(["ok", "ok"])
  })

  test("writes that are not applied count, but only delay others", () => {
    const leader = lead(heap)
    const verdicts = Array.from({ length: 25 }, () => leader.ask(put("k", 1000))[0])
    expect(verdicts.join(" ")).toMatch(/^(ok ){19}busy( busy)*$/)
    leader.apply()
    expect(leader.do(put("k", 1000))).toBe("ok")
  })

  test("a log that fills the rest of the heap makes a snapshot due; without snapshots it counts as state", () => {
    const leader = lead(heap)
    const isDue = (): boolean => leader.admission.needsSnapshot(leader, leader.state as never)
    for (let n = 0; n < 70; n++) leader.do(put("k", 1000))
    expect(isDue()).toBe(false)
    for (let n = 0; n < 20; n++) leader.do(put("k", 1000))
    expect(isDue()).toBe(true)
    leader.log = compact(leader.log, leader.lastApplied)
    expect(isDue()).toBe(false)
    expect(fill(lead({ ...heap, maxRaftStateBytes: -1 }), () => put("k", 1000))[1]).toMatch(outOfMemory)
  })
})

describe("transactions and migrations", () => {
  const transact = (request: TransactionRequest): GroupRequest => ({ type: "transact", shard: 1, request })
  const prepare = (seq: number, part: Swap): GroupRequest =>
    transact({ type: "prepare", id: `2:1:${seq}`, slot: { session: 2, seq }, swap: part, timeoutMs: 200 })
  const large = swap({ to: [["k", "x".repeat(1000)]] })

  test("an append counts the value of an intent whose commit is not applied", () => {
    const leader = sharded()
    leader.propose(prepare(1, large))
    leader.apply()
    leader.propose(transact({ type: "commit", id: "2:1:1" }))
    expect(leader.ask(append(25), append(24))).toEqual([tooLong, "ok"])
  })

  test("the quota refuses a new transaction, but not the retry or the end of one", () => {
    const leader = sharded({ maxStateBytes: 1000 })
    const decide = transact({ type: "decide", id: "1:1:1", swap: swap({ to: [["l", "x"]] }), participants: [] })
    leader.propose(prepare(1, large), decide)
    leader.apply()
    expect(leader.propose(prepare(1, large), decide, transact({ type: "commit", id: "2:1:1" }), prepare(2, large)))
      .toEqual(["ok", "ok", "ok", expect.stringMatching(/^OOM/)])
  })

  test("an intent that no migration could carry is refused", () => {
    const to = Array.from({ length: 60 }, (_, n) => [`${n}`.padStart(64), ""] as const)
    expect(sharded().propose(prepare(1, swap({ to })))).toEqual([exceeded.entry(limits)])
  })

  test("a retry for a shard that has left is not refused, and the outgoing copy counts until it is dropped", () => {
    const leader = sharded({ ...heap, maxStateBytes: 1000 })
    const request = put("k", 1000)
    leader.do(request)
    const served = leader.estimate
    leader.propose({ type: "reconfigure", config: { ...firstConfig, num: 2, groups: [2], holder: [2] } })
    expect(leader.do(request)).toBe("ok")
    expect(leader.estimate).toBe(served)
    leader.propose({ type: "forget", arrival: { shard: 1, num: 2 } })
    leader.apply()
    expect(leader.estimate).toBe(0)
  })

  test("an incoming shard may use the reserve, and no more", () => {
    const leader = sharded(heap)
    const chunk = (offset: number): GroupRequest => {
      const change = {
        opened: 0,
        time: 0,
        values: Table.tableOf([[`${offset}`, "x".repeat(1000)]]),
        sessions: Table.empty
      }
      return { type: "install", piece: { shard: 1, num: 3, copy: 1, offset, done: false, change } }
    }
    let offset = 0
    while (offset < 50 && leader.propose(chunk(offset++))[0] === "ok") leader.apply()
    expect(leader.estimate).toBeGreaterThan(87_500)
    expect(leader.estimate).toBeLessThanOrEqual(heap.heapBytes)
  })

  test("the estimate that follows each entry equals that of a server which starts from the snapshot", () => {
    // The reserve is too small to hide the sessions.
    const small = { heapBytes: 18_000 }
    const leader = sharded(small)
    const expiring = swap({ to: [["t", "x"]], lives: [["t", 50]] })
    const steps: ReadonlyArray<() => unknown> = [
      () => leader.do(command(expiring)),
      () => leader.do(command({ op: "get", key: "t" }, 1)),
      () => leader.propose(prepare(1, expiring)),
      () => leader.propose(transact({ type: "commit", id: "2:1:1" })),
      () => leader.propose(transact({ type: "decide", id: "1:2:2", swap: large, participants: [1] })),
      () => leader.propose(transact({ type: "forget", id: "1:2:2" })),
      () => leader.do(command({ op: "delete", key: "t" }))
    ]
    const estimates = steps.map((step) => {
      step()
      leader.apply()
      const started = leader.machine.fromPieces([...leader.machine.piecesOf(leader.state, 50)])
      expect(sharded(small).admission.memory(leader, started)!.estimatedBytes).toBe(leader.estimate)
      return leader.estimate
    })
    expect(estimates.slice(1).map((bytes, n) => Math.sign(bytes - estimates[n]!))).toEqual([1, 1, -1, 1, -1, -1])
  })
})

test("the size of V8's old generation is that of the last flag, or the heap limit less the young generation", () => {
  const mebibyte = 2 ** 20
  expect(oldSpaceBytes(320 * mebibyte, "--max-old-space-size=64 --max_old_space_size=128")).toBe(128 * mebibyte)
  expect(oldSpaceBytes(4288 * mebibyte, "")).toBe(4096 * mebibyte)
  expect(oldSpaceBytes(256 * mebibyte, "--max-old-space-size=0")).toBe(192 * mebibyte)
})

test("batches and chunks are capped to fit a frame, and the defaults are not", () => {
  const frame = 64 * 2 ** 20
  expect(settingsWithin(servedSettings, frame)).toEqual(servedSettings)
  expect(settingsWithin({ ...servedSettings, maxBatchBytes: 1e9, chunkSize: 1000 }, frame))
    .toMatchObject({ maxBatchBytes: frame / 4, chunkSize: 128 })
})
