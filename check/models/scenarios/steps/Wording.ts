/** How the steps of one layer's models are written in scenarios and described to a reader. */

/** A step of a model whose global state `W` is a single actor. */
export interface Transition<W> {
  /** The action's name in the specification, without the suffix `Action`: `Install`. */
  readonly action: string
  /** The server, client, group or shard, as the edge's label has it. */
  readonly of: string
  readonly before: W
  readonly after: W
}

/** One message that one action may consume. */
export interface Delivery<W> {
  /** The label of the action's edges: `InstallAction_2`. */
  readonly label: string
  readonly line: string
  /** The state with only that message in the network. */
  readonly alone: W
}

export interface Wording<W> {
  /** The name under which a reader knows the `of` of a transition: `g2` for group 2. Default: `of`. */
  readonly actor?: (of: string) => string
  /** Every delivery, also those that change nothing. `W` must have a field `messages`. */
  readonly deliveries?: (world: W) => ReadonlyArray<Delivery<W>>
  /** The scenario line of a step that is no delivery. `undefined` selects the default: action and actor. */
  readonly line: (transition: Transition<W>) => string | undefined
  /** The step in a sentence. `alone` is that of its delivery, if it is one. */
  readonly sentence: (transition: Transition<W>, alone: W | undefined) => string
  /** A function that calls the rules that explain the step. Default: `action`, which tries all of its outcomes. */
  readonly repetition?: (transition: Transition<W>, action: () => unknown) => (() => unknown) | undefined
}
