// Draws a dependency cycle: a bar for each transaction from start to end, and an arrow to the transaction that must
// follow it.
import type { CircleSheet, Clock } from "../Picture.ts"
import type { Drawing, Fact, Scene } from "./Scene.ts"
import { clockName } from "./TimeAxis.ts"

const kindWords: Readonly<Record<string, string>> = { realtime: "real time", process: "session" }

const eventClock: Clock = { unit: "event", start: 0 }

export const circleDrawing = ({ notes = [], reason, steps, transactions }: CircleSheet): Drawing => {
  const times = [
    ...new Set(transactions.flatMap(({ call, return: returned }) => (returned === null ? [call] : [call, returned])))
  ].sort((a, b) => a - b)
  const columns = times.length
  const endOf = (item: number) => {
    const { return: returned } = transactions[item]!
    return returned === null ? columns : times.indexOf(returned)
  }
  const labelOf = (item: number): string => {
    const { name, outcome } = transactions[item]!
    return outcome === "aborted" ? `${name} aborted` : name
  }
  const titleOf = (item: number) => `${labelOf(item)}: ${transactions[item]!.summary}`
  const factsOf = (item: number): ReadonlyArray<Fact> => {
    const { line, operations, outcome, process } = transactions[item]!
    const reasons = steps.flatMap(
      (
        step
      ): ReadonlyArray<Fact> => (step.from === item ? [[`before ${transactions[step.to]!.name}`, step.reason]] : [])
    )
    // The shortest label has the numbers that the drawing may show.
    const whole = operations.map((
      { labels, text },
      n
    ): Fact => [labels.at(-1) === text ? `step ${n + 1}` : labels.at(-1)!, text])
    return [["process", String(process)], ["line", String(line)], ["outcome", outcome], ...reasons, ...whole]
  }
  const items = transactions.map((_, item) => item)
  const scene: Scene = {
    lanes: transactions.map(({ name, process }, item) => ({
      name: labelOf(item),
      hint: `${name}, of process ${process}`
    })),
    bars: transactions.map(({ call, isRead, operations, outcome, return: returned, summary }, item) => ({
      item,
      lane: item,
      from: times.indexOf(call),
      to: returned === null ? Infinity : endOf(item),
      drawnTo: endOf(item),
      label: summary,
      look: outcome === "aborted" ? "failed" : isRead ? "read" : "change",
      mark: "none",
      steps: operations
    })),
    points: [],
    arrows: steps.map(({ from, joins, kind, to }) => ({
      item: from,
      fromLane: from,
      toLane: to,
      steps: joins,
      label: kindWords[kind] ?? kind
    })),
    bands: [],
    columns,
    times: Float64Array.from(times),
    axisName: clockName(eventClock),
    axis: eventClock,
    items,
    marked: items,
    first: [items],
    laneHeight: transactions.length > 3 ? 84 : 110,
    columnWidth: 240,
    titleOf,
    factsOf
  }
  return {
    scene,
    selected: undefined,
    focus: undefined,
    orders: 0,
    ordersWith: () => [],
    path: () => undefined,
    sections: (selected) => [
      ...(selected === undefined
        ? []
        : [{ title: titleOf(selected), note: "", facts: factsOf(selected), entries: [] }]),
      {
        title: steps.length === 0 ? "Transactions" : "Each must come before the next",
        note: steps.length === 0 ? reason : "",
        facts: [],
        entries: steps.length === 0
          ? items.map((item) => ({
            item,
            sign: labelOf(item),
            text: transactions[item]!.summary,
            hint: ""
          }))
          : steps.map((step) => ({
            item: step.from,
            sign: `${transactions[step.from]!.name} → ${transactions[step.to]!.name}`,
            text: step.reason,
            hint: kindWords[step.kind] ?? step.kind
          }))
      },
      ...notes.length === 0 ? [] : [{ title: "Details", note: notes.join("\n"), facts: [], entries: [] }]
    ]
  }
}
