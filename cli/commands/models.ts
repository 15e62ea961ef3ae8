/** `lockstep models`: what there is to explore, and what is pinned for it. */
import * as Effect from "effect/Effect"
import * as Command from "effect/cli/Command"
import { boundsOf } from "../../check/models/compare/Bounds.ts"
import { everyModel, knownStates } from "../../check/models/table/load.ts"
import type { ModelSpec } from "../../check/models/table/Table.ts"
import { json, result } from "../common/results.ts"
import { table, wrap } from "../../check/tools/pages/text.ts"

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
  count(knownStates(model)),
  count(model.pinned?.generated),
  count(model.pinned?.depth),
  model.pinned === undefined ? "-" : model.pinned.edges ? "states, edges" : "numbers",
  model.pinned === undefined ? "-" : `${model.pinned.seconds.toFixed(1)} s`
]

const width = 100

/** A text within the width. Continuation lines are indented. */
const wrapped = (indent: string, text: string): Array<string> =>
  wrap(text.split(" "), width - 4).map((line, n) => `${n === 0 ? indent : "    "}${line}`)

const details = (model: ModelSpec): Array<string> => [
  ...wrapped("", `${model.name}: ${model.about}`),
  ...Object.entries({
    "bounds": bounds(model),
    "starts after": model.root.join("; "),
    "must reach": model.mustReach.join(", ")
  }).flatMap(([label, text]) => text === "" ? [] : wrapped("  ", `${label}: ${text}`))
]

export const models = Command.make("models", { json }, (flags) =>
  Effect.gen(function*() {
    const all = everyModel()
    const head = ["model", "layer", "servers", "distinct", "generated", "depth", "equal in", "TLC"]
    yield* result(flags.json, all, [table(head, all.map(row)), "", ...all.flatMap(details)].join("\n"))
  }))
