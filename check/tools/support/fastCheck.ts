/**
 * Hides the differences between fast-check 4 and 5 from the libraries, which run with the application's copy. Their
 * modules use `import * as fc`, because 5 has no default export. The command line bundles 5.
 */
import * as fc from "fast-check"

/** The exports of 4 that 5 lacks. */
interface Version4 {
  readonly Stream: new<T>(values: IterableIterator<fc.Value<T>>) => Shrinks<T>
  readonly check: typeof runDetailsOf
}

const version4 = fc.__version.startsWith("4.") ? fc as unknown as Version4 : undefined

/** The result of an arbitrary's `shrink`: a `Stream` in 4, and a standard iterator in 5. */
export type Shrinks<T> = ReturnType<fc.Arbitrary<T>["shrink"]>

/** `values` must come from a generator, because 5 calls the standard iterator methods on it. */
export const shrinksOf = <T>(values: IterableIterator<fc.Value<T>>): Shrinks<T> =>
  version4 === undefined ? values as Shrinks<T> : new version4.Stream(values)

/**
 * Runs a property, and returns the details of the run instead of reporting a failure. 5 has no `check`, and gives the
 * details only to plugins. Its default and global plugins are left out, because they include the reporters.
 */
export const runDetailsOf = async <T>(
  property: ReturnType<typeof fc.asyncProperty<[T]>>,
  parameters: Pick<fc.Parameters<[T]>, "seed" | "numRuns" | "path" | "endOnFailure"> = {}
): Promise<fc.RunDetails<[T]>> => {
  if (version4 !== undefined) return version4.check(property, parameters)
  let details!: fc.RunDetails<[T]>
  const onAllRunsComplete = (given: fc.RunDetails<[T]>): void => void (details = given)
  const plugins = { plugins: [() => ({ onAllRunsComplete })], noDefaultPlugins: true, noGlobalPlugins: true }
  await fc.assert(property, { ...parameters, ...plugins })
  return details
}
