// The workloads by their definitions, as slow and plain as possible: every pair, every total, every subset.
import { isDeepStrictEqual } from "node:util"
import type { Json, Operation, Verdict } from "../../../../../entries/linearizability.ts"

export type Definition = (history: ReadonlyArray<Operation>) => Verdict

const isAnswered = (x: Operation): boolean => x.return !== null && x.applied !== false
const precedes = (x: Operation, y: Operation): boolean => isAnswered(x) && x.return! < y.call
const readsOf = (history: ReadonlyArray<Operation>) => history.filter((x) => x.op === "read" && isAnswered(x))
const updatesOf = (history: ReadonlyArray<Operation>) => history.filter((x) => x.op !== "read" && x.applied !== false)
const sum = (numbers: ReadonlyArray<Json>): number => numbers.reduce<number>((a, b) => a + (b as number), 0)

export const subsets = <A>(all: ReadonlyArray<A>): ReadonlyArray<ReadonlyArray<A>> =>
  Array.from({ length: 2 ** all.length }, (_, mask) => all.filter((_, i) => (mask >> i) % 2 === 1))

export const uniqueIdsDefinition: Definition = (history) => {
  const answered = history.filter(isAnswered)
  const isRepeated = answered.some((x) =>
    answered.some((y) => x !== y && JSON.stringify(x.output) === JSON.stringify(y.output))
  )
  return isRepeated ? "illegal" : answered.length === 0 ? "unknown" : "ok"
}

export const echoDefinition: Definition = (history) => {
  const answered = history.filter(isAnswered)
  const isRight = answered.every(({ output, value }) =>
    [output, output?.["echo"], output?.[":echo"]].some((echoed) => isDeepStrictEqual(echoed, value))
  )
  return !isRight ? "illegal" : answered.length === 0 ? "unknown" : "ok"
}

export const bankDefinition =
  (allowsNegative: boolean, initial?: Readonly<Record<string, number>>): Definition => (history) => {
    const reads = readsOf(history).map((x) => Object.entries(x.output!))
    const totals = initial === undefined ? Array.from({ length: 41 }, (_, i) => i - 20) : [sum(Object.values(initial))]
    const isRight = totals.some((total) =>
      reads.every((read) =>
        sum(read.map(([, balance]) => balance)) === total
        && read.every(([account, balance]) =>
          balance !== null && (allowsNegative || balance >= 0) && (!initial || account in initial)
        )
      )
    )
    const states = [...reads, ...initial ? [Object.entries(initial)] : []]
    const isSeen = new Set(states.map((state) => String(state.filter(([, balance]) => balance !== 0)))).size > 1
    const isEmpty = states.length < 2 || !(isSeen || updatesOf(history).some(isAnswered))
    const transfers = updatesOf(history)
    const early = transfers.filter((x) => readsOf(history).every((read) => (x.return ?? x.call) < read.return!))
    const isReadLate = initial === undefined && early.length > transfers.length / 2
    return !isRight ? "illegal" : isEmpty || isReadLate ? "unknown" : "ok"
  }

const isFinal = (read: Operation, history: ReadonlyArray<Operation>): boolean => {
  const isLast = history.every((x) => x.client !== read.client || x.call <= read.call)
  const isMeant = history.some((x) => x.final) ? read.final === true : isLast
  return isMeant && updatesOf(history).every((x) => (x.return ?? x.call) < read.call)
}

const isSurelyFinal: typeof isFinal = (read, history) =>
  isFinal(read, history) && (read.final === true || !history.some((x) => x.op === "read" && precedes(read, x)))

/** `explains` gets a read, every choice of updates that it may have seen, and whether it must have converged. */
const convergence =
  (
    explains: (
      read: Operation,
      choices: ReadonlyArray<ReadonlyArray<Operation>>,
      mustConverge: boolean,
      history: ReadonlyArray<Operation>
    ) => boolean
  ): Definition =>
  (history) => {
    const isRight = (counts: typeof isFinal) =>
      readsOf(history).every((read) => {
        const possible = updatesOf(history).filter((x) => !precedes(read, x))
        const required = counts(read, history) ? possible.filter(isAnswered) : []
        return explains(
          read,
          subsets(possible).filter((seen) => required.every((x) => seen.includes(x))),
          counts(read, history),
          history
        )
      })
    const isSeen = readsOf(history).some(({ output }) => !["0", "[]"].includes(JSON.stringify(output)))
    const hasUpdate = isSeen || updatesOf(history).some(isAnswered)
    if (!isRight(isSurelyFinal)) return "illegal"
    return isRight(isFinal) && hasUpdate && readsOf(history).some((read) => isFinal(read, history)) ? "ok" : "unknown"
  }

export const setDefinition: Definition = convergence((read, choices, mustConverge, history) => {
  const elements = new Set(read.output as ReadonlyArray<Json>)
  const earlier = mustConverge ? readsOf(history).filter((x) => precedes(x, read)) : []
  return choices.some((seen) => new Set(seen.map((x) => x.value)).symmetricDifference(elements).size === 0)
    && earlier.every((x) => elements.isSupersetOf(new Set(x.output as ReadonlyArray<Json>)))
})

export const counterDefinition: Definition = convergence((read, choices, mustConverge) => {
  const [value, sums] = [read.output as number, choices.map((seen) => sum(seen.map((x) => x.value)))]
  return mustConverge ? sums.includes(value) : Math.min(...sums) <= value && value <= Math.max(...sums)
})
