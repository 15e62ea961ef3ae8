/** The invariants of the run, with those that were violated first. Each one opens its sentence. */
import type { JSX } from "preact"
import { useMemo, useState } from "preact/hooks"
import { figure3Invariants, invariantTexts } from "../../../models/invariantTexts.ts"
import { pathTo, useSession } from "../session/session.ts"
import { Dialog } from "../widgets/Dialog.tsx"
import { Verdict } from "./CodeListing.tsx"

export const Invariants = (): JSX.Element => {
  const { engine, goTo, node } = useSession()
  const { moment } = node
  const spec = moment.kind === "model" ? moment.spec : undefined
  const names = useMemo(
    () => (spec ? engine.modelOfRun(spec).properties : [...engine.stateProperties, ...engine.stepProperties])
      .map(({ name }) => name),
    [engine, spec]
  )
  const [isListOpen, setListOpen] = useState(false)
  const { violated } = moment
  const holding = [...new Set([...figure3Invariants, ...names])]
    .filter((name) => names.includes(name) && !violated.includes(name))
  const listed = holding.slice(0, spec ? 7 : 5)
  return (
    <section class="panel invariants" aria-label="Invariants">
      <h2>Invariants</h2>
      <div class="invariants-list">
        <div role="status">
          {violated.map((name, n) => {
            const first = pathTo(node).find((at) => at.moment.violated.includes(name))!
            return (
              <details key={name} class="invariants-violated" open={n === 0}>
                <summary><Verdict value={false} />{name}</summary>
                <p>
                  <button onClick={() => goTo(first)}>Violated at step {first.moment.depth}</button>
                  {invariantTexts[name]}
                </p>
              </details>
            )
          })}
        </div>
        {listed.map((name) => (
          <details key={name} name="invariant">
            <summary title={invariantTexts[name]}><Verdict value={true} />{name}</summary>
            <p>{invariantTexts[name]}</p>
          </details>
        ))}
        {violated.length === 0 && <p class="muted">Checked after every step. Select one to read it.</p>}
      </div>
      <button onClick={() => setListOpen(true)}>{holding.length} of {names.length} hold: show all</button>
      {isListOpen && (
        <Dialog title="Invariants, checked after every step" onClose={() => setListOpen(false)}>
          <dl class="invariants-all" tabIndex={0}>
            {[...violated, ...holding].map((name) => (
              <>
                <dt><Verdict value={!violated.includes(name)} />{name}</dt>
                <dd>{invariantTexts[name]}</dd>
              </>
            ))}
          </dl>
        </Dialog>
      )}
    </section>
  )
}
