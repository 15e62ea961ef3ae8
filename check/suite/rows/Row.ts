/** A line of the summary of `lockstep check`. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { isTheMachines } from "../../tools/support/environmentErrors.ts"

/**
 * `pinned`: compared with what was found earlier; `skipped`: needs a tool that isn't here; `stopped`: interrupted;
 * `undecided`: time, memory or the machine didn't suffice, which says nothing about what was checked.
 */
export type Status = "ran" | "pinned" | "skipped" | "stopped" | "undecided" | "failed"

/** What a status says of what was checked, in the words of the summary. */
export const verdicts = {
  ran: "holds",
  pinned: "as pinned",
  skipped: "skipped",
  stopped: "undecided",
  undecided: "undecided",
  failed: "violated"
} as const satisfies Readonly<Record<Status, string>>

export interface Row {
  /** The group of checks it belongs to. */
  readonly section: string
  readonly check: string
  readonly status: Status
  /** What was found, in figures. */
  readonly found: string
  /** Of a failure: everything there is to see. */
  readonly detail?: string
  /** Nothing ran: `found` is the result of an earlier run with the same inputs (RowPins.ts). */
  readonly reused?: true
  readonly seconds: number
}

/** One check, named before it runs. */
export interface Check<R> extends Pick<Row, "section" | "check"> {
  readonly run: Effect.Effect<Row, never, R>
}

export type Outcome = Omit<Row, "section" | "check" | "seconds">

/** Times one check. What it dies of is a failure of that check, or leaves it undecided, and the others go on. */
export const row = <E extends { readonly message: string }, R>(
  section: string,
  check: string,
  work: Effect.Effect<Outcome, E, R>
): Check<R> => ({
  section,
  check,
  run: Effect.gen(function*() {
    const start = yield* Clock.currentTimeMillis
    const outcome = yield* work.pipe(
      Effect.catch((error) =>
        Effect.succeed<Outcome>({ status: isTheMachines(error) ? "undecided" : "failed", found: error.message })
      ),
      Effect.catchDefect((defect) =>
        Effect.succeed<Outcome>({
          status: "failed",
          found: String(defect),
          detail: defect instanceof Error ? defect.stack ?? "" : ""
        })
      )
    )
    return { section, check, ...outcome, seconds: ((yield* Clock.currentTimeMillis) - start) / 1000 }
  })
})
