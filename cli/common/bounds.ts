/** Custom bounds for a model of the model table: `--servers 3 --terms 2 …`. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Flag from "effect/cli/Flag"
import { boundNames, boundsOf, withBounds } from "../../check/models/compare/Bounds.ts"
import type { BoundsRefused } from "../../check/models/compare/Bounds.ts"
import type { ModelSpec } from "../../check/models/table/Table.ts"
import { modelNamed } from "./models.ts"

/** One flag for each bound that any model has. */
export const bounds = Object.fromEntries(
  Object.entries(boundNames).map(([name, about]) => [
    name,
    Flag.Int(name).pipe(Flag.withDescription(`custom bound: ${about}`), Flag.optional)
  ])
)

/** A model to explore, and whether its bounds are the user's. */
export interface Bounded {
  readonly spec: ModelSpec
  readonly own: boolean
}

/** The model of that name, with the bounds given. */
export const boundedModel = Effect.fnUntraced(function*(
  name: string,
  given: { readonly [bound: string]: Option.Option<number> }
) {
  const spec = yield* modelNamed(name)
  const changed = Object.entries(given).flatMap(([bound, to]) => Option.isSome(to) ? [[bound, to.value] as const] : [])
  if (changed.length === 0) return { spec, own: false } as Bounded
  return yield* Effect.try({
    try: (): Bounded => ({ spec: withBounds(spec, Object.fromEntries(changed)), own: true }),
    catch: (error) => error as BoundsRefused
  })
})

/** Says which bounds were the user's; nothing about a model as the table has it. */
export const boundsLines = ({ own, spec }: Bounded): ReadonlyArray<string> =>
  own ? [`custom bounds: ${Object.entries(boundsOf(spec)).map(([name, n]) => `${name} ${n}`).join(", ")}`] : []

/**
 * The violations that count: what a model must reach is said for its own bounds; within others it is no mistake not to get
 * there.
 */
export const countedWithin = <Violation extends { readonly kind: string }>(
  { own }: Bounded,
  violations: ReadonlyArray<Violation>
): ReadonlyArray<Violation> => own ? violations.filter(({ kind }) => kind !== "unreached") : violations
