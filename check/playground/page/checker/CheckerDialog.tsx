import type { JSX } from "preact"
import { useLayoutEffect, useMemo, useState } from "preact/hooks"
import { invariantTexts } from "../../../models/table/invariantTexts.ts"
import { offeredBugs, suiteFor } from "../../search/bugs.ts"
import { counted } from "../../search/Search.ts"
import { shownVerdict } from "../../search/verdict.ts"
import { data } from "../engine/data.ts"
import { useSession } from "../session/session.ts"
import { Dialog } from "../widgets/Dialog.tsx"
import { CounterexampleStrip } from "./CounterexampleStrip.tsx"
import { Explorations, Report, SearchProgress } from "./Report.tsx"
import type { Question } from "./search.ts"
import { check, closeChecker, forgetSearch, useChecker } from "./store.ts"

const focus = (button: HTMLButtonElement | null): void => button?.focus()

const SearchForm = (): JSX.Element => {
  const { edits, engine, mutant, node: { moment }, rules: loaded } = useSession()
  const { explorations, outcome, stop } = useChecker()
  const files = Object.keys(edits)
  const bug = files.length === 0 ? offeredBugs(data).find(({ id }) => id === mutant) : undefined
  const [name, setName] = useState(bug?.shownBy.model ?? "")
  const [invariant, setInvariant] = useState("")
  const [isSuite, setIsSuite] = useState(false)
  // A result belongs to one question, and to the rules that it was found for.
  useLayoutEffect(forgetSearch, [loaded, moment, name, invariant])
  const suite = useMemo(() => suiteFor(data, loaded.texts), [loaded])
  const model = data.models[name]
  const offered = Object.values(data.models)
    .filter((each) => each.distinct !== undefined || each.name === bug?.shownBy.model)
  const rules = files.length > 0 ? "your edited rules" : mutant ? `the rules with bug ${mutant}` : "the rules in src/"
  const expected = bug?.shownBy.model === name ? bug.shownBy.name : undefined
  const verdict = outcome && shownVerdict(outcome, files.length > 0 || mutant !== undefined)
  const ask = (from: Question["from"], violates: string | undefined): void => {
    setIsSuite(from === suite)
    void check({ from, goal: violates ? { violates } : undefined })
  }
  return (
    <div class="checker-form">
      <p>
        The model checker runs <b>{rules}</b>{" "}
        in small models, which bound the numbers of servers, terms, requests and faults. Within those bounds, it
        reorders, loses and duplicates messages. If it finds a violation, the page plays a shortest run to it.
      </p>
      {bug !== undefined && (
        <p>
          <b>Bug {bug.id}:</b> {bug.title}.
        </p>
      )}
      <fieldset disabled={stop !== undefined}>
        <section>
          <h3>From the start of a model</h3>
          <select aria-label="Model" value={name} onChange={({ currentTarget }) => setName(currentTarget.value)}>
            <option value="">{counted(suite.length, "small model")}, one after the other</option>
            {[...Map.groupBy(offered, ({ layer }) => layer)].map(([layer, models]) => (
              <optgroup key={layer} label={layer}>
                {models.map((each) => (
                  <option key={each.name} value={each.name}>
                    {each.name}
                    {each.distinct !== undefined && ` (${counted(each.distinct, "state")})`}
                  </option>
                ))}
              </optgroup>
            ))}
          </select>
          <p class="muted">
            {model === undefined ? "Each model is a small cluster in one situation." : `In this model: ${model.about}.`}
            {" "}
            The search checks {expected ?? "the invariants, what each model must reach, and progress"}.{" "}
            A counterexample replaces the run on screen.
          </p>
          <button
            class="primary"
            autofocus
            onClick={() => ask(model === undefined ? suite : [model], expected)}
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
            {" "}
            Only invariants are checked. A counterexample becomes a branch of your run.
          </p>
          <button onClick={() => ask(moment, invariant)}>Search from here</button>
        </section>
      </fieldset>
      {explorations.length > 0 && <Explorations explorations={explorations} />}
      <div class="checker-status" role="status" data-verdict={verdict?.tone}>
        {stop !== undefined && (
          <>
            <SearchProgress explorations={explorations} suite={isSuite ? suite : undefined} />
            <button ref={focus} onClick={stop}>Stop</button>
          </>
        )}
        {verdict?.text}
      </div>
      {outcome !== undefined && <Report outcome={outcome} />}
    </div>
  )
}

export const CheckerDialog = (): JSX.Element => {
  const { counterexample, isOpen } = useChecker()
  return (
    <>
      {counterexample !== undefined && <CounterexampleStrip counterexample={counterexample} />}
      {isOpen && (
        <Dialog title="Model checker" onClose={closeChecker}>
          <SearchForm />
        </Dialog>
      )}
    </>
  )
}
