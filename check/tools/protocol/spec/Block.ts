// The text of a PlusCal translation: how to find it, to compare it with another, and to correct it.
import { tokensOfModule } from "./tokens.ts"

/** The lines of a translation, from its opening comment to its closing one. */
export interface Block {
  /** The index of the first line. */
  readonly at: number
  readonly lines: ReadonlyArray<string>
}

/** The definitions that depend on the translator's version, or on its command line. */
const Frame = /^(?:VARIABLES?|vars|Spec|Next|Terminat(?:ing|ion))\b|^\(\* Allow/

export function blockOf(module: string): Block | undefined {
  const lines = module.split(/\r?\n/).slice(0, tokensOfModule(module).at(-1)?.line)
  const at = lines.findIndex((line) => /BEGIN *TRANSLATION/.test(line))
  const end = lines.findIndex((line, k) => k > at && /END *TRANSLATION/.test(line))
  return at < 0 || end < 0 ? undefined : { at, lines: lines.slice(at, end + 1) }
}

/** Versions of the translator list the variables in different orders. */
export const paragraphsOf = ({ lines }: Block): ReadonlyArray<string> =>
  lines.slice(1, -1).map((line) => line.trimEnd()).join("\n").trim().split(/\n\n+|\n(?=VARIABLES? )/)
    .map((text) => /^(?:VARIABLES|vars == <<)[\w\s,]*(?:>>)?$/.test(text) ? sortedWords(text) : text)

const sortedWords = (text: string): string => {
  const [first, ...rest] = text.split(/[\s,]+/)
  return [first, ...rest.sort()].join(" ")
}

export const actionsOf = (block: Block): ReadonlyArray<string> =>
  paragraphsOf(block).filter((text) => !Frame.test(text))

export const agree = (a: ReadonlyArray<string>, b: ReadonlyArray<string>): boolean => a.join("\n") === b.join("\n")

const partsOf = ({ lines }: Block): Array<string> =>
  lines.slice(1, -1).map((line) => line.trimEnd()).join("\n").split("\n\n")

const nameOf = (part: string): string => /\w+/.exec(part)?.[0] ?? ""

/** The part with the lines of `right` in place of those of `wrong`. Undefined unless it has the latter exactly once. */
function patched(part: string, wrong: ReadonlyArray<string>, right: ReadonlyArray<string>): string | undefined {
  const around = `\n${part}\n`.split(`\n${wrong.join("\n")}\n`)
  if (around.length === 2) return around.join(`\n${right.join("\n")}\n`).slice(1, -1)
  if (wrong.length === 1) return undefined
  // The lines that need no correction may have been edited.
  if (wrong[0] === right[0]) return patched(part, wrong.slice(1), right.slice(1))
  return wrong.at(-1) === right.at(-1) ? patched(part, wrong.slice(0, -1), right.slice(0, -1)) : undefined
}

export interface Correction {
  readonly block: Block
  /** Whether a definition with a fault differs so much that it could not be corrected. */
  readonly isFaulty: boolean
}

/**
 * Applies the changes from `unpatched` to `fresh`, two translations of one algorithm, to the translation of a file. Its
 * edits stay, and so do the effects of the translator's command line.
 */
export function corrected(written: Block, unpatched: Block, fresh: Block): Correction {
  const [parts, rights] = [partsOf(written), partsOf(fresh)]
  let isFaulty = false
  for (const [k, wrong] of partsOf(unpatched).entries()) {
    const right = rights[k]!
    if (wrong === right || parts.includes(right)) continue
    const name = nameOf(wrong)
    const results = parts.map((part) =>
      nameOf(part) === name ? patched(part, wrong.split("\n"), right.split("\n")) : undefined
    )
    const at = results.findIndex((result) => result !== undefined)
    if (at >= 0) parts[at] = results[at]!
    // A Next of the user's own, and a Spec without fairness, mean what they say.
    else isFaulty ||= name !== "Next" && (name !== "Spec" || parts.some((part) => /\b[WS]F_/.test(part)))
  }
  const lines = [written.lines[0]!, ...parts.join("\n\n").split("\n"), written.lines.at(-1)!]
  return { block: { at: written.at, lines }, isFaulty }
}
