/**
 * Describes a finding without the numbers of its run, so that a known finding is recognized in other runs.
 *
 * A death adds stderr's assertion, panic or last line. For `Stuck` the signature says whether a server leads, and
 * lists the cycle's kinds of messages.
 */
import { isStuck, type Stuck } from "../calm/Stuck.ts"
import { kindOf } from "../moves/actions.ts"
import type { Run } from "../run/Run.ts"

/** The lines in which C, C++, Go, Rust, Java, Python and JavaScript programs say why they end. */
const fatal = /[Aa]ssertion|panicked|^panic:|^fatal|Sanitizer:|what\(\):|(Error|Exception):/

const lastWords = (stderr: string): string => {
  const lines = stderr.trim().split("\n")
  return lines.findLast((line) => fatal.test(line)) ?? lines.at(-1)!
}

/** Line numbers, as in `raft.c:12`, stay: they tell two assertions apart. */
const masked = (text: string): string =>
  text.replace(/(\.[a-z]+:\d+)|0x[\da-f]+|\d+/g, (_, place?: string) => place ?? "N")
    .replace(/[\s\p{Cc}]+/gu, " ").trim()

/** Whether a chosen server leads, and the kinds of the messages that repeat. */
export const stuckSignature = ({ awaited, cycle, states }: Stuck): string => {
  const kinds = [...new Set(cycle.map(({ text }) => kindOf(text) || "unnamed"))].sort().join(", ")
  if (awaited === "read") return `Stuck at a read: ${kinds || "no messages"}`
  return `Stuck ${states.some(({ leader }) => leader) ? "with" : "without"} a leader: ${kinds || "no messages"}`
}

/** The rule, the kind of the violating step, and the reason; after a death, also a line of stderr. */
export const signatureOf = ({ transcript, violation }: Run): string => {
  if (isStuck(violation)) return stuckSignature(violation)
  const { reason, rule, stderr, step } = violation!
  const { message, step: { op } } = transcript[step]!
  const cause = `${op} ${kindOf(message?.text ?? "")}`.trim()
  return `${rule} at ${cause}: ${masked(stderr?.trim() ? `${reason}: ${lastWords(stderr)}` : reason)}`
}

/** The first of the texts that is a part of a failing run's signature. */
export const knownAs = (run: Run, known: ReadonlyArray<string>): string | undefined =>
  known.find((text) => signatureOf(run).includes(text))
