// Formats violations as text.
import type { TraceStep, Violation } from "./Result.ts"

/** Who did what, and what each actor was then that it wasn't before. */
const stepLines = <A, M, G>(
  { actor, label, message, world }: TraceStep<A, M, G>,
  before: TraceStep<A, M, G> | undefined
): ReadonlyArray<string> => [
  actor === undefined
    ? "at first"
    : world.actors.length === 1
    ? label
    : `${actor}: ${label}${message === undefined ? "" : ` ${JSON.stringify(message)}`}`,
  ...world.actors.map((state) => JSON.stringify(state)).filter((text, n) =>
    text !== JSON.stringify(before?.world.actors[n])
  ).map((text) => `  ${text}`)
]

/** A readable description of a violation, with the shortest trace that reaches it. */
export const violationText = <A, M, G>(violation: Violation<A, M, G>): string => {
  switch (violation.kind) {
    case "unreached":
      return `${violation.name} is never reached`
    case "dead":
      return `a message was pruned as dead, but still has an effect: ${JSON.stringify(violation.message)}`
    default: {
      const { error, name, trace } = { error: "", ...violation }
      const wrong = violation.kind === "crash" ? `throws ${error}` : "is violated"
      return [`${name} ${wrong}`, ...trace.flatMap((step, n) => stepLines(step, trace[n - 1]))].join("\n")
    }
  }
}
