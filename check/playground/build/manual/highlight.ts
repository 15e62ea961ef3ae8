/** Syntax highlighting at build time, so a page needs no script for it. */
import { createRequire } from "node:module"
import hljs from "highlight.js/lib/core"
import { escaped } from "../../../tools/pages/markup.ts"

const require = createRequire(import.meta.url)

for (const name of ["bash", "diff", "go", "javascript", "json", "python", "rust", "typescript", "yaml"]) {
  hljs.registerLanguage(name, require(`highlight.js/lib/languages/${name}`))
}

hljs.registerLanguage("tla", () => ({
  keywords: "ASSUME CASE CHOOSE CONSTANT CONSTANTS DOMAIN ELSE ENABLED EXCEPT EXTENDS IF IN INSTANCE LAMBDA LET LOCAL "
    + "MODULE OTHER RECURSIVE SUBSET THEN THEOREM UNCHANGED UNION VARIABLE VARIABLES WITH",
  contains: [
    { scope: "comment", begin: /\\\*/, end: /$/ },
    { scope: "comment", begin: /\(\*/, end: /\*\)/, contains: ["self"] },
    { scope: "title", begin: /^\w+(?=(\(.*\))? +==)/ },
    hljs.QUOTE_STRING_MODE
  ]
}))

/** `language` is a name or a file's extension. */
export const isKnownLanguage = (language: string): boolean => hljs.getLanguage(language) !== undefined

export const highlighted = (code: string, language: string): string =>
  isKnownLanguage(language) ? hljs.highlight(code, { language }).value : escaped(code)
