/** The result of a search: each exploration, what went wrong, and what was not checked. */
import type { JSX } from "preact"
import { useLayoutEffect, useRef } from "preact/hooks"
import type { OfferedModel } from "../../Data.ts"
import { counted } from "../../search/Search.ts"
import type { Exploration, Outcome } from "../../search/Search.ts"
import { failures } from "../../search/verdict.ts"
import { showRun } from "./store.ts"

const statusTexts: Readonly<Record<Exploration["status"], string>> = {
  "running": "searching…",
  "waiting": "progress is next",
  "stopped": "? stopped",
  "memory limit": "? memory limit",
  "broken opening": "? broken opening",
  "found": "✗ violation",
  "unreached": "✗ not reached",
  "wrongly ignored": "✗ Dead is wrong",
  "no progress": "✗ no progress",
  "partial": "? progress unchecked",
  "complete": "complete"
}

export const Explorations = ({ explorations }: Pick<Outcome, "explorations">): JSX.Element => (
  <div class="checker-explorations">
    <table>
      <thead>
        <tr>
          <th>Search</th>
          <th>Bounds</th>
          <th>States</th>
          <th>Depth</th>
          <th>Result</th>
        </tr>
      </thead>
      <tbody>
        {explorations.map(({ bounds, depth, name, states, status }, n) => (
          <tr key={n} data-status={status} data-failed={failures.has(status)}>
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

/** In a search of the suite, counts the models, and then the checks of progress that are left. */
export const SearchProgress = (
  { explorations, suite }: Pick<Outcome, "explorations"> & { readonly suite: ReadonlyArray<OfferedModel> | undefined }
): JSX.Element => {
  const running = explorations.findIndex(({ status }) => status === "running")
  if (suite === undefined || running < 0) return <progress aria-label="Searching" />
  const done = explorations.filter(({ status }) => status !== "running" && status !== "waiting").length
  const text = running === explorations.length - 1 && running < suite.length - 1
    ? `Model ${explorations.length} of ${suite.length}: ${explorations[running]!.name}`
    : `${counted(suite.length - done, "model")} left to finish: ${explorations[running]!.name}`
  return (
    <>
      <progress aria-label="Searching" max={2 * suite.length} value={explorations.length + done} />
      <span aria-live="off">{text}</span>
    </>
  )
}

/** Further findings are folded away. */
const findingsShown = 3

const Finding = ({ endless, findings, name }: Exploration): JSX.Element => (
  <li>
    <b>{name}:</b> {findings.join(" ")}{" "}
    {endless !== undefined && <button onClick={() => showRun(endless)}>Show the run</button>}
  </li>
)

const Findings = ({ explorations }: Outcome): JSX.Element | null => {
  const rank = ({ status }: Exploration): number => status === "no progress" ? 0 : failures.has(status) ? 1 : 2
  const items = explorations.filter(({ findings }) => findings.length > 0).toSorted((a, b) => rank(a) - rank(b))
    .map((each) => <Finding key={each.name} {...each} />)
  const more = items.slice(findingsShown)
  return items.length === 0 ? null : (
    <ul>
      {items.slice(0, findingsShown)}
      {more.length > 0 && (
        <li>
          <details>
            <summary>{counted(more.length, "more model")}</summary>
            <ul>{more}</ul>
          </details>
        </li>
      )}
    </ul>
  )
}

const NotChecked = ({ explorations, isStopped, unrun = {} }: Outcome): JSX.Element => {
  const withProgress = (progress: Exploration["progress"]): string =>
    explorations.filter((each) => each.progress === progress).map(({ name }) => name).join(", ")
  const [notPromised, notDefined] = [withProgress("not promised"), withProgress("not defined")]
  const forBugs = explorations.filter(({ progress }) => progress === "not checked").length
  const files = Object.entries(unrun)
  return (
    <>
      <h3>Not checked</h3>
      <ul class="muted">
        <li>
          Runs beyond the bounds, and whether the TypeScript equals its TLA+ (<code>lockstep equal</code>).
        </li>
        {isStopped === true && <li>Every state, model and check that the search had not reached when it ended.</li>}
        {explorations.some(({ status }) => status === "memory limit") && <li>The states beyond the memory limit.</li>}
        {explorations.some(({ status }) => status === "broken opening") && (
          <li>The situation that a broken opening should have set up, and what its model must reach.</li>
        )}
        {withProgress(undefined) !== "" && (
          <li>Progress, and whether anything useful happens: rules that do nothing violate no invariant.</li>
        )}
        {notPromised !== "" && <li>Progress in {notPromised}: such a membership change needs PreVote for it.</li>}
        {forBugs > 0 && <li>Progress in {counted(forBugs, "model")} that the search added for the listed bugs.</li>}
        {notDefined !== "" && <li>Progress in {notDefined}: only the models of plain Raft define it.</li>}
        {files.length > 0 && (
          <li>
            <details>
              <summary>{counted(files.flatMap(([, names]) => names).length, "rule")} that the search never ran</summary>
              {files.map(([file, names]) => (
                <div key={file}>
                  <code>{file}</code>: {names.join(", ")}
                </div>
              ))}
            </details>
          </li>
        )}
      </ul>
    </>
  )
}

export const Report = ({ outcome }: { readonly outcome: Outcome }): JSX.Element => {
  const report = useRef<HTMLDivElement>(null)
  // The dialog may be taller than the screen. The verdict is the element before the report.
  useLayoutEffect(() => void report.current?.previousElementSibling?.scrollIntoView({ block: "start" }), [outcome])
  return (
    <div ref={report} class="checker-report">
      <Findings {...outcome} />
      <NotChecked {...outcome} />
    </div>
  )
}
