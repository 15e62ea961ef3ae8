/** The steps that are possible in a state of a model, each with the scenario line that selects it. */
import { canonical } from "../../../tools/explorer/Intern.ts"
import type { LocalStep } from "../../../tools/explorer/Model.ts"
import { successors } from "../../../tools/explorer/Naive.ts"
import type { AnyWorld, RunLayer } from "./ModelRunLayers.ts"
import type { Delivery, Transition } from "../steps/Wording.ts"

export interface ModelStep extends LocalStep<unknown, unknown> {
  /** The action's name in the specification: `InstallAction`. */
  readonly action: string
  /** The server, client, group or shard that takes the step. */
  readonly actor: string
  /** For a delivery in a single-actor model: `before`, with only the delivered message in the network. */
  readonly alone?: unknown
  /** Whether the step is a delivery that changes nothing. The model has no edge for such a step. */
  readonly ignored: boolean
}

export interface Choice {
  readonly line: string
  readonly step: ModelStep
  readonly world: AnyWorld
}

export const transitionOf = ({ after, before, label }: LocalStep<unknown, unknown>): Transition<unknown> => {
  const [action, of = ""] = label.split("_")
  return { action: action!.replace(/Action$/, ""), of, before, after }
}

/** `EndSessionAction` is `end-session`. */
const verbOf = (action: string): string => action.replace(/Action$/, "").replace(/(?<=.)[A-Z]/g, "-$&").toLowerCase()

type Networked = { readonly messages: ReadonlyArray<unknown> }

const withoutMessages = (state: Networked): string => canonical({ ...state, messages: [] })

/** Whether `after` follows from `before` as `outcome` follows from the state with a single message. */
const isSameEffect = (before: Networked, after: Networked, outcome: Networked): boolean => {
  if (withoutMessages(after) !== withoutMessages(outcome)) return false
  const [old, now, own] = [before, after, outcome].map(({ messages }) => new Set(messages.map(canonical)))
  return own!.isSubsetOf(now!) && now!.isSubsetOf(old!.union(own!))
}

/** Lines that select different states get the suffixes `#1`, `#2` and so on; those that select one state are merged. */
const distinct = (choices: ReadonlyArray<Choice>): ReadonlyArray<Choice> =>
  [...Map.groupBy(choices, ({ line }) => line).values()].flatMap((alike) => {
    if (alike.length === 1) return alike
    const differing = [...new Map(alike.map((choice) => [canonical(choice.world), choice])).values()]
    return differing.length === 1 ? differing : differing.map((one, n) => ({ ...one, line: `${one.line} #${n + 1}` }))
  })

/** Every successor of `world`, and every delivery that changes nothing. */
export const choicesIn = ({ messageText, model, wording }: RunLayer, world: AnyWorld): ReadonlyArray<Choice> => {
  const named = (step: LocalStep<unknown, unknown>, position = 0): ModelStep => {
    const [action, of = model.actors[position]!] = step.label.split("_")
    return { ...step, action: action!, actor: wording?.actor?.(of) ?? of, ignored: false }
  }
  const edges = successors(model, world).map((next) => ({ step: named(next.step, next.actor), world: next.world }))
  const before = world.actors[0]

  const delivered = ({ alone, label, line }: Delivery<unknown>): ReadonlyArray<Choice> => {
    const { outcomes, spends } = model.actions.find(({ name }) => name === label)!
    if (spends !== undefined && world.left[spends] === 0) return []
    const effects = outcomes(alone).map(({ actor }) => actor as Networked)
    const caused = edges.filter(({ step }) =>
      step.label === label
      && effects.some((effect) => isSameEffect(before as Networked, step.after as Networked, effect))
    )
    if (caused.length > 0) return caused.map((edge) => ({ ...edge, line, step: { ...edge.step, alone } }))
    const step = named({ label, before, after: before, message: undefined, sends: [] })
    return [{ line, world, step: { ...step, alone, ignored: true } }]
  }
  const deliveries = wording?.deliveries?.(before).flatMap(delivered) ?? []

  const lineOf = (step: ModelStep): string =>
    step.message === undefined
      ? wording?.line(transitionOf(step)) ?? `${verbOf(step.action)} ${step.actor}`
      : `deliver ${messageText!(step.message)}`
  const others = edges.filter((edge) => !deliveries.some((delivery) => delivery.world === edge.world))
  return distinct([...others.map((edge) => ({ ...edge, line: lineOf(edge.step) })), ...deliveries])
}
