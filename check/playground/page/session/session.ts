/** The page's one store. Components read it with `useSession()`, and change it only by the actions below. */
import { useLayoutEffect, useReducer } from "preact/hooks"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { Tree } from "../../../models/scenarios/runner/Stepper.ts"
import { data } from "../engine/data.ts"
import { loadRules } from "../engine/loadRules.ts"
import type { RuleChanges, Rules } from "../engine/Rules.ts"
import { endOf, Node, pathTo } from "./Node.ts"

export type { Node }
export { endOf, pathTo }

/** The text of each edited rule file, by its path. */
export type Edits = Readonly<Record<string, string>>

interface State {
  readonly rules: Rules
  readonly engine: Rules["engine"]
  readonly mutant: string | undefined
  readonly edits: Edits
  /** The id of the open lesson. */
  readonly lesson: string | undefined
  /** A scenario has one root for each `servers` line. */
  readonly roots: ReadonlyArray<Node>
  readonly root: Node
  /** The step on screen. */
  readonly node: Node
  readonly selected: ServerId
  readonly playing: boolean
  /** Whether the user has chosen the full view for the lessons that have a simple one. */
  readonly prefersFullView?: boolean
  readonly error: string | undefined
}

export interface Opening {
  readonly text: string
  /** Default: the mutant that the scenario names, or else the correct rules. */
  readonly mutant?: string | undefined
  readonly edits?: Edits | undefined
  readonly lesson?: string | undefined
  /** The scenario's name in error messages. */
  readonly name?: string
  /** The step to show. Default: the start. */
  readonly at?: "start" | "end"
}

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
export const act = (command: string): boolean => attempt(() => goTo(state.node.after(command)))

export const select = (selected: ServerId): void => update({ selected })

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

/** Replaces the run by a scenario, and returns whether the scenario could be run. */
export const open = ({ at = "start", edits = {}, lesson, mutant, name = "scenario", text }: Opening): boolean =>
  attempt(() => {
    const loaded = rulesFor(mutant ?? mutantIn(text, name), edits)
    const roots = loaded.engine.openScenarios(text, name).map((tree) => nodesOf(loaded.rules, tree))
    let node = roots[0]!
    if (at === "end") { for (node = roots.at(-1)!; node.children.length > 0;) node = node.children.at(-1)! }
    update({ ...loaded, ...showing(node), roots, lesson, selected: "s1", playing: false })
  })

/** Repeats the steps below `old` with other rules, and adds each node's copy to `copies`. */
const replay = (rules: Rules, old: Node, copies: Map<Node, Node>): Node => {
  const root = new Node(rules, rules.engine.openScenario(state.engine.scenarioOf(old.moment)).moment)
  const pending: Array<[Node, Node]> = [[old, root]]
  for (const [original, copy] of pending) {
    copies.set(original, copy)
    copy.comment = original.comment
    for (const child of [...original.children, ...original.refused]) {
      if (rules.engine.whyNot(copy.moment, child.moment.line) !== undefined) {
        copy.refused.push(child)
        continue
      }
      pending.push([child, copy.after(child.moment.line)])
      if (child === original.next) copy.next = pending.at(-1)![1]
    }
  }
  return root
}

/**
 * Replays the run with other rules; a field that is left out stays as it is. A branch ends before its first step
 * that the new rules do not allow.
 */
export const setRules = (rules: RuleChanges): boolean =>
  attempt(() => {
    const { edits = {}, mutant } = { mutant: state.mutant, edits: state.edits, ...rules }
    const loaded = rulesFor(mutant, edits)
    const copies = new Map<Node, Node>()
    const roots = state.roots.map((root) => replay(loaded.rules, root, copies))
    const reached = pathTo(state.node).findLast((node) => copies.has(node))!
    update({ ...loaded, ...showing(copies.get(reached)!), roots, playing: false })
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
