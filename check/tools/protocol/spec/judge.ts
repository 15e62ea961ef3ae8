/** The oracle's question `judge` (java/Judge.java), which evaluates a definition in any states. */
import { isComposite, pairsOf, valueOf } from "../values/index.ts"
import type { Replies } from "./replies.ts"
import type { Session } from "./Session.ts"
import type { Spec } from "./Spec.ts"

/** A value in prefix notation. The oracle cannot evaluate a subject with the word `?`. */
const wordsOf = (value: unknown): string => {
  if (value === null) return "n"
  if (typeof value === "boolean") return value ? "t" : "f"
  if (typeof value === "string") return `s${encodeURIComponent(value.toWellFormed())}`
  if (!isComposite(value)) return typeof value === "number" && (value | 0) === value ? `i${value}` : "?"
  const [kind, parts] = value instanceof Set
    ? ["{", [...value]]
    : Array.isArray(value)
    ? ["<", value]
    : ["[", pairsOf(value).flat()]
  return [kind + parts.length, ...parts.map(wordsOf)].join(",")
}

/** A state as one word of a question. */
export const stateText = (replies: Replies, state: number): string => {
  const known = replies.theirs.get(state)
  if (known !== undefined) return `#${known}`
  const values = valueOf(state) as Readonly<Record<string, unknown>>
  return replies.variables.map((variable) => wordsOf(values[variable])).join(",")
}

export const judgeBy =
  (ask: Session["ask"], { replies }: Session): NonNullable<Spec["judge"]> => async (name, kind, subjects) => {
    if (!/^[\w!]+$/.test(name)) return undefined
    const texts = subjects.map((states) => states.map((state) => stateText(replies, state)).join(","))
    const [truths] = (await ask(["judge", name, kind, ...texts].join(" "))).texts
    return truths === undefined ? undefined : Array.from(truths, (truth) => truth === "?" ? undefined : truth === "1")
  }
