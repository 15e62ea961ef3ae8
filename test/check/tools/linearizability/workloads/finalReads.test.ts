// Goal: without marks, a correct set or counter never fails, and a diverged replica never passes. Method: a simulated
// service with crashing processes, through the function and through a file; and the smallest histories.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { checkWorkload, gSet, pnCounter, verifyFiles } from "../../../../../entries/linearizability.ts"
import type { Operation, Workload } from "../../../../../entries/linearizability.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { seed } from "../../../../support/seed.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"
import { sized } from "../../../../support/tier.ts"

const file = join(temporaryDirectory(), "history.jsonl")

const TIMEOUT = { return: null, output: null }

/** One call after another. A call is `[client, op, key, the value or the output, other fields]`. */
const inTurn = (...calls): ReadonlyArray<Operation> =>
  calls.map(([client, op, key, x, more], i) => ({
    client,
    op,
    key,
    value: op === "read" ? null : x,
    output: op === "read" ? x : null,
    call: 2 * i,
    return: 2 * i + 1,
    ...more
  }))

/**
 * Three threads use the keys of each phase, and then each reads all of them. Earlier reads are stale. A process crashes
 * at a timeout, and its thread gets a new one. With `isDiverged`, one final read misses an acknowledged add.
 * The final reads of a key are concurrent.
 */
const simulated = (random: Random, workload: Workload, phases: Array<Array<string>>, isDiverged: boolean) => {
  const processes = [0, 1, 2]
  const calls = []
  const finals = []
  const outputOf = (added: Array<number>) => workload === gSet ? added : added.reduce((a, b) => a + b, 0)
  for (const keys of phases) {
    const added = new Map(keys.map((key) => [key, [1000]]))
    for (const key of keys) calls.push([processes[0], "add", key, 1000])
    for (let n = 1; n <= 25; n++) {
      const [thread, key, isLost] = [random.below(3), random.of(keys), random.percent(15)]
      const isAdd = random.percent(50)
      if (isAdd && (!isLost || random.percent(50))) added.get(key)!.push(n)
      const x = isAdd ? n : outputOf(added.get(key)!.filter(() => random.percent(60)))
      calls.push([processes[thread], isAdd ? "add" : "read", key, x, isLost ? TIMEOUT : {}])
      if (isLost) processes[thread] += 3
    }
    for (const [key, all] of added) {
      const times = { call: 2 * calls.length, return: 2 * calls.length + 1 }
      for (const process of processes) {
        finals.push([calls.length, all])
        calls.push([process, "read", key, outputOf(all), times])
      }
    }
  }
  const [row, added] = random.of(finals)
  if (isDiverged) calls[row][3] = outputOf(added.slice(1))
  return inTurn(...calls)
}

const verdicts = async (history: ReadonlyArray<Operation>, workload: Workload) => {
  writeFileSync(file, history.map((x) => JSON.stringify(x)).join("\n"))
  return [checkWorkload(history, workload).verdict, (await verifyFiles([file], { model: workload.name })).verdict]
}

describe.for([gSet, pnCounter])("$name", (workload) => {
  const RUNS = sized(60, 1000)

  test.for([
    ["share one final phase", [["a", "b", "c"]]],
    ["are independent", [["a"], ["b"], ["c"]]]
  ])("never fails a correct service whose keys %s, and fails a diverged one", async ([, phases]) => {
    const random = new Random(seed)
    const correct = []
    for (let n = 0; n < RUNS; n++) {
      const history = simulated(random, workload, phases, false)
      const [verdict, ofFile] = await verdicts(history, workload)
      expect(verdict, JSON.stringify(history)).not.toBe("illegal")
      expect(ofFile).toBe(verdict)
      correct.push(verdict)
      const diverged = simulated(random, workload, phases, true)
      expect(await verdicts(diverged, workload), JSON.stringify(diverged)).toEqual(["illegal", "illegal"])
    }
    expect(correct.filter((verdict) => verdict === "ok").length).toBeGreaterThan(RUNS / 2)
  })
})

const [addA, addB] = [[0, "add", "a", 1], [0, "add", "b", 2]]
const finals = (client, a = [1], b = [2]) => [[client, "read", "a", a], [client, "read", "b", b]]
const oldRead = [1, "read", "a", []]
const [lostAdd, lostRead] = [[1, "add", "b", 2, TIMEOUT], [1, "read", "b", null, TIMEOUT]]
const refusedRead = [1, "read", "b", null, { ...TIMEOUT, applied: false }]

test.for([
  ["its process crashed in an update of another key", [addA, oldRead, lostAdd, ...finals(0), ...finals(3)]],
  ["its process crashed in a read of another key", [addA, addB, oldRead, lostRead, ...finals(0)]],
  ["its process stopped early", [addA, oldRead, finals(0)[0]]],
  ["its process got an error", [addA, addB, oldRead, refusedRead, ...finals(0)]],
  ["the next process reads only afterwards", [addA, addB, ...finals(1, []), ...finals(2)]],
  ["its process updated another key", [addA, oldRead, [1, "add", "b", 2], ...finals(2), ...finals(3)]]
])("a read that lacks an element before another read is undecided if %s", ([, calls]) => {
  const { keys, verdict } = checkWorkload(inTurn(...calls), gSet)
  expect(verdict).toBe("unknown")
  expect(keys[0]!.reason).toMatch(
    /^the read of row \d has no mark .* lacks 1, .* read again later.* mark the final reads/
  )
})

test.for([
  ["all true final reads of a key time out", "unknown", [addA, oldRead, lostAdd, finals(0)[1], [
    0,
    "read",
    "a",
    null,
    TIMEOUT
  ]]],
  ["all replicas have converged", "ok", [addA, addB, finals(1)[0], lostRead, ...finals(0)]],
  ["a process reads again, and has then converged", "ok", [addA, oldRead, finals(1)[0]]],
  ["the last read is wrong", "illegal", [addA, finals(0)[0], oldRead]],
  ["one of two concurrent last reads is wrong", "illegal", [addA, [...oldRead, { return: 9 }], finals(0)[0]]],
  ["an earlier read has an element that nobody added", "illegal", [addA, [1, "read", "a", [1, 7]], finals(0)[0]]],
  ["each client times out after a right final read", "ok", [addA, addB, finals(1)[0], lostRead, finals(2)[1], [
    2,
    "read",
    "a",
    null,
    TIMEOUT
  ]]],
  ["a process crashes on the key after a right one", "ok", [addA, finals(1)[0], lostAdd, addB, finals(0)[1]]],
  ["a process crashes on the key after a wrong one", "illegal", [addA, oldRead, lostAdd, addB, finals(0)[1]]],
  ["the first of two replicas has diverged on an earlier key", "unknown", [
    addA,
    oldRead,
    finals(0)[0],
    lostAdd,
    finals(0)[1]
  ]],
  ["a crash follows a wrong marked read", "illegal", [addA, addB, [...oldRead, { final: true }], lostRead, [
    ...finals(0)[0],
    { final: true }
  ]]]
])("if %s, the verdict is %s", ([, verdict, calls]) => {
  expect(checkWorkload(inTurn(...calls), gSet).verdict).toBe(verdict)
})

test.for([[gSet, []], [pnCounter, 0]])("a violation says whether its final read has a mark", ([workload, output]) => {
  const reasonWith = (more) => checkWorkload(inTurn(addA, [1, "read", "a", output, more]), workload).keys[0]!.reason
  expect(reasonWith({})).toMatch(/^the read of row 1 has no mark but counts as final, and /)
  expect(reasonWith({ final: true })).toMatch(/^the read of row 1 is final and /)
})
