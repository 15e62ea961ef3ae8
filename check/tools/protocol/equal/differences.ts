/** The fields in which two states differ. Elements of a set and keys of a bag that nearly agree are shown by field. */
import { differenceLines } from "../finding/index.ts"
import { changes, isComposite, pairsOf, pathTo, show } from "../values/index.ts"

/** The pairing of elements is quadratic, so it is left out beyond this many on one side. */
const mostToPair = 50

/** The number of differing fields, if two records or tuples agree in at least half of theirs. */
const distance = (ofSpec: unknown, ofCode: unknown): number => {
  if (!isComposite(ofSpec) || !isComposite(ofCode) || ofSpec instanceof Set || ofCode instanceof Set) return Infinity
  const [left, right] = [new Map(pairsOf(ofSpec)), new Map(pairsOf(ofCode))]
  const fields = [...new Set([...left.keys(), ...right.keys()])]
  const differing = fields.filter((field) => left.get(field) !== right.get(field)).length
  return 2 * differing <= fields.length ? differing : Infinity
}

/** Pairs the elements that only the module has with those that only the code has, the closest first. */
const nearPairs = (ofSpec: ReadonlySet<unknown>, ofCode: ReadonlySet<unknown>): ReadonlyMap<unknown, unknown> => {
  const [left, right] = [[...ofSpec.difference(ofCode)], [...ofCode.difference(ofSpec)]]
  const paired = new Map<unknown, unknown>()
  if (Math.max(left.length, right.length) > mostToPair) return paired
  const candidates = left.flatMap((a) => right.map((b) => ({ a, b, apart: distance(a, b) })))
  for (const { a, b } of candidates.filter(({ apart }) => apart < Infinity).sort((x, y) => x.apart - y.apart)) {
    if (!paired.has(a) && ![...paired.values()].includes(b)) paired.set(a, b)
  }
  return paired
}

const nearLines = (path: string, noun: string, ofSpec: unknown, ofCode: unknown): ReadonlyArray<string> => [
  `  ${path}: the specification has the ${noun} ${show(ofSpec)}, and the code's differs in:`,
  ...differences(ofSpec, ofCode).map((line) => `  ${line}`)
]

const plainLines = (ofSpec: unknown, ofCode: unknown, path: string): ReadonlyArray<string> =>
  differenceLines(changes(ofSpec, ofCode, path), "code")

/** Both values are in normal form, so equal parts are identical. */
export const differences = (ofSpec: unknown, ofCode: unknown, path = ""): ReadonlyArray<string> => {
  if (ofSpec === ofCode) return []
  if (ofSpec instanceof Set && ofCode instanceof Set) {
    const near = nearPairs(ofSpec, ofCode)
    return [
      ...[...near].flatMap(([a, b]) => nearLines(path, "element", a, b)),
      ...plainLines(ofSpec.difference(near), ofCode.difference(new Set(near.values())), path)
    ]
  }
  if (!isComposite(ofSpec) || !isComposite(ofCode) || ofSpec instanceof Set || ofCode instanceof Set) {
    return plainLines(ofSpec, ofCode, path)
  }
  const [left, right] = [new Map(pairsOf(ofSpec)), new Map(pairsOf(ofCode))]
  if (left.has(0) && Array.isArray(ofCode) && right.size === left.size) {
    return [`  ${path}: the specification has a function from 0, and an array counts from 1: write { ...array }`]
  }
  const isRenumbered = (key: unknown) => typeof key === "string" && /^-?\d+$/.test(key) && right.has(Number(key))
  if (left.keys().some((key) => isRenumbered(key) && !right.has(key))) {
    return [`  ${path}: the specification's keys are strings of digits, which only a Map tells from integers`]
  }
  const near = nearPairs(new Set(left.keys()), new Set(right.keys()))
  const paired = new Set(near.values())
  return [...new Set([...left.keys(), ...right.keys()])].filter((key) => !paired.has(key)).flatMap((key) => [
    ...near.has(key) ? nearLines(path, "key", key, near.get(key)) : [],
    ...differences(left.get(key), right.get(near.get(key) ?? key), pathTo(path, key))
  ])
}
