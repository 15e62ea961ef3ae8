/** The step on screen in a sentence, with the fields that it changed and the messages that it sent. */
import type { JSX } from "preact"
import { inspectMessage } from "../session/inspected.ts"
import { useSession } from "../session/session.ts"
import { lineChanges } from "./lineChanges.ts"
import { changesOf, sentenceOf, sentText } from "./stepText.ts"

/** The layers whose picture marks what a step has changed. */
const pictured = ["clocks", "shards", "transactions"]

export const StepSummary = (): JSX.Element => {
  const { engine, node: { moment }, playing } = useSession()
  const event = moment.kind === "raft" ? moment.event : undefined
  const step = event?.step
  const changes = moment.kind === "model"
    ? pictured.includes(moment.spec.layer) ? [] : lineChanges(engine.changesOf(moment))
    : step === undefined
    ? []
    : changesOf(step.before, step.after, engine)
  return (
    <div class="why-step">
      <span class="why-depth">{moment.depth === 0 ? "Start" : `Step ${moment.depth}`}</span>
      <h2 aria-live={playing ? "off" : "polite"}>
        {moment.kind === "raft" ? sentenceOf(moment, engine) : engine.describeModelStep(moment)}
      </h2>
      {event?.position !== undefined && (
        <button class="why-inspect" onClick={() => inspectMessage(event.position!)}>Inspect the message</button>
      )}
      <ul class="why-changes" aria-label="What changed">
        {event?.ignored !== undefined && <li>{event.ignored}</li>}
        {changes.map(({ after, before, field }) => (
          <li>
            {field} {before !== undefined && <span class="muted">{`${before} → `}</span>}
            <b>{after}</b>
          </li>
        ))}
        {step !== undefined && step.sends.length > 0 && <li>sends {sentText(step.sends)}</li>}
      </ul>
    </div>
  )
}
