/** The first state of a single-actor model: the result of the steps that its row of the table lists. */
import { Impossible } from "../scenarios/story/Script.ts"

/** An action by the label of its edges: the worlds that one may become by it. */
interface Labelled<W> {
  readonly label: string
  readonly outcomes: (world: W) => ReadonlyArray<W>
}

/**
 * The world after the model's root: labels of edges, of which the first outcome is taken or the `#n`-th; after `lose`,
 * nothing that was sent before ever arrives. Throws `Impossible` when one isn't possible there.
 */
export const replayed = <W extends { readonly messages: ReadonlyArray<unknown> }>(
  { name, root }: { readonly name: string; readonly root: ReadonlyArray<string> },
  actions: ReadonlyArray<Labelled<W>>,
  first: W
): W =>
  root.reduce((world, command) => {
    if (command === "lose") return { ...world, messages: [] }
    const [label, n = "1"] = command.split(" #")
    const next = actions.find((action) => action.label === label)?.outcomes(world)[Number(n) - 1]
    if (next === undefined) throw new Impossible(`model ${name}: ${command} isn't possible there`)
    return next
  }, first)
