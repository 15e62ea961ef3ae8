/** Text as HTML, and back. */

const entities: Readonly<Record<string, string>> = { "&": "amp", "<": "lt", ">": "gt", '"': "quot", "'": "#39" }

export const escaped = (text: string): string => text.replaceAll(/[&<>"']/g, (char) => `&${entities[char]};`)

export const textOf = (html: string): string =>
  html.replaceAll(/<[^>]*>/g, "")
    .replaceAll(/&(#?\w+);/g, (all, name) => Object.keys(entities).find((char) => entities[char] === name) ?? all)

/** A link around `html`, or only `html` if there is no target. */
export const link = (url: string | undefined, html: string, attributes = ""): string =>
  url === undefined ? html : `<a href="${escaped(url)}"${attributes && ` ${attributes}`}>${html}</a>`
