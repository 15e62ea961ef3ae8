/** The invariants of the run, with the latest violation first. Each one opens its sentence. */
import type { JSX } from "preact"
import { useState } from "preact/hooks"
import { figure3Invariants, invariantTexts } from "../../../models/table/invariantTexts.ts"
import { missingEdits, pathTo, useSession } from "../session/session.ts"
import { Dialog } from "../widgets/Dialog.tsx"

const Verdict = ({ value }: { readonly value: boolean }): JSX.Element => (
  <span class="invariants-verdict" data-holds={value} role="img" aria-label={value ? "holds" : "violated"}>
    {value ? "✓" : "✗"}
  </span>
)

export const Invariants = (): JSX.Element => {
  const session = useSession()
  const { engine, goTo, node } = session
  const caveat = missingEdits(session).length > 0 ? " without the edit" : ""
  const { moment } = node
  const [isListOpen, setListOpen] = useState(false)
  const rest = engine.invariantsAt(moment)
  // The order of the sentences puts Figure 3 first.
  const holding = Object.keys(invariantTexts).filter((name) => rest.includes(name))
  const listed = moment.kind === "raft"
    ? holding.filter((name) => figure3Invariants.includes(name))
    : holding.slice(0, 7)
  const violations = moment.violated
    .map((name) => ({ name, first: pathTo(node).find((at) => at.moment.violated.includes(name))! }))
    .sort((a, b) => b.first.moment.depth - a.first.moment.depth)
  const violated = violations.map(({ name }) => name)
  return (
    <section class="panel invariants" aria-label="Invariants">
      <h2>Invariants</h2>
      <div class="invariants-list">
        <div role="status">
          {violations.map(({ first, name }, n) => (
            <details key={name} class="invariants-violated" open={n === 0}>
              <summary>
                <Verdict value={false} />
                {name}
              </summary>
              <p>
                <button onClick={() => goTo(first)}>Violated at step {first.moment.depth}</button>
                {invariantTexts[name]}
              </p>
            </details>
          ))}
        </div>
        {listed.map((name) => (
          <details key={name} name="invariant">
            <summary title={invariantTexts[name]}>
              <Verdict value={true} />
              {name}
            </summary>
            <p>{invariantTexts[name]}</p>
          </details>
        ))}
        {violated.length === 0 && <p class="muted">Checked after every step. Select one to read it.</p>}
      </div>
      <button onClick={() => setListOpen(true)}>
        {holding.length} of {holding.length + violated.length} hold{caveat}: show all
      </button>
      {isListOpen && (
        <Dialog title={`Invariants, checked after every step${caveat}`} onClose={() => setListOpen(false)}>
          <dl class="invariants-all" tabIndex={0}>
            {[...violated, ...holding].map((name) => (
              <>
                <dt>
                  <Verdict value={!violated.includes(name)} />
                  {name}
                </dt>
                <dd>{invariantTexts[name]}</dd>
              </>
            ))}
          </dl>
        </Dialog>
      )}
    </section>
  )
}
