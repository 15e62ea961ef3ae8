import type { JSX } from "preact"
import { useState } from "preact/hooks"
import { invariantTexts } from "../../../models/invariantTexts.ts"
import { modelsFor, offeredBugs } from "../../search/bugs.ts"
import { counted } from "../../search/Search.ts"
import type { Exploration, Goal, Outcome } from "../../search/Search.ts"
import { data } from "../engine/data.ts"
import { useSession } from "../session/session.ts"
import { Dialog } from "../widgets/Dialog.tsx"
import { CounterexampleStrip } from "./CounterexampleStrip.tsx"
import { check, closeChecker, useChecker } from "./store.ts"

const statusTexts: Readonly<Record<Exploration["status"], string>> = {
  "running": "searching…",
  "found": "✗ violation",
  "complete": "✓ complete",
  "memory limit": "? memory limit",
  "stopped": "? stopped"
}

const Explorations = ({ explorations }: { readonly explorations: ReadonlyArray<Exploration> }): JSX.Element => (
  <div class="checker-explorations">
    <table>
      <thead>
        <tr><th>Search</th><th>Bounds</th><th>States</th><th>Depth</th><th>Result</th></tr>
      </thead>
      <tbody>
        {explorations.map(({ bounds, depth, name, states, status }, n) => (
          <tr key={n} data-status={status}>
            <td>{name}</td>
            <td>{bounds}</td>
            <td>{states.toLocaleString("en")}</td>
            <td>{depth}</td>
            <td>{statusTexts[status]}</td>
          </tr>
        ))}
      </tbody>
    </table>
  </div>
)

/** The table above the sentence lists the bounds. */
const verdictText = ({ summary }: Outcome): string =>
  summary.replace(/these bounds: .*/, "the bounds above. Runs beyond them were not checked.")

const focus = (button: HTMLButtonElement | null): void => button?.focus()

const SearchForm = (): JSX.Element => {
  const { edits, engine, mutant, node: { moment } } = useSession()
  const { explorations, outcome, stop } = useChecker()
  const files = Object.keys(edits)
  const bug = files.length === 0 ? offeredBugs(data).find(({ id }) => id === mutant) : undefined
  const [name, setName] = useState(bug?.shownBy.model ?? "")
  const [invariant, setInvariant] = useState("")
  const suite = modelsFor(data, files.length === 0 ? ["src/raft"] : files)
  const model = data.models[name]
  const offered = Object.values(data.models)
    .filter((each) => each.distinct !== undefined || each.name === bug?.shownBy.model)
  const rules = files.length > 0 ? "your edited rules" : mutant ? `the rules with bug ${mutant}` : "the correct rules"
  const expected = bug?.shownBy.model === name ? bug.shownBy.name : undefined
  const goal = (violates: string | undefined): Goal | undefined => violates ? { violates } : undefined
  return (
    <div class="checker-form">
      <p>
        The model checker runs <b>{rules}</b> in every order of events, with lost, delayed and duplicated messages, up
        to fixed bounds. If an invariant can be violated, the page plays a shortest run that violates it.
      </p>
      {bug !== undefined && <p><b>Bug {bug.id}:</b> {bug.title}.</p>}
      <fieldset disabled={stop !== undefined}>
        <section>
          <h3>From the start of a model</h3>
          <select aria-label="Model" value={name} onChange={({ currentTarget }) => setName(currentTarget.value)}>
            <option value="">{counted(suite.length, "small model")}, one after the other</option>
            {[...Map.groupBy(offered, ({ layer }) => layer)].map(([layer, models]) => (
              <optgroup key={layer} label={layer}>
                {models.map((each) => (
                  <option key={each.name} value={each.name}>
                    {each.name}{each.distinct !== undefined && ` (${counted(each.distinct, "state")})`}
                  </option>
                ))}
              </optgroup>
            ))}
          </select>
          <p class="muted">
            {model === undefined ? "Each model is a small cluster in one situation." : `In this model: ${model.about}.`}
            {expected === undefined ? " All invariants are checked." : ` The search checks ${expected}.`}
            {" "}A counterexample replaces the run on screen.
          </p>
          <button
            class="primary"
            autofocus
            onClick={() => check({ from: model === undefined ? suite : [model], goal: goal(expected) })}
          >
            Search the model
          </button>
        </section>
        <section>
          <h3>From the step on screen</h3>
          <select aria-label="Invariant" value={invariant} onChange={(e) => setInvariant(e.currentTarget.value)}>
            <option value="">Any invariant that still holds</option>
            {engine.invariantsAt(moment).map((each) => <option key={each} value={each}>{each}</option>)}
          </select>
          <p class="muted">
            {invariantTexts[invariant] ?? `The search starts at step ${moment.depth}, with its messages in flight.`}
            {" "}A counterexample becomes a branch of your run.
          </p>
          <button onClick={() => check({ from: moment, goal: goal(invariant) })}>Search from here</button>
        </section>
      </fieldset>
      {explorations.length > 0 && <Explorations explorations={explorations} />}
      <div class="checker-status" role="status" data-verdict={outcome?.verdict}>
        {stop !== undefined && (
          <>
            <progress aria-label="Searching" />
            <button ref={focus} onClick={stop}>Stop</button>
          </>
        )}
        {outcome !== undefined && verdictText(outcome)}
      </div>
    </div>
  )
}

export const CheckerDialog = (): JSX.Element => {
  const { counterexample, isOpen } = useChecker()
  return (
    <>
      {counterexample !== undefined && <CounterexampleStrip counterexample={counterexample} />}
      {isOpen && <Dialog title="Model checker" onClose={closeChecker}><SearchForm /></Dialog>}
    </>
  )
}
