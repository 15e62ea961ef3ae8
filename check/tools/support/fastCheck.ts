/**
 * Hides the differences between fast-check 4 and 5 from the libraries, which run with the application's copy. Their
 * modules use `import * as fc`, because 5 has no default export. The command line bundles 4.
 */
import * as fc from "fast-check"

const isVersion4: boolean = fc.__version.startsWith("4.")

/** The result of an arbitrary's `shrink`: a `Stream` in 4, and a standard iterator in 5. */
export type Shrinks<T> = ReturnType<fc.Arbitrary<T>["shrink"]>

/** `values` must come from a generator, because 5 calls the standard iterator methods on it. */
export const shrinksOf = <T>(values: IterableIterator<fc.Value<T>>): Shrinks<T> =>
  isVersion4 ? new fc.Stream(values) : values as Shrinks<T>

/**
 * Runs a property, and returns the details of the run instead of reporting a failure. 5 has no `check`, and gives the
 * details only to plugins. Its default and global plugins are left out, because they include the reporters.
 */
export const runDetailsOf = async <T>(
  property: ReturnType<typeof fc.asyncProperty<[T]>>,
  parameters: { readonly seed: number; readonly numRuns: number }
): Promise<fc.RunDetails<[T]>> => {
  if (isVersion4) return fc.check(property, parameters)
  let details!: fc.RunDetails<[T]>
  const onAllRunsComplete = (given: fc.RunDetails<[T]>): void => void (details = given)
  const plugins = { plugins: [() => ({ onAllRunsComplete })], noDefaultPlugins: true, noGlobalPlugins: true }
  await fc.assert(property, { ...parameters, ...plugins })
  return details
}
