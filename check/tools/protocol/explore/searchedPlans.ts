/** Draws paths from the tree of a search, as plans for walks. */
import { Random } from "../../support/Random.ts"
import { areEqual } from "../twin/Hash.ts"
import type { State, Twin } from "../twin/index.ts"
import type { Frontier } from "./Frontier.ts"
import { choicesOf } from "./moves.ts"
import type { Move, Plan } from "./moves.ts"

/** The paths end at about so many nodes, which are evenly spaced. */
const mostEnds = 4096

const planOf = <S extends object>(twin: Twin<S>, path: ReadonlyArray<State<S>>): Plan => ({
  start: twin.starts.findIndex((start) => areEqual(start, path[0]!)),
  moves: path.slice(1).flatMap((to, k): ReadonlyArray<Move> => {
    const steps = twin.callers.find(({ name }) => name === to.call![0])!.at(path[k]!)
    const outcome = choicesOf(path[k]!, steps).get(to.label)?.findIndex((step) => areEqual(step, to)) ?? -1
    // A walk takes no step that changes only an order.
    return outcome < 0 ? [] : [[to.label, outcome]]
  })
})

/**
 * The actions take turns as the last step of a path, because the action that depends on an order may have few steps.
 * The plans never end, unless the tree has no step.
 */
export function* searchedPlans<S extends object>(twin: Twin<S>, frontier: Frontier<S>): Generator<Plan> {
  const random = new Random(1)
  const spacing = Math.ceil(frontier.size / mostEnds)
  const ends = Array.from({ length: Math.ceil(frontier.size / spacing) }, (_, k) => frontier.size - 1 - k * spacing)
  const endsByAction = Map.groupBy(ends, (node) => frontier.actionTo(node))
  endsByAction.delete(undefined)
  while (endsByAction.size > 0) {
    for (const nodes of endsByAction.values()) yield twin.guarded(() => planOf(twin, frontier.pathTo(random.of(nodes))))
  }
}
