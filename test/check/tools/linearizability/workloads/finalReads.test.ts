// Goal: without marks, a correct set or counter with several keys passes, and a diverged replica fails. Method: a
// simulated service with crashing processes, through the function and through a file; and the smallest histories.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { checkWorkload, gSet, pnCounter, verifyFiles } from "../../../../../check/tools/linearizability/index.ts"
import type { Operation, Workload } from "../../../../../check/tools/linearizability/index.ts"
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
    for (const process of processes) {
      for (const [key, all] of added) {
        finals.push([calls.length, all])
        calls.push([process, "read", key, outputOf(all)])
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

  test("passes a correct service whose keys share one final phase, and fails a diverged one", async () => {
    const random = new Random(seed)
    for (let n = 0; n < RUNS; n++) {
      for (const [isDiverged, verdict] of [[false, "ok"], [true, "illegal"]] as const) {
        const history = simulated(random, workload, [["a", "b", "c"]], isDiverged)
        expect(await verdicts(history, workload), JSON.stringify(history)).toEqual([verdict, verdict])
      }
    }
  })

  test("fails a diverged key among independent ones, and decides every run", async () => {
    const random = new Random(seed)
    for (let n = 0; n < RUNS; n++) {
      for (const [isDiverged, verdict] of [[false, "ok"], [true, "illegal"]] as const) {
        const history = simulated(random, workload, [["a"], ["b"], ["c"]], isDiverged)
        expect(await verdicts(history, workload), JSON.stringify(history)).toEqual([verdict, verdict])
      }
    }
  })
})

const [addA, addB] = [[0, "add", "a", 1], [0, "add", "b", 2]]
const finals = (client, a = [1], b = [2]) => [[client, "read", "a", a], [client, "read", "b", b]]
const oldRead = [1, "read", "a", []]
const [lostAdd, lostRead] = [[1, "add", "b", 2, TIMEOUT], [1, "read", "b", null, TIMEOUT]]

test.for([
  ["its process crashed in an update of another key", [addA, oldRead, lostAdd, ...finals(0), ...finals(3)]],
  ["its process crashed in a read of another key", [addA, addB, oldRead, lostRead, ...finals(0)]],
  ["its process updated another key", [addA, oldRead, [1, "add", "b", 2], ...finals(2), ...finals(3)]]
])("an old read is not final if %s, and a note says so", ([, calls]) => {
  const { keys, verdict } = checkWorkload(inTurn(...calls), gSet)
  expect(verdict).toBe("ok")
  expect(keys[0]!.notes).toContainEqual(expect.stringContaining("do not count as final"))
})

test.for([[[]], [finals(3)]])("an error reply excuses an old read, and the note calls it an error", ([later]) => {
  const refusedRead = [1, "read", "b", null, { ...TIMEOUT, applied: false }]
  const { keys, verdict } = checkWorkload(inTurn(addA, addB, oldRead, refusedRead, ...finals(0), ...later), gSet)
  expect(verdict).toBe("ok")
  expect(keys[0]!.notes).toContainEqual(expect.stringContaining("or ended with an error or a timeout"))
})

test.for([
  ["all true final reads of a key time out", "unknown", [addA, oldRead, lostAdd, finals(0)[1], [
    0,
    "read",
    "a",
    null,
    TIMEOUT
  ]]],
  ["the first client's first final read is wrong", "illegal", [addA, addB, ...finals(1, []), ...finals(2)]],
  ["the first client's last final read is wrong", "illegal", [addA, addB, ...finals(1, [1], []), ...finals(2)]],
  ["each client times out after a right final read", "ok", [addA, addB, finals(1)[0], lostRead, finals(2)[1], [
    2,
    "read",
    "a",
    null,
    TIMEOUT
  ]]],
  ["a process crashes on the key after a right one", "ok", [addA, finals(1)[0], lostAdd, addB, finals(0)[1]]],
  ["a process crashes on the key after a wrong one", "illegal", [addA, oldRead, lostAdd, addB, finals(0)[1]]],
  ["the first of two replicas has diverged on an earlier key", "illegal", [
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
