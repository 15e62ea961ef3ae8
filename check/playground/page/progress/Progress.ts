/** How far a student has come, and its form in the browser's storage. */

/** A paragraph of a chapter or challenge. */
export interface Place {
  readonly part: string
  readonly paragraph: number
}

export interface Progress {
  readonly place: Place | undefined
  /** The ids of the finished chapters and the solved challenges. */
  readonly finished: ReadonlyArray<string>
}

export const noProgress: Progress = { place: undefined, finished: [] }

const fieldsOf = (value: unknown): Readonly<Record<string, unknown>> => Object(value)

const parsed = (text: string): unknown => {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

/** The progress in stored text. A field that is missing or malformed counts as no progress. */
export const parseProgress = (text: string | null): Progress => {
  const { finished, place } = fieldsOf(parsed(text ?? ""))
  const { paragraph, part } = fieldsOf(place)
  const isIndex = typeof paragraph === "number" && Number.isInteger(paragraph) && paragraph >= 0
  return {
    place: typeof part === "string" && isIndex ? { part, paragraph } : undefined,
    finished: Array.isArray(finished) ? finished.filter((id) => typeof id === "string") : []
  }
}
