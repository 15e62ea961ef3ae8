// Services with a choice of outcomes, a generator of their histories, and a brute force. None of them calls the checker.
import { oneOf, sequential } from "../../../../../entries/linearizability.ts"

const without = (list, item) => list.filter((other) => other !== item)
const omit = (record, key) => Object.fromEntries(Object.entries(record).filter(([other]) => other !== key))

const jobs = {
  init: { ready: [], running: {} },
  program: (any) => ({
    add: (s, job) => [{ ...s, ready: [...new Set([...s.ready, job])].sort() }, null],
    claim: (s, worker) =>
      s.ready.length === 0
        ? [s, null]
        : any(s.ready, (job) => ({ ready: without(s.ready, job), running: { ...s.running, [job]: worker } })),
    finish: (s, job) => [{ ...s, running: omit(s.running, job) }, s.running[job] ?? null]
  }),
  call: (below, size = 3) => [["add", `j${below(size)}`], ["claim", below(2)], ["finish", `j${below(size)}`]][below(3)]
}

/** No reply says which entry was evicted. `keys` sees the order of the state's keys, if `list` does not sort them. */
const cache = (list) => ({
  init: {},
  program: (any) => ({
    put: (s, key) =>
      key in s || Object.keys(s).length < 2
        ? [{ ...s, [key]: 1 }, null]
        : any(Object.keys(s).map((old) => [{ ...omit(s, old), [key]: 1 }, null])),
    keys: (s) => [s, list(Object.keys(s))]
  }),
  call: (below) => below(4) === 0 ? ["keys", null] : ["put", "abc"[below(3)]]
})

/** Two outcomes that differ only in the order of their keys. */
const shuffled = {
  init: { a: 0, b: 0 },
  program: (any) => ({
    shuffle: ({ a, b }) => any([[{ a, b }, null], [{ b, a }, null]]),
    bump: (s) => [{ ...s, [Object.keys(s)[0]]: s[Object.keys(s)[0]] + 1 }, null],
    get: (s, key) => [s, s[key]]
  }),
  call: (below) => [["shuffle", null], ["bump", null], ["get", "ab"[below(2)]]][below(3)]
}

/** The state is a number, and a call may have to wait. */
const dice = {
  init: 0,
  program: (any) => ({
    roll: (n) => any([1, 2], (eyes) => (n + eyes) % 4),
    spin: (n) => any([[n, null], [(n + 2) % 4, null]]),
    wait: (n) => any(n === 0 ? [] : [[0, n]])
  }),
  call: (below) => [["roll", "roll", "spin", "wait"][below(4)], null]
}

export const poolOf = (size, options) => ({
  init: Array.from({ length: size }, (_, n) => n),
  options,
  program: (any) => ({
    take: (idle) => idle.length === 0 ? [idle, null] : any(idle, (n) => without(idle, n)),
    size: (idle) => [idle, idle.length],
    give: (idle, n) => [[...new Set([...idle, n])].sort((a, b) => a - b), idle.includes(n)]
  }),
  call: (below) => below(2) === 0 ? ["take", null] : ["give", below(size)]
})

const asText = (members) => [...members].sort().join()

const inSet = {
  init: new Set([1, 2, 3]),
  options: { hash: (s) => s.size, equal: (a, b) => asText(a) === asText(b) },
  program: (any) => ({
    take: (s) => s.size === 0 ? [s, null] : any(s, (n) => s.difference(new Set([n]))),
    give: (s, n) => [s.union(new Set([n])), s.has(n)]
  }),
  call: poolOf(4).call
}

export const services = {
  jobs,
  "a cache": cache((keys) => keys.sort()),
  "a cache that lists its keys": cache((keys) => keys),
  shuffled,
  dice,
  "a pool": poolOf(3),
  "a Set with equal and hash": inSet
}

export const modelOf = ({ init, options, program }) => sequential(init, program(oneOf), options)

const plainly = (choices, next) => ({ pairs: [...choices].map((each) => next ? [next(each), each] : each) })

const outcomesOf = ({ program }, state, { op, value }) => {
  const result = program(plainly)[op](state, value)
  return result.pairs ?? [result]
}

/** The history of a correct service. A call without a reply may have had no effect. */
export const historyOf = (service, random, { calls, clients, loss }) => {
  const below = (limit) => random.below(limit)
  const [history, pending] = [[], new Map()]
  let [state, time] = [service.init, 0]
  function* run(client) {
    const [op, value] = service.call(below)
    const x = { client, op, key: "k", value, call: time, return: null, output: null }
    history.push(x)
    yield
    const outcomes = outcomesOf(service, state, x)
    const isLost = below(100) < 100 * loss
    if (outcomes.length === 0 || isLost && below(3) === 0) return
    const [next, output] = outcomes[below(outcomes.length)]
    state = next
    yield
    if (!isLost) Object.assign(x, { return: time, output })
  }
  for (; history.length < calls || pending.size > 0; time++) {
    const client = below(clients)
    if (!pending.has(client) && history.length < calls) pending.set(client, run(client))
    if (pending.get(client)?.next().done) pending.delete(client)
  }
  return history
}

/** Tries every order and every outcome. */
export const isLinearizable = (service, history, state = service.init) => {
  const due = Math.min(...history.map((x) => x.return ?? Infinity))
  return due === Infinity
    || history.some((x) =>
      x.call <= due
      && outcomesOf(service, state, x).some(([next, output]) =>
        (x.return === null || JSON.stringify(output) === JSON.stringify(x.output))
        && isLinearizable(service, without(history, x), next)
      )
    )
}

/** The history at a moment. Only the calls that `counts` keep their replies. */
export const asItWas = (history, now, counts = (_row) => true) =>
  history.map((x, row) => x.return <= now && counts(row) ? x : { ...x, return: null, output: null })
    .filter((x) => x.call <= now)

/** As `isLinearizable`, but a call waits only for the earlier calls of its client that have returned. */
export const isSequential = (service, history, state = service.init) =>
  history.every((x) => x.return === null)
  || history.some((x) =>
    !history.some((y) => y.client === x.client && y.return !== null && y.return < x.call)
    && outcomesOf(service, state, x).some(([next, output]) =>
      (x.return === null || JSON.stringify(output) === JSON.stringify(x.output))
      && isSequential(service, without(history, x), next)
    )
  )
