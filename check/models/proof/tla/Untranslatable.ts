/** The error for input outside the translated subset of TLA+ or TypeScript. It makes a proof undecided. */
export interface Place {
  readonly file: string
  readonly line: number
}

export class Untranslatable extends Error implements Place {
  /** Empty, with line 0, until `withPlace` supplies the place. */
  readonly file: string
  readonly line: number
  readonly reason: string

  constructor(file: string, line: number, reason: string) {
    super(file === "" ? reason : `${file}:${line}: ${reason}`)
    this.name = "Untranslatable"
    this.file = file
    this.line = line
    this.reason = reason
  }
}

/** Operations on terms and values refuse without a place. */
export function refuse(reason: string, place: Place = { file: "", line: 0 }): never {
  throw new Untranslatable(place.file, place.line, reason)
}

/** Adds the place to a refusal that has none. All other errors are returned unchanged. */
export const withPlace = (error: unknown, { file, line }: Place): unknown =>
  error instanceof Untranslatable && error.file === "" ? new Untranslatable(file, line, error.reason) : error
