/** The state of the model checker's dialog, and of the counterexample on screen. */
import { useLayoutEffect, useReducer } from "preact/hooks"
import type { Exploration, Found, Outcome } from "../../search/Search.ts"
import { data } from "../engine/data.ts"
import { act, endOf, getSession, goTo, open, pathTo, setPlaying, subscribe } from "../session/session.ts"
import type { Node, Session } from "../session/session.ts"
import { search } from "./search.ts"
import type { Question } from "./search.ts"

export interface Counterexample {
  readonly found: Found
  /** The step at which the search began. */
  readonly start: Node
  /** The step that violates the invariant. */
  readonly end: Node
}

interface State {
  readonly isOpen: boolean
  readonly explorations: ReadonlyArray<Exploration>
  /** Present while a search runs. */
  readonly stop?: (() => void) | undefined
  readonly outcome?: Outcome | undefined
  readonly counterexample?: Counterexample | undefined
}

let state: State = { isOpen: false, explorations: [] }
const listeners = new Set<() => void>()

const update = (changes: Partial<State>): void => {
  state = { ...state, ...changes }
  for (const listener of listeners) listener()
}

export const useChecker = (): State => {
  const [, redraw] = useReducer<number, void>((count) => count + 1, 0)
  useLayoutEffect(() => {
    listeners.add(redraw)
    return () => void listeners.delete(redraw)
  }, [])
  return state
}

/** Ends the search, and discards its result. */
export const forgetSearch = (): void => {
  state.stop?.()
  update({ stop: undefined, explorations: [], outcome: undefined })
}

export const openChecker = (): void => {
  setPlaying(false)
  update({ isOpen: true })
}

export const closeChecker = (): void => {
  forgetSearch()
  update({ isOpen: false })
}

/** Replaces the run by a scenario, with the same rules. */
export const showRun = (text: string): void => {
  const { edits, mutant } = getSession()
  closeChecker()
  open({ text, mutant, edits })
}

export const dismissCounterexample = (): void => update({ counterexample: undefined })

/** Plays the steps that the search found, and pauses at the violation. */
export const playCounterexample = ({ end, start }: Counterexample): void => {
  goTo(end)
  goTo(start)
  setPlaying(true)
  const unsubscribe = subscribe(() => {
    const { node, playing } = getSession()
    if (playing && node !== end) return
    unsubscribe()
    if (playing) setPlaying(false)
  })
}

/** Replaces the run by the one that leads to the start of a model. */
const openStart = ({ edits, mutant }: Session, { explorations, start }: Found): boolean => {
  if (!open({ text: [...start.setup, ...start.commands].join("\n"), mutant, edits })) return false
  const { findings, name } = explorations.at(-1)!
  const { about } = data.models[name]!
  const { root } = getSession()
  const steps = start.commands.length
  const part = steps === 0 ? "this run" : `the steps after step ${steps}`
  root.comment = [`Model ${name} (${about}).`, ...findings, `The model checker found ${part}.`].join(" ")
  goTo(endOf(root))
  return true
}

/** Searches; a counterexample then closes the dialog and plays. From a moment, it becomes a branch of the run. */
export const check = async (question: Question): Promise<void> => {
  const { result, stop } = search(question, (explorations) => update({ explorations }))
  update({ stop, explorations: [], outcome: undefined })
  const outcome = await result
  if (state.stop !== stop) return
  update({ stop: undefined, outcome, explorations: outcome.explorations })
  if (outcome.verdict !== "found") return
  closeChecker()
  if (!("kind" in question.from) && !openStart(getSession(), outcome)) return
  const start = getSession().node
  if (!outcome.commands.every((command) => act(command))) return
  const { node, root } = getSession()
  const end = pathTo(node).find(({ moment }) => moment.violated.includes(outcome.name)) ?? node
  // The steps that set a model up may already violate the invariant.
  const counterexample = { found: outcome, start: end.moment.depth > start.moment.depth ? start : root, end }
  update({ counterexample })
  playCounterexample(counterexample)
}
