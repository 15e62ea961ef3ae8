// What TLC was given.
import { join } from "node:path"
import { namesIn, sectionsOf } from "./config.ts"
import type { Section } from "./config.ts"
import { Definitions } from "./Definitions.ts"
import { sourceOf } from "./readable.ts"
import type { Readable } from "./readable.ts"
import { tokensOfModule } from "./tokens.ts"

export interface Model {
  /** The user's configuration file. */
  readonly config: string
  /** Its sections, as they were when TLC started. */
  readonly sections: ReadonlyArray<Section>
  readonly readable: Readable
  readonly definitions: Definitions
  /** The words of the root module. */
  readonly rootWords: ReadonlySet<string>
  readonly nil: string
}

/** `directory` has the copy that TLC reads. */
export function modelOf(readable: Readable, directory: string, config: string, nil: string): Model {
  const modules = [...readable.files.keys()].map((name) => sourceOf(join(directory, `${name}.tla`)))
  const rootWords = new Set(tokensOfModule(modules[0]!).map(({ text }) => text))
  const definitions = new Definitions(modules)
  return { config, sections: sectionsOf(sourceOf(config)), nil, readable, definitions, rootWords }
}

/** The words of the configuration's sections with such a keyword. */
export const names = ({ sections }: Model, keyword: RegExp): ReadonlyArray<string> => namesIn(sections, keyword)

/** The sections with such a keyword, as in `VIEW Parity and CONSTRAINT Small`. Empty if there is none. */
export const sectionsText = ({ sections }: Model, keyword: RegExp): string =>
  sections.filter((section) => keyword.test(section.keyword.text) && section.body.length > 0)
    .map((section) => `${section.keyword.text} ${section.body.map(({ text }) => text).join(", ")}`).join(" and ")

/** The keywords with which TLC explores one state for several. */
export const Merging = /^(?:VIEW|SYMMETRY)$/
