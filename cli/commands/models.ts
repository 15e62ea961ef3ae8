/** `lockstep models`: what there is to explore, and what is pinned for it. */
import * as Effect from "effect/Effect"
import * as Command from "effect/cli/Command"
import { boundsOf } from "../../check/models/Bounds.ts"
import { loadModels } from "../../check/models/load.ts"
import type { ModelSpec } from "../../check/models/Table.ts"
import { json, result } from "../common/results.ts"
import { table } from "../../check/tools/pages/text.ts"

const count = (n: number | undefined) => n === undefined ? "-" : n.toLocaleString("en")

/** Of these there is one in most models. */
const mostlyOne = ["values", "together", "clients", "clocks"]

/** What a model is bounded by, besides servers, which have a column; what goes without saying is left out. */
const bounds = (model: ModelSpec): string =>
  [
    ...Object.entries(boundsOf(model))
      .filter(([name, n]) => name !== "servers" && n > (mostlyOne.includes(name) ? 1 : 0))
      .map(([name, n]) => `${name} ${n}`),
    ...(model.layer !== "raft" ? [] : [
      ...(model.settings.preVote ? ["pre-vote"] : []),
      ...(model.settings.checkQuorum ? ["check-quorum"] : []),
      ...(model.prune ? [] : ["unpruned"]),
      ...(model.applyAlone ? ["apply alone"] : [])
    ])
  ].join(", ")

const row = (model: ModelSpec): Array<string> => [
  model.name,
  model.layer,
  String(boundsOf(model)["servers"] ?? "-"),
  bounds(model),
  count(model.pinned?.distinct),
  count(model.pinned?.generated),
  count(model.pinned?.depth),
  model.pinned === undefined ? "-" : model.pinned.edges ? "states, edges" : "numbers",
  model.pinned === undefined ? "-" : `${model.pinned.seconds.toFixed(1)} s`
]

export const models = Command.make("models", { json }, (flags) =>
  Effect.gen(function*() {
    const all = loadModels()
    const details = all.map((m) =>
      [
        `${m.name}: ${m.about}`,
        ...(m.root.length === 0 ? [] : [`  starts after: ${m.root.join("; ")}`]),
        `  must reach: ${m.mustReach.join(", ")}`
      ].join("\n")
    )
    const head = ["model", "layer", "servers", "bounds", "distinct", "generated", "depth", "equal in", "TLC"]
    yield* result(flags.json, all, `${table(head, all.map(row))}\n\n${details.join("\n")}`)
  }))
