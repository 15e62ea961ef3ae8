/**
 * What a search learns from the calls of the user's functions, apart from states: that an action was enabled, for
 * example. It changes only a few times, and decides which checks and audits a state gets.
 */
import type { Setup } from "./setUp.ts"

type Fields = Readonly<Record<string, unknown>>

/** Each object that learns, with its fields. */
const placesOf = <S extends object>(
  { checks, checks: { twin }, symmetry }: Setup<S>
): ReadonlyArray<readonly [owner: object, fields: ReadonlyArray<string>]> => {
  const place = <T extends object>(owner: T, ...fields: Array<keyof T & string>) => [owner, fields] as const
  return [
    place(checks, "unreached"),
    place(twin.lookups, "hasLooseKeys"),
    place(twin.sample, "learned"),
    ...twin.functions.map((user) => place(user, "assumedLookup")),
    ...twin.callers.map((caller) => place(caller, "wasEnabled", "hasChangedState", "returnedUndefined")),
    ...symmetry === undefined ? [] : [place(symmetry, "learned")]
  ]
}

export const learnedBy = <S extends object>(setup: Setup<S>): string =>
  JSON.stringify(placesOf(setup).map(([owner, fields]) => fields.map((field) => (owner as Fields)[field])))

export const teach = <S extends object>(setup: Setup<S>, learned: string): void => {
  const values = JSON.parse(learned) as ReadonlyArray<ReadonlyArray<unknown>>
  placesOf(setup).forEach(([owner, fields], place) => {
    Object.assign(owner, Object.fromEntries(fields.map((field, k) => [field, values[place]![k] ?? undefined])))
  })
}
