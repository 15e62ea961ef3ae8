/**
 * Identifies a Lua 5.1 script by its tokens. Two scripts have the same fingerprint only if they differ in nothing but
 * whitespace, comments, quotes, semicolons after statements, names of local variables and the case of Redis commands.
 */
import { createHash } from "node:crypto"
import type { Bytes } from "../../wire/Resp.ts"

const keywords: ReadonlySet<string> = new Set(
  "and break do else elseif end false for function if in local nil not or repeat return then true until while"
    .split(" ")
)

/** No known script has nearly as many tokens and comments. */
const mostLexemes = 10_000

/**
 * Whitespace, the start of a block comment, a line comment, or a token. Long strings, escapes and fractions occur in no
 * known script, and do not match.
 */
const lexeme =
  /([ \t\n\r\v\f]+|--\[(=*)\[|--[^\n\r]*)|\w+|"[^"\\\n\r]*"|'[^'\\\n\r]*'|[=~<>]=|\[(?![[=])|[-+*#=<>(){}\];,.]/y

const isName = (token: string): boolean => /^[a-z_]/i.test(token) && !keywords.has(token)

const endsStatement = (token: string): boolean => isName(token) || /^(["'\d)\]}]|(end|false|nil|true)$)/.test(token)

/** An empty token stands for the end of the script. */
const followsStatement = (token: string): boolean =>
  isName(token) || ["", "else", "elseif", "end", "for", "if", "local", "return"].includes(token)

/** `undefined`: Lua rejects the script, or it has a kind of token that no known script has. */
const tokenize = (script: Bytes): ReadonlyArray<string> | undefined => {
  const tokens: Array<string> = []
  for (let at = 0, count = 0, afterToken = 0; at < script.length; count++) {
    lexeme.lastIndex = at
    const [text, skipped, level] = lexeme.exec(script) ?? []
    if (text === undefined || count === mostLexemes) return undefined
    at += text.length
    if (level !== undefined) {
      const end = script.indexOf(`]${level}]`, at)
      if (end < 0) return undefined
      at = end + level.length + 2
    } else if (skipped === undefined) {
      // Lua 5.1 rejects a call whose arguments begin on a new line as ambiguous.
      const isCall = text === "(" && isName(tokens.at(-1) ?? "")
      if (isCall && /[\n\r]/.test(script.slice(afterToken, at))) return undefined
      tokens.push(text)
      afterToken = at
    }
  }
  return tokens
}

/** Redis ignores the case of a command's name and of the options of SET. */
const normalString = (token: string, isCommand: boolean): string => {
  const text = token.slice(1, -1)
  return `"${isCommand || /^(ex|px|nx)$/i.test(text) ? text.toLowerCase() : text}"`
}

/** A SHA-1 digest of the script's normalized tokens; `undefined`: the script cannot be a known one. */
export const luaFingerprint = (script: Bytes): string | undefined => {
  const tokens = tokenize(script)
  if (tokens === undefined) return undefined
  const at = (n: number): string => tokens[n] ?? ""
  const isDeclared = (n: number): boolean =>
    at(n - 1) === "local" || at(n - 1) === "for" || (at(n - 1) === "," && at(n - 3) === "for")
  // Every use of a declared name is replaced, in its scope or not, so a variable that hides a global matches nothing.
  const variables = [...new Set(tokens.filter((token, n) => isName(token) && isDeclared(n)))]
  const normal = tokens.flatMap((token, n) => {
    if (token === ";" && endsStatement(at(n - 1)) && followsStatement(at(n + 1))) return []
    if (/^["']/.test(token)) return normalString(token, at(n - 1) === "(" && /^p?call$/.test(at(n - 2)))
    return variables.includes(token) && at(n - 1) !== "." ? `$${variables.indexOf(token)}` : token
  })
  return createHash("sha1").update(normal.join("\n"), "latin1").digest("hex")
}
