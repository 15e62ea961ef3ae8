/** What a line `# @show NAME …` of a lesson can put into the simple view. */

/** The parts of the stage, which always has the servers and their messages. */
export const marks = [
  "client",
  "value",
  "roles",
  "terms",
  "timers",
  "votes",
  "replies",
  "log",
  "indexes"
] as const

/** The panels of the full view. */
export const panels = ["logs", "messages", "actions", "figure2", "invariants", "timeline", "code"] as const

export type Shown = ReadonlySet<typeof marks[number] | typeof panels[number]>

/** The names of a `@show` line. Throws if one is unknown. */
export const parseShown = (names: string, file: string): Shown => {
  const known = [...marks, ...panels]
  return new Set(
    names.split(/\s+/).map((word) => {
      const name = known.find((other) => other === word)
      if (name === undefined) throw new Error(`${file}: "# @show" has no name "${word}"; use ${known.join(", ")}`)
      return name
    })
  )
}
