/** Text as HTML, and back. */
import { entities, escaped } from "../../../tools/pages/markup.ts"

export const textOf = (html: string): string =>
  html.replaceAll(/<[^>]*>/g, "")
    .replaceAll(/&#?\w+;/g, (entity) => Object.keys(entities).find((char) => entities[char] === entity) ?? entity)

/** A link around `html`, or only `html` if there is no target. */
export const link = (url: string | undefined, html: string, attributes = ""): string =>
  url === undefined ? html : `<a href="${escaped(url)}"${attributes && ` ${attributes}`}>${html}</a>`
