/** The page's one store. Components read it with `useSession()`, and change it only by the actions below. */
import { useLayoutEffect, useReducer } from "preact/hooks"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { Tree } from "../../../models/scenarios/runner/Stepper.ts"
import { data } from "../engine/data.ts"
import { loadRules } from "../engine/loadRules.ts"
import type { RuleChanges, Rules } from "../engine/Rules.ts"
import { notesIn, notesOf, withoutNotes } from "./editNotes.ts"
import { endOf, Node, pathTo } from "./Node.ts"
import { branchWith, flatten, unflatten } from "./Step.ts"
import type { SavedStep, Step } from "./Step.ts"

export type { Node }
export { endOf, pathTo }

/** The text of each edited rule file, by its path. */
export type Edits = Readonly<Record<string, string>>

/** A run with all its branches and its rules, as JSON. */
export interface Work extends Pick<State, "mutant" | "edits" | "lesson" | "selected" | "isWorthKeeping" | "advice"> {
  readonly prefersFullView: boolean
  readonly madeWith?: State["madeWith"]
  /** The scenario of each root. */
  readonly setups: ReadonlyArray<string>
  readonly steps: ReadonlyArray<SavedStep>
  /** The index of the step on screen. */
  readonly at: number
}

interface State {
  readonly rules: Rules
  readonly engine: Rules["engine"]
  readonly mutant: string | undefined
  readonly edits: Edits
  /** The notes on the edits with which somebody else made this run. */
  readonly madeWith: ReadonlyArray<string>
  /** The id of the open lesson. */
  readonly lesson: string | undefined
  /** A scenario has one root for each `servers` line. */
  readonly roots: ReadonlyArray<Node>
  readonly root: Node
  /** The step on screen. */
  readonly node: Node
  readonly selected: ServerId
  readonly playing: boolean
  /** What a challenge shows in place of its task. */
  readonly advice: "hint" | "solution" | undefined
  /** Whether the user has chosen the full view for the lessons that have a simple one. */
  readonly prefersFullView?: boolean
  readonly error: string | undefined
  /** Whether the run or the rules have anything that a lesson or New cluster would not give again. */
  readonly isWorthKeeping: boolean
  /** The work that other runs or rules have replaced, newest first. */
  readonly earlier: ReadonlyArray<Work>
}

export interface Opening {
  readonly text: string
  /** Default: the mutant that the scenario names, or else the correct rules. */
  readonly mutant?: string | undefined
  /** Default: the present edits if the scenario's notes name them, or else none. */
  readonly edits?: Edits | undefined
  readonly lesson?: string | undefined
  /** The scenario's name in error messages. */
  readonly name?: string
  /** The step to show. Default: the start. */
  readonly at?: "start" | "end"
}

export const maxEarlier = 20

let state: State
const listeners = new Set<() => void>()

const update = (changes: Partial<State>): void => {
  state = { ...state, ...changes }
  for (const listener of listeners) listener()
}

/** Calls `listener` after each change, until the returned function is called. */
export const subscribe = (listener: () => void): () => void => {
  listeners.add(listener)
  return () => void listeners.delete(listener)
}

/** Shows one line of error, and pauses. `undefined` clears the line. */
export const fail = (line: string | undefined): void =>
  update(line === undefined ? { error: undefined } : { error: line, playing: false })

/** Runs `action`, and returns whether it succeeded. If it throws, the state stays and the error line says why. */
export const attempt = (action: () => void): boolean => {
  const before = state
  try {
    action()
    return true
  } catch (error) {
    state = before
    fail((error instanceof Error ? error.message : String(error)).split("\n")[0])
    return false
  }
}

/** The changes that show `node`. Next then leads from the root through `node`. */
const showing = (node: Node): Partial<State> => {
  const path = pathTo(node)
  for (const at of path) if (at.parent !== undefined) at.parent.next = at
  return { root: path[0]!, node, error: undefined }
}

export const goTo = (node: Node): void => update(showing(node))

export const pauseAt = (node: Node): void => update({ ...showing(node), playing: false })

export const back = (): void => pauseAt(state.node.parent ?? state.node)

export const forward = (): void => goTo(state.node.next ?? state.node)

/** Runs a scenario command at the step on screen, and returns whether it could happen. */
export const act = (command: string): boolean =>
  attempt(() => {
    const node = state.node.after(command)
    for (let at = node; at !== state.node; at = at.parent!) at.isOwn = true
    update({ ...showing(node), isWorthKeeping: true })
  })

export const markWorthKeeping = (): void => update({ isWorthKeeping: true })

export const select = (selected: ServerId): void => update({ selected })

export const showAdvice = (advice: State["advice"]): void => update({ advice })

export const setPlaying = (playing: boolean): void => update({ playing })

export const preferFullView = (prefersFullView: boolean): void => update({ prefersFullView })

const rulesFor = (mutant: string | undefined, edits: Edits): Pick<State, "rules" | "engine" | "mutant" | "edits"> => {
  const isLoaded = state?.rules !== undefined && state.mutant === mutant
    && JSON.stringify(state.edits) === JSON.stringify(edits)
  const rules = isLoaded ? state.rules : loadRules({ ...(mutant === undefined ? {} : { mutant }), edits })
  return { rules, engine: rules.engine, mutant, edits }
}

const nodesOf = (rules: Rules, tree: Tree): Node => {
  const root = new Node(rules, tree.moment)
  const pending: Array<[Tree, Node]> = [[tree, root]]
  for (const [{ children, comment }, node] of pending) {
    node.comment = comment
    for (const child of children) pending.push([child, new Node(rules, child.moment, node)])
  }
  return root
}

const mutantIn = (text: string, name: string): string | undefined => {
  const lines = text.split("\n").map((line) => line.trim().split(/\s+/))
  const at = lines.findIndex(([verb]) => verb === "mutant")
  const id = lines[at]?.[1]
  if (id === undefined || data.mutants.some((mutant) => mutant.id === id)) return id
  throw new Error(`${name}:${at + 1}: the playground has no mutant ${id}`)
}

const setupsOf = ({ engine, roots }: State): Array<string> => roots.map(({ moment }) => engine.scenarioOf(moment))

export const savedWork = (): Work => {
  const { advice, edits, isWorthKeeping, lesson, madeWith, mutant, node, prefersFullView = false, roots, selected } =
    state
  const saved = flatten(roots)
  const run = { setups: setupsOf(state), steps: [...saved.values()], at: [...saved.keys()].indexOf(node) }
  return { mutant, edits, madeWith, lesson, selected, advice, isWorthKeeping, prefersFullView, ...run }
}

export const setEarlier = (earlier: ReadonlyArray<Work>): void => update({ earlier: earlier.slice(0, maxEarlier) })

/** The earlier work, after the present work has joined it and `reopened` has left it. */
const setAside = (reopened?: Work): ReadonlyArray<Work> => {
  const earlier = state?.earlier?.filter((work) => work !== reopened) ?? []
  return state?.isWorthKeeping ? [savedWork(), ...earlier].slice(0, maxEarlier) : earlier
}

const lastNodeOf = (roots: ReadonlyArray<Node>): Node => {
  let node = roots.at(-1)!
  while (node.children.length > 0) node = node.children.at(-1)!
  return node
}

/** The runs of a scenario. If `mayEndEarly`, the first impossible step and all later ones count as refused. */
const rootsOf = (rules: Rules, text: string, name: string, mayEndEarly: boolean): Array<Node> => {
  const { engine } = rules
  try {
    return engine.openScenarios(text, name).map((tree) => nodesOf(rules, tree))
  } catch (error) {
    if (!mayEndEarly || !(error instanceof engine.Stuck)) throw error
    const roots = rootsOf(rules, text.split("\n", error.line - 1).join("\n"), name, false)
    const commands = engine.parseScenario(text, name).blocks.flatMap((block) => block.commands)
    const rest = commands.filter(({ line }) => line >= error.line).map((command) => command.text)
    lastNodeOf(roots).refused.push(branchWith(rest)!)
    return roots
  }
}

/** The notes of `madeWith` whose edits these rules lack. */
export const missingEdits = ({ madeWith, rules }: Pick<State, "madeWith" | "rules">): ReadonlyArray<string> =>
  madeWith.length === 0 ? [] : [...new Set(madeWith).difference(new Set(notesOf(rules)))]

/** The present edits, if the notes name them all. */
const editsNamedBy = (notes: ReadonlyArray<string>): Edits =>
  notes.length > 0 && state?.rules !== undefined && notesOf(state.rules).every((note) => notes.includes(note))
    ? state.edits
    : {}

/** Replaces the run by a scenario, and returns whether the scenario could be run. */
export const open = ({ at = "start", edits, lesson, mutant, name = "scenario", text }: Opening): boolean =>
  attempt(() => {
    const notes = notesIn(text)
    const loaded = rulesFor(mutant ?? mutantIn(text, name), edits ?? editsNamedBy(notes))
    const madeWith = missingEdits({ madeWith: notes, rules: loaded.rules })
    const roots = rootsOf(loaded.rules, withoutNotes(text), name, madeWith.length > 0)
    const node = at === "end" ? lastNodeOf(roots) : roots[0]!
    const hasSteps = lesson === undefined && roots.some(({ children }) => children.length > 0)
    const kept = { isWorthKeeping: hasSteps || Object.keys(loaded.edits).length > 0, earlier: setAside() }
    const run = { ...showing(node), roots, lesson, madeWith }
    update({ ...loaded, ...run, ...kept, advice: undefined, selected: "s1", playing: false })
  })

/** Repeats the steps below `old` after the scenario `setup`, and adds each step's copy to `copies`. */
const replay = (rules: Rules, setup: string, old: Step, copies: Map<Step, Node>): Node => {
  const root = new Node(rules, rules.engine.openScenario(setup).moment)
  const pending: Array<[Step, Node]> = [[old, root]]
  for (const [original, copy] of pending) {
    copies.set(original, copy)
    copy.comment = original.comment
    copy.isOwn = original.isOwn
    for (const child of [...original.children, ...original.refused]) {
      if (rules.engine.whyNot(copy.moment, child.line) !== undefined) {
        copy.refused.push(child)
        continue
      }
      pending.push([child, copy.after(child.line)])
      if (child === original.next) copy.next = pending.at(-1)![1]
    }
  }
  return root
}

/**
 * Replays the run with other rules; a field that is left out stays as it is. A branch ends before its first step
 * that the new rules do not allow. Edits that the new rules discard join the earlier work.
 */
export const setRules = (rules: RuleChanges): boolean =>
  attempt(() => {
    const { edits = {}, mutant } = { mutant: state.mutant, edits: state.edits, ...rules }
    const loaded = rulesFor(mutant, edits)
    const copies = new Map<Step, Node>()
    const roots = setupsOf(state).map((setup, n) => replay(loaded.rules, setup, state.roots[n]!, copies))
    const reached = pathTo(state.node).findLast((node) => copies.has(node))!
    const earlier = Object.keys(state.edits).every((file) => file in edits) ? state.earlier : setAside()
    update({ ...loaded, ...showing(copies.get(reached)!), roots, earlier, isWorthKeeping: true, playing: false })
  })

/** Replaces the run and the rules by saved ones, and returns whether this page can run them. */
export const restore = (work: Work): boolean =>
  attempt(() => {
    const { advice, at, edits, isWorthKeeping, lesson, madeWith = [], mutant, prefersFullView, selected, setups } = work
    const loaded = rulesFor(mutant, edits)
    const steps = unflatten(work.steps)
    const copies = new Map<Step, Node>()
    const roots = setups.map((setup, n) => replay(loaded.rules, setup, steps[n]!, copies))
    const node = copies.get(steps[at]!) ?? endOf(roots[0]!)
    const kept = { isWorthKeeping, earlier: setAside(work) }
    const run = { ...showing(node), roots, lesson, madeWith }
    update({ ...loaded, ...run, ...kept, advice, selected, prefersFullView, playing: false })
  })

const actions = { act, back, fail, forward, goTo, open, select, setPlaying, setRules }

export type Session = State & typeof actions

/** The session now, for event handlers and timers. */
export const getSession = (): Session => ({ ...state, ...actions })

/** The session; the calling component is drawn again after each change. */
export const useSession = (): Session => {
  const [, redraw] = useReducer<number, void>((count) => count + 1, 0)
  useLayoutEffect(() => subscribe(() => redraw()), [])
  return getSession()
}
