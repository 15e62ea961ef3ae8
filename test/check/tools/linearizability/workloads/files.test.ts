// Goal: the workloads are checked from files as their tools write them. Method: small files in each format.
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { verifyFiles } from "../../../../../entries/linearizability.ts"
import type { HistoryReport, VerifyOptions } from "../../../../../entries/linearizability.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const directory = temporaryDirectory()

const example = (name: string): string =>
  readFileSync(new URL(`../../../../../examples/workloads/${name}`, import.meta.url), "utf8")

const verify = async (text: string, options?: VerifyOptions): Promise<HistoryReport> => {
  writeFileSync(join(directory, "history"), text)
  return (await verifyFiles([join(directory, "history")], options)).histories[0]!
}

/** Jepsen's log of operations, one after the other: process, f, argument, and the type and value of the completion. */
const log = (...operations: ReadonlyArray<readonly [number, string, string, string, string]>): string =>
  operations.map(([process, f, value, type, reply]) =>
    `${process}\t:invoke\t:${f}\t${value}\n${process}\t:${type}\t:${f}\t${reply}\n`
  ).join("")

test("the bank is recognized, and --init states its total", async () => {
  const reason = "the reads disagree on the total: 95 in the read of line 4, 100 in the read of line 1 and 1 more"
  expect(await verify(example("bank.edn"))).toMatchObject({ model: "bank", verdict: "illegal", bad: [{ reason }] })
  const balanced = example("bank.edn").replace("0 55, 1 40", "0 55, 1 45")
  expect(await verify(balanced)).toMatchObject({ verdict: "ok", notes: [expect.stringContaining("inferred")] })
  expect((await verify(balanced, { init: 100 })).verdict).toBe("ok")
  expect((await verify(balanced, { init: 101 })).verdict).toBe("illegal")
})

test("IDs that are pairs are not taken for keys with values", async () => {
  expect(await verify(example("unique-ids.edn"))).toMatchObject({ model: "unique-ids", keys: 1, verdict: "ok" })
  expect((await verify(example("unique-ids.edn").replace('"n1"', '"n0"'))).verdict).toBe("illegal")
})

test("IDs beyond 2^53 that differ in their last digit are different", async () => {
  const ids = (last: string) =>
    log([0, "generate", "nil", "ok", "1900000000000000001"], [0, "generate", "nil", "ok", last])
  expect((await verify(ids("1900000000000000002"))).verdict).toBe("ok")
  expect((await verify(ids("1900000000000000001"))).verdict).toBe("illegal")
})

test("only marked reads are final where a file has marks, in EDN, JSON and JSON lines", async () => {
  const events = [[0, "add", 2, 2], [1, "read", null, 0], [0, "read", null, 2]].flatMap((
    [process, f, value, reply],
    i
  ) =>
    [{ type: "invoke", value }, { type: "ok", value: reply }].map((event) => ({
      process,
      f,
      ...event,
      "final?": i === 2
    }))
  )
  const edn = events.map((e) =>
    `{:process ${e.process} :type :${e.type} :f :${e.f} :value ${e.value ?? "nil"} :final? ${e["final?"]}}`
  )
  const lines = [["add", 2, null], ["read", null, 0], ["read", null, 2]].map(([op, value, output], i) =>
    JSON.stringify({ client: i, op, key: "c", value, call: 2 * i, return: 2 * i + 1, output, final: i === 2 })
  )
  for (const text of [edn.join("\n"), JSON.stringify(events), lines.join("\n")]) {
    expect((await verify(text, { model: "g-counter" })).verdict).toBe("ok")
    expect((await verify(text.replace(/true/g, "false"), { model: "g-counter" })).verdict).toBe("unknown")
  }
})

test("in a log, the last read of each process is final", async () => {
  const text = log([0, "add", "1", "ok", "1"], [0, "read", "nil", "ok", "[1]"], [1, "read", "nil", "ok", "[]"])
  expect((await verify(text, { model: "g-set" })).verdict).toBe("illegal")
  expect((await verify(text + log([1, "read", "nil", "ok", "#{1}"]), { model: "g-set" })).verdict).toBe("ok")
})

test("independent sets are checked key by key", async () => {
  const text = log([0, "add", "[1 5]", "ok", "[1 5]"], [0, "add", "[2 6]", "ok", "[2 6]"])
    + log([0, "read", "[1 nil]", "ok", "[1 #{5}]"], [0, "read", "[2 nil]", "ok", "[2 #{}]"])
  expect(await verify(text, { model: "g-set" })).toMatchObject({ keys: 2, bad: [{ key: "2" }] })
})

test.each([
  ["bank", log([0, "transfer", "{:from 0, :to 1, :amount 1}", "ok", "nil"], [0, "read", "nil", "fail", "nil"])],
  ["unique-ids", log([0, "generate", "nil", "info", "nil"])],
  ["broadcast", log([0, "read", "nil", "ok", "[]"], [0, "broadcast", "1", "ok", "1"])],
  ["pn-counter", log([0, "add", "1", "ok", "1"])]
])("%s is undecided without a read to judge", async (model, text) => {
  expect(await verify(text, { model })).toMatchObject({ verdict: "unknown", nothing: expect.any(String) })
})

test("options of linearizability are refused for a workload", async () => {
  await expect(verify(example("bank.edn"), { consistency: "sequential" })).rejects.toThrow(/--consistency/)
  await expect(verify(example("bank.edn"), { staleBound: 5 })).rejects.toThrow(/--stale-bound/)
})

test("the labs' operations are read with their versions and errors", async () => {
  const text = example("versioned-kv.json")
  expect(await verify(text)).toMatchObject({ model: "versioned-kv", verdict: "ok" })
  expect((await verify(text.replace('"Value":"a","Version":1', '"Value":"a","Version":2'))).verdict).toBe("illegal")
  const stale = await verify(
    text.replace("ErrMaybe", "OK").replace('"a","Version":1,"Err":"OK"', '"","Version":0,"Err":"ErrNoKey"')
  )
  expect(stale.bad).toMatchObject([{ reason: expect.stringMatching(/stale read: .*get.* old value null, .*put/) }])
  const twice = await verify(text.replace("ErrMaybe", "OK").replace("ErrVersion", "OK"))
  expect(twice.bad).toMatchObject([{ reason: expect.stringContaining('it conflicts with client 1\'s put("b", 0)') }])
})

test("a Put with ErrMaybe writes if its version is current throughout; a Put that never returns need not", async () => {
  const [, get, put] = example("versioned-kv.json").split("\n") as [string, string, string]
  const later = get.replace('"Call":1,', '"Call":50,').replace('"Return":5},', '"Return":60}')
  expect((await verify(`[${put}${later}]`)).verdict).toBe("illegal")
  expect((await verify(`[${put.replace('"Return":40', '"Return":null')}${later}]`)).nothing).toMatch(/^no update/)
})

test.each([
  ["ErrVersion", "ErrWrongLeader", /:4: the output of put must be "OK"/],
  ["ErrNoKey", "ErrMaybe", /:2:1: the Err of a Get/],
  ['"Op":1', '"Op":2', /:3:1: Op 2 is neither/],
  ['"Op":1', '"Op":0', /:3:1: this Get \(Op 0\) is given a Value/],
  ['"Op":1', '"Op":1,"Shard":3', /:3:1: .* no field "shard"/]
])("the labs' operations are refused with %s replaced by %s", async (from, to, message) => {
  await expect(verify(example("versioned-kv.json").replace(from, to))).rejects.toThrow(message)
})
