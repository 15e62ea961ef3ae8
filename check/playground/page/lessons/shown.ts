/** What a line `# @show NAME …` of a lesson can put into the simple view. */

/**
 * The parts of the stage, which always has the servers and their messages. `client` is the one client of the first
 * lessons. `requests` has up to two clients of three servers, each with its latest request, and leaves room for the
 * `sessions` of each server. `model` is the picture of a model run.
 */
export const marks = [
  "client",
  "requests",
  "sessions",
  "value",
  "roles",
  "terms",
  "timers",
  "votes",
  "replies",
  "log",
  "indexes",
  "model"
] as const

/** The table with a row for each server, its further columns and pointers, and the count of each majority. */
const state = ["rows", "disk", "commit", "applied", "store", "nextIndex", "matchIndex", "majorities"] as const

/** The clients' timeline under the stage, and on it the result of the linearizability checker. */
const history = ["history", "stars"] as const

/** The panels of the full view. */
const panels = ["logs", "messages", "actions", "clients", "figure2", "invariants", "timeline", "code"] as const

/** The buttons that `actions` can have in addition to those for timers, writes and crashes. */
const buttons = ["isolate", "snapshot", "members", "read"] as const

const known = [...marks, ...state, ...history, ...panels, ...buttons]

export type Shown = ReadonlySet<typeof known[number]>

/** The names of a `@show` line. Throws if one is unknown. */
export const parseShown = (names: string, file: string): Shown =>
  new Set(
    names.split(/\s+/).map((word) => {
      const name = known.find((other) => other === word)
      if (name === undefined) throw new Error(`${file}: "# @show" has no name "${word}"; use ${known.join(", ")}`)
      return name
    })
  )
