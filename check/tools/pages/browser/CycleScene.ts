// Draws a dependency cycle: a bar for each transaction from start to end, and an arrow to the transaction that must
// follow it.
import type { CircleSheet } from "../Picture.ts"
import type { Drawing, Fact, Scene } from "./Scene.ts"

/** Arrows leave a bar in its first half and reach one in its second, so that two between the same bars can both be seen. */
const leaving = 0.3
const arriving = 0.7

export const circleDrawing = ({ notes = [], reason, steps, transactions }: CircleSheet): Drawing => {
  const times = [
    ...new Set(transactions.flatMap(({ call, return: returned }) => (returned === null ? [call] : [call, returned])))
  ].sort((a, b) => a - b)
  const columns = times.length + 1
  const endOf = (item: number) => {
    const { return: returned } = transactions[item]!
    return returned === null ? columns : times.indexOf(returned)
  }
  const within = (item: number, share: number) => {
    const from = times.indexOf(transactions[item]!.call)
    return from + share * (endOf(item) - from)
  }
  const titleOf = (item: number) => `${transactions[item]!.name}: ${transactions[item]!.operations.join(", ")}`
  const factsOf = (item: number): ReadonlyArray<Fact> => {
    const { line, process } = transactions[item]!
    const reasons = steps.flatMap(
      (
        step
      ): ReadonlyArray<Fact> => (step.from === item ? [[`before ${transactions[step.to]!.name}`, step.reason]] : [])
    )
    return [["process", String(process)], ["line", String(line)], ...reasons]
  }
  const items = transactions.map((_, item) => item)
  const scene: Scene = {
    lanes: transactions.map(({ name, process }) => ({ name, hint: `${name}, of process ${process}` })),
    bars: transactions.map(({ call, isRead, operations, return: returned }, item) => ({
      item,
      lane: item,
      from: times.indexOf(call),
      to: returned === null ? Infinity : endOf(item),
      drawnTo: endOf(item),
      label: operations.join(", "),
      look: isRead ? "read" : "change",
      mark: "none",
      isReadWhole: true
    })),
    points: [],
    arrows: steps.map(({ from, to }) => ({
      item: from,
      fromLane: from,
      from: within(from, leaving),
      toLane: to,
      to: within(to, arriving),
      label: ""
    })),
    bands: [],
    columns,
    times: Float64Array.from(times),
    axisName: "event",
    axis: (column) => String(times[column] ?? ""),
    items,
    marked: items,
    first: [items],
    laneHeight: 90,
    columnWidth: 160,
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
            sign: transactions[item]!.name,
            text: transactions[item]!.operations.join(", "),
            hint: ""
          }))
          : steps.map((step) => ({
            item: step.from,
            sign: `${transactions[step.from]!.name} → ${transactions[step.to]!.name}`,
            text: step.reason,
            hint: step.kind
          }))
      },
      ...notes.map((note, n) => ({ title: n === 0 ? "Details" : "", note, facts: [], entries: [] }))
    ]
  }
}
