// Goal: the judge of watchers accepts what the promise of a watch allows, and names each way of breaking it.
import { describe, expect, it } from "vitest"
import type { ShardState } from "../../../../../check/runs/simulation/system/AppliedStates.ts"
import { judgeViews } from "../../../../../check/runs/simulation/system/ViewCheck.ts"
import type { View } from "../../../../../check/runs/simulation/system/ViewCheck.ts"
import { InitKV } from "../../../../../src/kv/Sessions.ts"
import * as Table from "../../../../../src/kv/Table.ts"

type Keys = Readonly<Record<string, string>>

const state = (at: number, keys: Keys, era = 0): ShardState => ({
  era,
  at,
  group: 1,
  content: { opened: 0, kv: { ...InitKV, data: Table.tableOf(Object.entries(keys)) } }
})

/** A transaction writes both keys at 20. A restore at 40 returns to the state of 10. */
const states = [
  state(0, {}),
  state(10, { ka: "1", other: "x" }),
  state(20, { ka: "2", kb: "2", "\0lock ka": "x" }),
  state(30, { kb: "2" }),
  state(41, { ka: "1" }, 1),
  state(50, {}, 1)
]

const view = (at: number, keys: Keys, more: Partial<View> = {}): View => ({
  at,
  entries: new Map(Object.entries(keys)),
  restored: false,
  ...more
})

const verdict = (views: ReadonlyArray<View>, prefix = "k", era = 0): string | undefined =>
  judgeViews([{ name: "w", prefix, era, views }], { shards: [states], restores: [40] }, () => {})?.property

describe("The judge of views", () => {
  it("accepts merged writes, and an earlier state that says restored", () => {
    expect(verdict([view(5, {}), view(35, { kb: "2" }), view(45, { ka: "1" }, { restored: true }), view(55, {})]))
      .toBeUndefined()
  })

  it("rejects half a transaction, a reserved key, and a state that is still to come", () => {
    expect(verdict([view(25, { ka: "1", kb: "2" })])).toBe("ViewIsReal")
    expect(verdict([view(25, { ka: "2", kb: "2", "\0lock ka": "x" })], "")).toBe("ViewIsReal")
    expect(verdict([view(25, { kb: "2" })])).toBe("ViewIsReal")
  })

  it("rejects an earlier state, also across a restore that the view does not mention", () => {
    expect(verdict([view(31, { kb: "2" }), view(35, { ka: "1" })])).toBe("ViewNeverBack")
    expect(verdict([view(31, { kb: "2" }), view(45, { ka: "1" })])).toBe("ViewNeverBack")
    expect(verdict([view(45, { kb: "2" })], "k", 1)).toBe("ViewNeverBack")
  })

  it("rejects changes that are not the difference, and restored without a restore", () => {
    const first = view(15, { ka: "1" }, { changes: [{ key: "ka", value: "1" }] })
    const second = (...changes: NonNullable<View["changes"]>) => view(35, { kb: "2" }, { changes })
    const [gone, added] = [{ key: "ka", value: null }, { key: "kb", value: "2" }]
    expect(verdict([first, second(gone, added)])).toBeUndefined()
    expect(verdict([first, second(added)])).toBe("UpdatesFit")
    expect(verdict([first, second(gone, added, { key: "kc", value: null })])).toBe("UpdatesFit")
    expect(verdict([first, { ...second(gone, added), restored: true }])).toBe("UpdatesFit")
  })
})
