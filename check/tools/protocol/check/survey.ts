// A second look at a state graph in which TLC found no violation. It answers what TLC does not: whether a constraint,
// a view or a symmetry has hidden anything, which actions were never enabled, and which properties say less than they
// seem to. It ends as soon as all that is known.
import { errorMessage } from "../../../../src/wire/errors.ts"
import { grouped } from "../../pages/text.ts"
import type { TlcReport } from "../../tlc/Report.ts"
import { labelText, stepOf, withNotes } from "../finding/index.ts"
import type { Finding, Step, Watch } from "../finding/index.ts"
import type { Edge, Spec } from "../spec/index.ts"
import { oneLine } from "../spec/Sources.ts"
import { withDoubts } from "../spec/withDoubts.ts"
import { valueOf } from "../values/index.ts"
import { Merging, names, sectionsText } from "../spec/Model.ts"
import type { Model } from "../spec/Model.ts"
import { UnusedActions } from "./UnusedActions.ts"

const batch = 500
/** The search for an enabled action or a true premise ends after so many states. */
const mostStates = 100_000
/** Under VIEW or SYMMETRY, the properties are evaluated in so many states without that reduction. */
const sampledStates = 2_000

const Reduction = /^(?:VIEW|SYMMETRY)$|CONSTRAINT/

const withNote = (finding: Finding, note: string): Finding => withNotes(finding, [note])

const undecided = (finding: Finding, reason: string): Finding => withDoubts(finding, [{ reason }])

/** A temporal property is about infinite behaviours, which a graph with missing or merged states does not have. */
const hiding = (model: Model, keyword: RegExp): string =>
  `${sectionsText(model, keyword) || "the configuration"} can hide one of a temporal property`

function checkLimits(watch: Watch): void {
  const stopped = watch.reached({})
  if (stopped !== undefined) throw new Error(stopped.title)
}

/** A violation of an invariant or a step property that VIEW or SYMMETRY has hidden, near the initial states. */
async function hiddenViolation(spec: Spec, watch: Watch): Promise<Pick<Finding, "behaviour" | "property"> | undefined> {
  const reachedBy = new Map<number, { readonly edge: Edge; readonly from: number | undefined }>()
  const pathTo = ({ label, to }: Edge, from: number | undefined): Array<Step> => {
    const before = from === undefined ? undefined : reachedBy.get(from)!
    return [...before ? pathTo(before.edge, before.from) : [], stepOf(label, valueOf(to) as object)]
  }
  const queue: Array<number> = []
  let sources: ReadonlyArray<number> = []
  let edges: ReadonlyArray<ReadonlyArray<Edge>> = [await spec.init({ properties: true })]
  for (let done = 0; edges.length > 0;) {
    for (const [k, outgoing] of edges.entries()) {
      for (const edge of outgoing) {
        if (edge.violates !== undefined) return { behaviour: pathTo(edge, sources[k]), property: edge.violates }
        if (!edge.inside || reachedBy.has(edge.to)) continue
        reachedBy.set(edge.to, { edge, from: sources[k] })
        queue.push(edge.to)
      }
    }
    checkLimits(watch)
    sources = queue.slice(done, Math.min(done + batch, sampledStates))
    done += sources.length
    edges = sources.length === 0 ? [] : await spec.next(sources, { properties: true })
  }
  return undefined
}

/** TLC's graph, breadth first. With `mustBeWhole`, the search goes on until a state is cut off or merged. */
async function walk(spec: Spec, model: Model, unused: UnusedActions, mustBeWhole: boolean, watch: Watch) {
  const queue: Array<number> = []
  /** The state that stands for each class. */
  const classes = new Map<number, number>()
  let loss: string | undefined
  const add = ({ inside, label, sameAs, to }: Edge): void => {
    const first = classes.get(sameAs || to)
    if (!inside) loss ??= `${hiding(model, /CONSTRAINT/)}: it cuts off a step ${labelText(label)}`
    else if (first === undefined) queue.push(to)
    else if (first !== to) loss ??= `${hiding(model, Merging)}: it merges different states`
    if (inside && first === undefined) classes.set(sameAs || to, to)
  }
  for (const edge of await spec.init()) add(edge)
  let done = 0
  let premises = await spec.unmetPremises!([])
  const seeks = () => unused.names.length + premises.length > 0 && done < mostStates
  while (done < queue.length && (seeks() || (mustBeWhole && loss === undefined))) {
    checkLimits(watch)
    const states = queue.slice(done, done + batch)
    const steps = async () => (await spec.next(states, { names: unused.operators })).flat()
    let edges = await steps()
    for (const edge of edges) add(edge)
    // A step has one name, and may pass through further actions.
    while (unused.see(edges) && unused.names.length > 0) edges = await steps()
    if (premises.length > 0) premises = await spec.unmetPremises!(states)
    done += states.length
  }
  return { loss, premises, done, isWhole: done === queue.length }
}

async function look(finding: Finding, report: TlcReport, model: Model, spec: Spec, watch: Watch): Promise<Finding> {
  const description = await spec.describe()
  const merges = description.view || description.symmetry
  // Only TLC's own search has the values of TLCGet, such as its depth.
  const hasRegisters = (keyword: RegExp) => model.definitions.reachedFrom(names(model, keyword)).has("TLCGet")
  const hidden = merges && !hasRegisters(/./) ? await hiddenViolation(spec, watch) : undefined
  if (hidden !== undefined) {
    const title = `${hidden.property} is false, which ${sectionsText(model, Merging)} hides from TLC`
    return { ...finding, verdict: "violated", title, ...hidden }
  }
  const mustBeWhole = report.liveness === true && (merges || description.constraint)
  if (mustBeWhole && hasRegisters(Reduction)) return undecided(finding, hiding(model, Reduction))
  const unused = new UnusedActions(model, description)
  const { done, isWhole, loss, premises } = await walk(spec, model, unused, mustBeWhole, watch)
  const never = isWhole ? "were never enabled" : `were not enabled in the first ${grouped(done)} states`
  const [holds, where] = isWhole && loss === undefined
    ? ["holds", "no explored state"]
    : ["may hold", `none of the first ${grouped(done)} states`]
  const initial = finding.verdict === "holds" ? description.onlyInitial ?? [] : []
  const noted = withNotes(finding, [
    ...unused.names.length > 0 ? [`These actions ${never}: ${unused.names.join(", ")}.`] : [],
    ...premises.map(({ place, property, text }) =>
      `An implication in ${property} ${holds} vacuously: ${oneLine(text, 200)} at ${place} is true in ${where}.`
    ),
    ...initial.length > 0
      ? [`These parts of a PROPERTY lack [], and apply only to the initial states: ${initial.join(", ")}.`]
      : []
  ])
  if (!mustBeWhole) return noted
  if (loss !== undefined) return undecided(noted, loss)
  if (done !== report.distinct) return undecided(noted, hiding(model, Reduction))
  return withNote(noted, `No state was cut off or merged by ${sectionsText(model, Reduction)}.`)
}

/** The finding of a search that holds, after the second look. If that fails, only a verdict that needs it changes. */
export async function surveyed(
  finding: Finding,
  report: TlcReport,
  model: Model,
  open: () => Spec,
  watch: Watch
): Promise<Finding> {
  /** The finding with the doubts about its state predicates, once these are known. */
  let screened = names(model, /^PROPERT/).length === 0 ? finding : undefined
  const without = ({ limit, title }: Pick<Finding, "limit" | "title">): Finding => {
    const noted = withNote(
      screened ?? finding,
      `The search for unused actions and hidden states did not finish: ${title}`
    )
    const reasons = [
      ...report.liveness === true && sectionsText(model, Reduction) !== "" ? [hiding(model, Reduction)] : [],
      ...screened === undefined
        ? ["a PROPERTY may be a state predicate, which TLC checks only in the initial states"]
        : []
    ]
    return withDoubts(noted, reasons.map((reason) => ({ reason, ...limit && { limit } })))
  }
  const survey = async (spec: Spec): Promise<Finding> => {
    screened = withDoubts(finding, await spec.statePredicates!())
    return look(screened, report, model, spec, watch)
  }
  let spec: Spec | undefined
  try {
    spec = open()
    const ended = await watch.race(survey(spec), () => finding.counts)
    return "stopped" in ended ? without(ended.stopped) : ended.value
  } catch (error) {
    return without({ title: errorMessage(error) })
  } finally {
    await spec?.close()
  }
}
