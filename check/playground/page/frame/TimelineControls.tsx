/** The timeline's slider, and its buttons for runs and branches. */
import type { JSX } from "preact"
import { pauseAt, useSession } from "../session/session.ts"
import type { Node } from "../session/session.ts"
import { nearestFork } from "./branches.ts"

const Choice = (props: { label: string; name: string; nodes: ReadonlyArray<Node>; chosen: Node }): JSX.Element => (
  <div class="timeline-choice" role="group" aria-label={props.label}>
    <span class="muted">{props.label}</span>
    {props.nodes.map((node, n) => (
      <button
        aria-label={`${props.name} ${n + 1}`}
        aria-pressed={node === props.chosen}
        title={node.moment.line}
        onClick={() => pauseAt(node)}
      >
        {n + 1}
      </button>
    ))}
  </div>
)

export const TimelineControls = ({ branch }: { readonly branch: ReadonlyArray<Node> }): JSX.Element => {
  const { node, root, roots } = useSession()
  const fork = nearestFork(node)
  return (
    <div class="timeline-controls">
      <h2>
        Timeline <span class="muted">step {node.moment.depth} of {branch.length - 1}</span>
      </h2>
      <input
        type="range"
        aria-label="Step"
        max={branch.length - 1}
        value={node.moment.depth}
        onInput={({ currentTarget }) => pauseAt(branch[currentTarget.valueAsNumber]!)}
      />
      <div class="timeline-choices">
        {roots.length > 1 && <Choice label="Run" name="Run" nodes={roots} chosen={root} />}
        {fork !== undefined && (
          <Choice label={`Branch at ${fork.moment.depth}`} name="Branch" nodes={fork.children} chosen={fork.next!} />
        )}
        {fork === undefined && roots.length === 1 && <span class="muted">Go back and act to branch.</span>}
      </div>
    </div>
  )
}
