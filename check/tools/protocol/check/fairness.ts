// A specification whose fairness no behaviour satisfies has every temporal property. The usual cause is a fair action
// that Next lacks. Fairness of Next's own actions is always satisfiable, and needs no further run.
import type { TlcReport } from "../../tlc/Report.ts"
import { names } from "../spec/Model.ts"
import type { Model } from "../spec/Model.ts"
import { impossible } from "./reruns.ts"
import type { Rerun } from "./reruns.ts"

const Relation = /\[ \] \[ (.*?) \] _/g

/** Whether the specification has a prime, `<>` or `~>` outside its next-state relation. */
function mayBeUnsatisfiable(model: Model): boolean {
  const { definitions } = model
  const formulasOf = (name: string) => definitions.bodies(name).map((body) => body.join(" "))
  const used = [...definitions.reachedFrom(names(model, /^SPECIFICATION$/))]
  const relations = used.flatMap(formulasOf).flatMap((formula) => [...formula.matchAll(Relation)])
  const inNext = definitions.reachedFrom(relations.flatMap(([, relation]) => relation!.split(" ")))
  return used.filter((name) => !inNext.has(name)).flatMap(formulasOf)
    .some((formula) => /(?:^| )(?:'|< >|~ >)(?: |$)/.test(formula.replace(Relation, "")))
}

/** `report` is that of a complete search without a violation. */
export async function hasNoBehaviour(report: TlcReport, model: Model, rerun: Rerun): Promise<boolean> {
  if (report.liveness !== true || !mayBeUnsatisfiable(model)) return false
  return (await rerun([impossible], report.distinct))?.outcome === "ok"
}
