/** States near the reachable ones. Only there can a true invariant be false, and a weaker predicate show. */
import type { Random } from "../../support/Random.ts"
import { isComposite } from "../values/index.ts"

type Entries = ReadonlyArray<readonly [unknown, unknown]>

const entriesOf = (value: object): Entries =>
  value instanceof Map || Array.isArray(value) ? [...value.entries()] : Object.entries(value)

const withPart = (value: object, key: unknown, part: unknown): object =>
  value instanceof Map
    ? new Map(value).set(key, part)
    : Array.isArray(value)
    ? value.with(key as number, part)
    : { ...value, [key as string]: part }

const alteredSet = (set: ReadonlySet<unknown>, donor: ReadonlySet<unknown>, random: Random): ReadonlySet<unknown> => {
  const all = set.union(donor)
  return all.size === 0 || random.percent(40) ? all : set.symmetricDifference(new Set([random.of([...all])]))
}

/** The value with one change. New parts come from `donor`, a value of the same place, so that types are kept. */
const alteredPart = (value: unknown, donor: unknown, random: Random): unknown => {
  if (typeof value === "boolean") return !value
  if (typeof value === "number" && random.percent(60)) return value + random.of(value > 0 ? [-1, 1, 2] : [1, 2])
  if (!isComposite(value) || !isComposite(donor) || random.percent(15)) return donor
  if (value instanceof Set || donor instanceof Set) {
    return value instanceof Set && donor instanceof Set ? alteredSet(value, donor, random) : donor
  }
  if (Array.isArray(value) && Array.isArray(donor) && donor.length > 0 && value.length !== donor.length) {
    if (random.percent(50)) return value.toSpliced(random.below(value.length + 1), 0, random.of(donor))
  }
  return altered(value, donor, random)
}

/** A record, array or Map with one part changed. */
export const altered = <T extends object>(value: T, donor: T, random: Random): T => {
  const entries = entriesOf(value)
  if (entries.length === 0) return donor
  const [key, part] = random.of(entries)
  return withPart(value, key, alteredPart(part, new Map(entriesOf(donor)).get(key) ?? part, random)) as T
}
