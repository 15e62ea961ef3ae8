/** Random calls of the rules of Redis's WATCH, on the states and commands of a random execution of the store. */
import { apply, InitKV } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import * as WatchedKeys from "../../../src/kv/WatchedKeys.ts"
import { setOf } from "../../models/proof/concrete/index.ts"
import type { Value } from "../../models/proof/concrete/index.ts"
import type { Draw } from "./Draw.ts"
import { anyKey, requestFor, swapFor, timeFor } from "./requests.ts"
import { plain, rulesOf } from "./Rules.ts"
import type { Caller } from "./Rules.ts"
import { allKeys, functionOf, kvValue, storeConstants } from "./storeValues.ts"

const keySet = (written: WatchedKeys.Written): Value =>
  setOf(typeof written === "function" ? allKeys.filter(written) : written)

const byKey = (of: (key: string) => unknown): Value => functionOf(allKeys.map((key) => [key, plain(of(key))]))

export const runWatchedKeys = (caller: Caller, draw: Draw): void => {
  const rules = rulesOf(caller, { module: "WatchedKeys", constants: storeConstants }, WatchedKeys, {
    WrittenBy: [[kvValue, plain, plain], keySet],
    HasSkipped: [[plain, plain], plain],
    Sight: [[kvValue, plain, plain], plain],
    IsUnchanged: [[plain, plain], plain],
    Conditional: [[plain, plain], plain],
    Proposed: [[plain, byKey, byKey], plain]
  })
  const anyVersion = (): string => draw.percent(80) ? "1" : "2"
  let kv = InitKV
  for (let index = 1; index <= 20; index++) {
    const drawn = requestFor(draw, kv, Table.keys(kv.sessions))
    const request = drawn.type === "command" && draw.percent(5)
      ? { ...drawn, operation: { op: "clear" } as const }
      : drawn
    const sightings = [anyKey(draw), ...draw.list(2, () => anyKey(draw))].map((key) => rules.Sight(kv, key, "1"))
    const after = apply(kv, index, { time: timeFor(draw, kv), request })
    if (request.type === "command") rules.WrittenBy(kv, request, after.reply)
    kv = after.kv
    rules.HasSkipped(draw.near(index), index)
    rules.IsUnchanged(sightings[0]!, rules.Sight(kv, sightings[0]!.key, anyVersion()))
    const versions = new Map(allKeys.map((key) => [key, draw.percent(90) ? anyVersion() : null]))
    const ahead = draw.list(1, () => anyKey(draw))
    const swap = rules.Conditional(swapFor(draw, kv, () => anyKey(draw)), sightings)
    rules.Proposed(swap, (key) => versions.get(key)!, (key) => ahead.includes(key))
  }
}
