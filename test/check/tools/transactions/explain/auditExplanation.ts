// Holds an explanation to the history as a reader would: each printed statement is looked up in the transactions, and
// brute force must find that the cited reads alone violate the level. The product's own check is not used.
import type { Json } from "../../../../../entries/linearizability.ts"
import { anomalyLines } from "../../../../../check/tools/transactions/explain/anomalyText.ts"
import type { ExplainedAnomaly } from "../../../../../check/tools/transactions/explain/explain.ts"
import type { MicroOperation, Transaction } from "../../../../../check/tools/transactions/input/Transaction.ts"
import { holds } from "../../../../../check/runs/histories/transactions/bruteForce.ts"
import { isMissedWrite } from "../../../../../check/runs/histories/transactions/names.ts"

type History = ReadonlyArray<Transaction>

const elementsOf = (value: Json): ReadonlyArray<Json> => (Array.isArray(value) ? value : [value])

const textOf = (value: Json): string =>
  Array.isArray(value) ? `[${value.join(" ")}]` : value === null ? "nil" : JSON.stringify(value)

/** Is `shown` this value, with "…" for some elements of a list? */
const shows = (shown: string, value: Json): boolean =>
  new RegExp(`^${shown.replaceAll(/[[\]]/g, "\\$&").replaceAll("…", ".+")}$`).test(textOf(value))

const writes = ({ operations }: Transaction, key: Json, value: string): boolean =>
  operations.some(([f, k, v]) => f !== "r" && k === key && textOf(v) === value)

/** A statement as a pattern, and its test on the pattern's groups. */
type Statement = readonly [pattern: string, isTrue: (...groups: ReadonlyArray<string>) => boolean]

const T = "(T\\d+)"
const WROTE = "(?:wrote|appended)"
const READ = `${T} read (\\w+) as (\\[[^\\]]*\\]|\\w+)`

/** The sentences that make one transaction a cause of another. */
const CAUSES = [
  /^(?<to>T\d+) read \w+ as .+, and (?<from>T\d+) (?:wrote|appended) the \w+$/,
  /^(?<from>T\d+) had ended before (?<to>T\d+) began$/,
  /^process \w+ had ended (?<from>T\d+) before it began (?<to>T\d+)$/
]

/** Do the sentences form a path of causes between the two transactions? Other patterns test each sentence. */
const leadsFrom = (cause: string, [first, ...rest]: ReadonlyArray<string>, effect: string): boolean => {
  if (first === undefined) return cause === effect
  const step = CAUSES.map((pattern) => pattern.exec(first)?.groups).find((groups) => groups !== undefined)
  return step?.["from"] === cause && leadsFrom(step["to"]!, rest, effect)
}

const statementsAbout = (
  history: History,
  named: (name: string) => Transaction,
  init: Json
): ReadonlyArray<Statement> => {
  const reads = (x: Transaction, key: string) =>
    x.operations.flatMap(([f, k, v]) => (f === "r" && k === key ? [v] : []))
  /** Did the transaction read that, and do the elements pass the test? */
  const read = (t: string, key: string, shown: string, test: (seen: ReadonlyArray<string>) => boolean = () => true) =>
    reads(named(t), key).some((value) => shows(shown, value) && test(elementsOf(value).map(textOf)))
  const wrote = (t: string, key: string, ...values: ReadonlyArray<string>) =>
    values.every((v) => writes(named(t), key, v))
  const inOrder = (a: string, relation: string, b: string) => (seen: ReadonlyArray<string>) =>
    seen.includes(a) && (relation === "before" ? seen.indexOf(a) < seen.indexOf(b) : !seen.includes(b))
  const ended = (a: string, b: string) => {
    const [x, y] = [named(a), named(b)]
    const isEarlierInSession = x.client === y.client && history.indexOf(x) < history.indexOf(y)
    return x.return !== null && (x.return < y.call || (x.return === y.call && isEarlierInSession))
  }
  const isShown = (shown: string, value: string) => shown.split(/[[\] ]/).includes(value)
  return [
    [READ, (t, key, shown) => read(t, key, shown)],
    [`${READ}, the initial value`, (_t, _key, shown) => shown === textOf(init)],
    [`${READ}, and ${T} ${WROTE} the (\\w+)`, (_, key, shown, u, v) => isShown(shown, v) && wrote(u, key, v)],
    [
      `${READ}, (?:the initial value, )?without the (\\w+) that ${T}`,
      (t, key, shown, v, u) => read(t, key, shown, (seen) => !seen.includes(v)) && wrote(u, key, v)
    ],
    [`${READ}, which ${T} wrote`, (_, key, shown, u) => wrote(u, key, shown)],
    [
      `${READ}, which T\\d+ wrote, and not the (\\w+) that ${T}`,
      (_, key, shown, v, u) => v !== shown && wrote(u, key, v)
    ],
    [`${READ}, which T\\d+ wrote, and then overwrote it with (\\w+)`, (t, key, _, v) => wrote(t, key, v)],
    [
      `${READ}, which ${T} also read and then overwrote with (\\w+)`,
      (_, key, shown, u, v) => read(u, key, shown) && wrote(u, key, v)
    ],
    [
      `${READ}, with the (\\w+) that ${T} appended (before|but without) the (\\w+) that ${T}`,
      (t, key, shown, a, u, how, b, w) =>
        read(t, key, shown, inOrder(a, how, b)) && isShown(shown, a) && wrote(u, key, a) && wrote(w, key, b)
    ],
    [
      `${READ}, with (\\w+) (before|but without) (\\w+), although ${T}`,
      (t, key, shown, a, how, b, u) => read(t, key, shown, inOrder(a, how, b)) && wrote(u, key, a, b)
    ],
    [
      `${READ}, but no transaction ${WROTE} (\\w+)`,
      (_, key, shown, v) => isShown(shown, v) && !history.some((x) => writes(x, key, v))
    ],
    [
      `${READ}, but ${T}, which ${WROTE} (\\w+), was aborted`,
      (_, key, shown, u, v) => isShown(shown, v) && wrote(u, key, v) && named(u).aborted === true
    ],
    [
      `${READ}, an intermediate state of ${T}, which ${WROTE} (\\w+) and then (\\w+)`,
      (t, key, shown, u, a, b) =>
        read(t, key, shown, (seen) => seen.includes(a) && (a === b || !seen.includes(b))) && wrote(u, key, a, b)
    ],
    [
      `${READ}, with (\\w+) more than once`,
      (t, key, shown, v) => read(t, key, shown, (seen) => seen.indexOf(v) < seen.lastIndexOf(v))
    ],
    [
      `${READ}, (?:without the|although its own last write before that read was) (\\w+)(?: that it|$)`,
      (t, key, _, v) => wrote(t, key, v)
    ],
    [`${READ} and then as (\\[[^\\]]*\\]|\\w+)`, (t, key, _, later) => read(t, key, later)],
    [`${READ}, and so did ${T}`, (_, key, shown, u) => read(u, key, shown)],
    [
      `${T} wrote (\\w+) to (\\w+), and ${T} wrote (\\w+) later`,
      (t, a, key, u, b) => wrote(t, key, a) && wrote(u, key, b)
    ],
    [
      `${T} and ${T} both (?:wrote|appended to) (\\w+)`,
      (t, u, key) => [t, u].every((name) => named(name).operations.some(([f, k]) => f !== "r" && k === key))
    ],
    [
      `${T} must see ${T}, since (.+?); yet ${T} read (\\w+) as \\w+, which ${T} wrote, and not the \\w+ that ${T}`,
      (t, u, reasons, reader, _key, source, hidden) =>
        reader === t && hidden === u && source !== u && leadsFrom(u, reasons.split("; "), t)
    ],
    [`${T} had ended before ${T} began`, ended],
    [
      `process (\\w+) had ended ${T} before it began ${T}`,
      (process, a, b) => ended(a, b) && [a, b].every((t) => String(named(t).client) === process)
    ],
    [
      `${T}'s append of (\\w+) to (\\w+) looks lost: it was acknowledged before ${T} began`,
      (t, v, key, u) =>
        wrote(t, key, v) && ended(t, u) && history.filter((x) => x.return !== null && x.aborted !== true)
          .every((x) => reads(x, key).every((value) => !elementsOf(value).map(textOf).includes(v)))
    ]
  ]
}

/** The cited reads, and the writes of the named transactions and of those whose values the reads returned. */
const citedPart = (history: History, { isOneOfMany, alternative, transactions }: ExplainedAnomaly): History => {
  const needsAll = isOneOfMany && alternative === undefined
  const reads = new Set<MicroOperation>(
    transactions.flatMap(({ cited, line }) =>
      history[line - 1]!.operations.filter(([f], n) => f === "r" && (needsAll || cited.includes(n)))
    )
  )
  const isWriter = (x: Transaction) =>
    [...reads].some(([, key, value]) => elementsOf(value).some((element) => writes(x, key, textOf(element))))
  return history.filter((x, n) => isWriter(x) || transactions.some(({ line }) => line === n + 1))
    .map((x) => ({
      ...x,
      operations: x.operations.filter((operation) => operation[0] !== "r" || reads.has(operation))
    }))
}

/** What is false or missing in an explanation of `history`, whose keys are words; `undefined` if nothing is. */
export const auditExplanation = (
  history: History,
  anomaly: ExplainedAnomaly,
  init: Json = null
): string | undefined => {
  const { alternative, breaks, steps, transactions } = anomaly
  const text = anomalyLines(anomaly).join("\n")
  const named = (name: string) => history[transactions.find((t) => t.name === name)!.line - 1]!
  if (text.includes("no reason")) return "a step is unconfirmed"
  for (const cycle of [steps, alternative ?? []]) {
    if (cycle.some(({ to }, n) => to !== cycle[(n + 1) % cycle.length]!.from)) return "the steps form no cycle"
  }
  // The statements are about a projection then, and the explanation says so.
  if (text.includes("the operations above omit")) return undefined
  for (const { name, operations, process } of transactions) {
    if (process !== named(name).client || operations.length !== named(name).operations.length) {
      return `${name} is misquoted`
    }
  }
  if (text.split(" must see ").length !== text.split("; yet ").length) return "a read must see a writer for no reason"
  for (const [pattern, isTrue] of statementsAbout(history, named, init)) {
    for (const [statement, ...groups] of text.matchAll(new RegExp(pattern, "gm"))) {
      if (!isTrue(...groups)) return `false: ${statement}`
    }
  }
  if (isMissedWrite(anomaly.name) && (anomaly.isOneOfMany || text.includes("(assumed)"))) return "an order is assumed"
  // The assumed order of two appends that no read contains may be ruled out by any other transaction.
  if (anomaly.isOneOfMany && text.includes("append")) return undefined
  return holds(breaks, citedPart(history, anomaly), init) ? `the cited operations satisfy ${breaks}` : undefined
}
