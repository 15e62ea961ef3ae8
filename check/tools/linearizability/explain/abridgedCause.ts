// Long values are printed without their middle. These sentences name the part of such a value that matters.
import { ABRIDGED_ABOVE } from "../history/describe.ts"
import type { Operation } from "../history/History.ts"
import { canonical } from "../history/Texts.ts"
import type { Json } from "../history/Texts.ts"

/** The number of elements that are named, and of characters that are quoted. */
const NAMED = 3
const QUOTED = 16

const adds = ({ op }: Operation): boolean => op === "add" || op === "append"

/** Facts about the long result of `read`: the additions in `core` that it lacks, and parts that nobody wrote. */
export const abridgedCause = (
  read: Operation,
  core: ReadonlyArray<Operation>,
  all: ReadonlyArray<Operation>,
  init: unknown
): ReadonlyArray<string> => {
  const { output } = read
  if (canonical(output).length <= ABRIDGED_ABOVE || !all.some(adds)) return []
  const added = core.filter(adds).map(({ value }) => value)
  const written = all.flatMap(({ value }) => value)
  // A state is a JSON text or a list. Only the model knows what other initial states contain.
  const beginsEmpty = init === "null" || init === '""' || (Array.isArray(init) && init.length === 0)
  if (typeof output === "string") {
    const end = beginsEmpty ? composedUpTo(output, written.filter((value) => typeof value === "string")) : output.length
    const rest = canonical(output.slice(end, end + QUOTED))
    return [
      ...lacks(added.filter((value) => typeof value === "string" && !output.includes(value))),
      ...(end === output.length ? [] : [`no written value continues the result after character ${end}, at ${rest}`])
    ]
  }
  // An addition of an array may be of one element or of several.
  if (!Array.isArray(output) || all.some((x) => adds(x) && Array.isArray(x.value))) return []
  const elements = output as ReadonlyArray<Json>
  const [seen, known] = [new Set(elements.map(canonical)), new Set(written.map(canonical))]
  const strangers = beginsEmpty ? elements.filter((element) => !known.has(canonical(element))) : []
  return [
    ...lacks(added.filter((value) => !seen.has(canonical(value)))),
    ...(strangers.length === 0 ? [] : [`the result has ${listed(strangers)}, which no successful operation added`])
  ]
}

const lacks = (values: ReadonlyArray<Json>): ReadonlyArray<string> =>
  values.length === 0 ? [] : [`the result lacks ${listed(values)}`]

const listed = (values: ReadonlyArray<Json>): string =>
  values.slice(0, NAMED).map(canonical).join(", ") + (values.length > NAMED ? ` and ${values.length - NAMED} more` : "")

/** The length of the longest prefix of `text` that is a concatenation of `parts`. */
const composedUpTo = (text: string, parts: ReadonlyArray<string>): number => {
  const [known, lengths] = [new Set(parts), new Set(parts.map(({ length }) => length))]
  const ends = new Set([0])
  let longest = 0
  for (const end of ends) {
    longest = Math.max(longest, end)
    for (const length of lengths) {
      if (end + length <= text.length && known.has(text.slice(end, end + length))) ends.add(end + length)
    }
  }
  return longest
}
