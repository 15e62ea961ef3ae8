/** Random executions of a transaction's coordinator, and of the controller's tasks. */
import type { Operation } from "../../../src/kv/Map.ts"
import * as Configs from "../../../src/shards/Configs.ts"
import * as Controller from "../../../src/shards/Controller.ts"
import * as Coordinator from "../../../src/shards/Coordinator.ts"
import { votes } from "../../../src/shards/Intents.ts"
import type { Value } from "../../models/proof/concrete/index.ts"
import type { Draw } from "./Draw.ts"
import { omitted, optional, plain, rulesOf } from "./Rules.ts"
import type { Caller } from "./Rules.ts"
import { changeValue, configValue, idValue } from "./storeValues.ts"

const coordinator = (m: Coordinator.Coordinator): Value => ({ ...m, id: idValue(m.id) })

export const runCoordinator = (caller: Caller, draw: Draw): void => {
  const rules = rulesOf(caller, { module: "Coordinator", constants: {} }, Coordinator, {
    Begin: [[idValue, plain], coordinator],
    RecoverIntent: [[idValue, plain], coordinator],
    RecoverRecord: [[idValue, plain], coordinator],
    Wanted: [[coordinator], plain],
    Step: [[coordinator, plain], coordinator]
  })
  for (let seq = 1; seq <= 8; seq++) {
    const id = `12:7:${seq}`
    const others = draw.subset([2, 3, 10])
    let m = draw.weighted(
      [4, () => rules.Begin(id, [1, ...others])],
      [2, () => rules.RecoverIntent(id, 1)],
      [1, () => rules.RecoverRecord(id, others)]
    )
    for (let isDone = false, n = 0; !isDone && n < 20; n++) {
      isDone = m.phase === "done"
      const isYes = draw.percent(m.phase === "decide" || m.phase === "settle" ? 20 : 70)
      const type = isYes ? "yes" : draw.of([...votes, "refused", "timeout", "interrupt"] as const)
      m = rules.Step(m, { type, shard: draw.of(rules.Wanted(m)) ?? 1 })
    }
  }
}

/** A change that may be refused, or name a shard that does not exist. */
export const anyChange = (draw: Draw, groups: ReadonlyArray<Configs.GroupId>, shards: number): Configs.Wish =>
  draw.percent(35)
    ? { type: "move", shard: draw.between(0, shards + 1), group: draw.of(groups) }
    : { type: draw.of(["join", "leave"] as const), groups: draw.list(2, () => draw.of(groups)) }

/** The code stores a configuration as JSON, under its number as text. */
const stored = (value: Value): Value =>
  typeof value === "string" ? configValue(JSON.parse(value) as Configs.Config) : value
const operation = (o: Operation): Value =>
  plain({ ...o, ..."key" in o && { key: Number(o.key) }, ..."to" in o && { to: stored(o.to) } })
const event = (e: Controller.TaskEvent): Value => e.type === "reply" ? { ...e, response: stored(e.response) } : e
const task = (t: Controller.Task): Value => ({ ...t, wish: changeValue(t.wish), known: configValue(t.known) })

export const runController = (caller: Caller, draw: Draw, shards: number): void => {
  const scope = { module: "Controller", constants: { Shards: () => shards } }
  const rules = rulesOf(
    caller,
    scope,
    { ...Configs, ...Controller },
    {
      InitConfig: [[omitted], configValue],
      Begin: [[changeValue, configValue], task],
      Wanted: [[task], optional(operation)],
      Step: [[task, event], task]
    }
  )
  const configs = [rules.InitConfig(shards)]
  const replyTo = ({ known, phase }: Controller.Task): Controller.TaskEvent => {
    if (draw.percent(10)) return { type: draw.of(["failure", "timeout"] as const) }
    const next = configs[known.num + 1]
    return { type: "reply", response: phase === "write" ? draw.percent(85) : next ? JSON.stringify(next) : null }
  }
  for (let n = 0; n < 12; n++) {
    const change = draw.percent(10) ? null : anyChange(draw, [1, 2, 3, 4, 10], shards)
    let t = rules.Begin(change, draw.of(configs.slice(-2)))
    while (rules.Wanted(t) !== undefined) t = rules.Step(t, replyTo(t))
    configs[t.known.num] = t.known
  }
}
