/** The clients' timeline: one bar for each operation, from its request to its reply. */
import type { JSX } from "preact"
import { useMemo } from "preact/hooks"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import type { Operation } from "../../../tools/linearizability/history/History.ts"
import { verdictLabels } from "../cluster/verdict.ts"
import { useSession } from "../session/session.ts"
import { historyBarsOf } from "./historyBars.ts"
import type { Bar } from "./historyBars.ts"
import { useArrival } from "./useArrival.ts"
import { colourStyle } from "./values.ts"

const percent = (share: number): string => `${100 * share}%`

const valueOf = (o: Operation): string =>
  o.op !== "get" ? String(o.value ?? "") : o.return === null ? "?" : String(o.output ?? "empty")

const OperationBar = ({ bar, hasStar }: { readonly bar: Bar; readonly hasStar: boolean }): JSX.Element => {
  const { from, isInConflict, operation: o, star, to } = bar
  return (
    <div
      class="history-bar"
      data-open={o.return === null}
      data-conflict={isInConflict}
      style={`${colourStyle(valueOf(o))} left: ${percent(from)}; width: ${percent(to - from)}`}
    >
      <span>{o.op === "get" ? "get:" : o.op} {valueOf(o)}</span>
      {hasStar && star !== undefined && <b style={`left: ${percent((star - from) / (to - from))}`}>★</b>}
    </div>
  )
}

interface Props {
  readonly moment: RaftMoment
  /** Whether the timeline has the checker's result: its verdict, and a star in each bar. */
  readonly hasStars: boolean
}

export const ClientTimeline = ({ hasStars, moment }: Props): JSX.Element => {
  const { engine, playing } = useSession()
  const m = useArrival(moment, !playing)
  const { lanes, verdict } = useMemo(() => historyBarsOf(engine, m), [engine, m])
  return (
    <section class="history" aria-label="Timeline of the clients">
      {lanes.map(({ bars, client }) => (
        <div key={bars[0]!.operation.call} class="history-lane">
          <span>{client}</span>
          <div>{bars.map((bar) => <OperationBar key={bar.operation.call} bar={bar} hasStar={hasStars} />)}</div>
        </div>
      ))}
      <footer>
        <span class="muted">time →</span>
        {hasStars && <b data-verdict={verdict} role="status">{verdictLabels[verdict]}</b>}
      </footer>
    </section>
  )
}
