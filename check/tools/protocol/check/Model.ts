// What TLC was given.
import { namesIn, sectionsOf } from "../spec/config.ts"
import { sourceOf } from "../spec/readable.ts"
import type { Readable } from "../spec/readable.ts"
import type { Definitions } from "./Definitions.ts"

export interface Model {
  /** The user's configuration file. */
  readonly config: string
  readonly readable: Readable
  readonly definitions: Definitions
  readonly nil: string
}

/** The words of the configuration's sections with such a keyword. */
export const names = ({ config }: Model, keyword: RegExp): ReadonlyArray<string> =>
  namesIn(sectionsOf(sourceOf(config)), keyword)

/** The sections with such a keyword, as in `VIEW Parity and CONSTRAINT Small`. Empty if there is none. */
export const sectionsText = ({ config }: Model, keyword: RegExp): string =>
  sectionsOf(sourceOf(config)).filter((section) => keyword.test(section.keyword.text) && section.body.length > 0)
    .map((section) => `${section.keyword.text} ${section.body.map(({ text }) => text).join(", ")}`).join(" and ")

/** The keywords with which TLC explores one state for several. */
export const Merging = /^(?:VIEW|SYMMETRY)$/
