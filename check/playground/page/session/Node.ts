/** A run as a tree of moments: undo follows `parent`, and a command given in the past starts a branch. */
import type { Moment } from "../../../models/scenarios/runner/Stepper.ts"
import type { Rules } from "../engine/Rules.ts"
import type { Step } from "./Step.ts"

export type Calls = ReturnType<Rules["record"]>["calls"]

export class Node implements Step {
  readonly moment: Moment
  readonly parent: Node | undefined
  readonly children: Array<Node> = []
  /** Steps from here that earlier rules allowed and the present ones refuse. They return with those rules. */
  readonly refused: Array<Step> = []
  /** The child to which Next leads. */
  next: Node | undefined
  /** The scenario's comment on this step. */
  comment: string | undefined
  /** Whether the student has given the command, and not only a lesson, a scenario or a link. */
  isOwn = false
  readonly #rules: Rules
  #calls: Calls | undefined

  constructor(rules: Rules, moment: Moment, parent?: Node) {
    this.#rules = rules
    this.moment = moment
    this.parent = parent
    parent?.children.push(this)
    if (parent !== undefined) parent.next ??= this
  }

  get line(): string {
    return this.moment.line
  }

  /** The rule calls of this step, recorded by repeating the step on first use. */
  get calls(): Calls {
    if (this.#calls !== undefined) return this.#calls
    const calls: Array<Calls[number]> = []
    if (this.parent !== undefined) {
      this.#rules.engine.step(this.parent.moment, this.moment.line, (run) => {
        const recorded = this.#rules.record(run)
        calls.push(...recorded.calls)
        return recorded.result
      })
    }
    return this.#calls = calls
  }

  /** The node after `command`. Steps that the tree already has are reused. Throws if the command does nothing. */
  after(command: string): Node {
    return this.#rules.engine.step(this.moment, command).reduce<Node>(
      (node, moment) =>
        node.children.find((child) => child.moment.line === moment.line) ?? new Node(this.#rules, moment, node),
      this
    )
  }
}

/** The nodes from the root to `node`. */
export const pathTo = (node: Node): Array<Node> => {
  const path: Array<Node> = []
  for (let at: Node | undefined = node; at !== undefined; at = at.parent) path.push(at)
  return path.reverse()
}

/** The last node that Next reaches from `node`. */
export const endOf = (node: Node): Node => {
  let end = node
  while (end.next !== undefined) end = end.next
  return end
}
