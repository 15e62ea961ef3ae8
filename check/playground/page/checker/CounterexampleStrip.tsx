import type { JSX } from "preact"
import { statesOf } from "../../search/Search.ts"
import { pathTo, useSession } from "../session/session.ts"
import type { Node } from "../session/session.ts"
import { bugEffectAt } from "./bugEffect.ts"
import { dismissCounterexample, playCounterexample } from "./store.ts"
import type { Counterexample } from "./store.ts"

interface Props {
  readonly counterexample: Counterexample
}

/** The model checker's finding: the step at which the bug acts, and the step at which something is lost. */
export const CounterexampleStrip = ({ counterexample }: Props): JSX.Element | null => {
  const session = useSession()
  const { end, found } = counterexample
  const path = pathTo(end)
  if (path[0] !== session.root) return null
  const cause = path.find(({ moment }) => bugEffectAt(session, moment) !== undefined)
  const stage = (kind: string, node: Node, label: string, text = ""): JSX.Element => (
    <div class={`checker-stage checker-${kind}`}>
      <button
        aria-current={node === session.node ? "step" : undefined}
        onClick={() => {
          session.setPlaying(false)
          session.goTo(end)
          session.goTo(node)
        }}
      >
        <b>Step {node.moment.depth}</b>
        {label}
      </button>
      {text !== "" && <p title={text}>{text}</p>}
    </div>
  )
  return (
    <section class="panel checker-strip" aria-label="Counterexample">
      <h2 aria-live="polite">
        ✗ {found.name} <span class="muted">violated; {statesOf(found.explorations)} searched</span>
      </h2>
      {cause !== undefined && stage("cause", cause, "the bug acts", bugEffectAt(session, cause.moment))}
      {stage("loss", end, "what is lost", session.engine.lossAt(end.moment, found.name))}
      <button onClick={() => playCounterexample(counterexample)}>Replay</button>
      <button aria-label="Hide the counterexample's summary" onClick={dismissCounterexample}>✕</button>
    </section>
  )
}
