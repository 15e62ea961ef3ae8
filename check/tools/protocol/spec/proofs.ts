// Removes the proofs of a module, which TLC parses but never evaluates. The end of a proof is found by the grammar and
// not by indentation, so every definition, assumption and theorem statement stays.
import { blanked, tokensOfModule } from "./tokens.ts"
import type { Token } from "./tokens.ts"

const Step = /^<(?:\d+|[*+])>/
const Theorem = /^(?:THEOREM|LEMMA|COROLLARY|PROPOSITION)$/
const Proof = /^(?:PROOF|BY|OBVIOUS|OMITTED)$/
const Hint = /^(?:USE|HIDE)$/
const Rule = /^(?:----|====)/
const Declaration = /^(?:ASSUME|ASSUMPTION|AXIOM|CONSTANTS?|VARIABLES?|LOCAL|INSTANCE|RECURSIVE)$/

/** The position of the first token of the definition whose `==` is at `equals`; it is after `limit`. */
function startOfDefinition(tokens: ReadonlyArray<Token>, equals: number, limit: number): number {
  let k = equals
  let depth = 0
  do {
    const { text } = tokens[--k]!
    depth += text === ")" || text === "]" ? 1 : text === "(" || text === "[" ? -1 : 0
  } while (k > limit + 1 && (depth > 0 || tokens[k]!.text === "(" || tokens[k]!.text === "["))
  // The left side of an infix definition has more tokens.
  while (tokens[k]!.line > tokens[limit]!.line && tokens[k - 1]!.line === tokens[k]!.line) k--
  return Math.max(k, limit + 1)
}

/**
 * The position after the proof that begins at `start`. A step's number occurs only in a proof, so the proof reaches
 * the last one before the next theorem. Only a list of facts can follow, which ends at a declaration or a definition.
 */
function endOfProof(tokens: ReadonlyArray<Token>, start: number): number {
  let last = start
  let end = start + 1
  for (; end < tokens.length && !Theorem.test(tokens[end]!.text) && !Rule.test(tokens[end]!.text); end++) {
    if (Step.test(tokens[end]!.text)) last = end
  }
  let lets = 0
  for (let k = last + 1; k < end; k++) {
    const { text } = tokens[k]!
    if (text === "LET") lets++
    else if (text === "IN") lets--
    else if (lets === 0 && Declaration.test(text)) return k
    else if (lets === 0 && text === "==") return startOfDefinition(tokens, k, last)
  }
  return end
}

/** The module with spaces in place of its proofs, and of `USE` and `HIDE`. */
export function withoutProofs(module: string): string {
  const tokens = tokensOfModule(module)
  let result = module
  let afterTheorem = false
  for (let k = 0; k < tokens.length; k++) {
    const { text } = tokens[k]!
    const isField = tokens[k - 1]?.text === "." || tokens[k + 1]?.text === "|->" || tokens[k + 1]?.text === ":"
    if (isField) continue
    if (Theorem.test(text)) afterTheorem = true
    else if (Hint.test(text) || (afterTheorem && (Proof.test(text) || Step.test(text)))) {
      const end = endOfProof(tokens, k)
      result = blanked(result, tokens[k]!, tokens[end - 1]!)
      afterTheorem = false
      k = end - 1
    }
  }
  return result
}
