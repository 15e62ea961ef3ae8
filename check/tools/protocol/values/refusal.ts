/** Errors that are thrown inside a function of the user. They count even if that function catches them. */

let first: Error | undefined

/** Throws the error, and keeps it for `despiteCatch`. */
export const refuse = (error: Error): never => {
  first ??= error
  throw error
}

/** Calls a function, and throws the first error that `refuse` has thrown during the call. */
export const despiteCatch = <R>(call: () => R): R => {
  const outer = first
  first = undefined
  try {
    const result = call()
    if (first === undefined) return result
    if (result instanceof Promise) result.catch(() => {})
    throw first
  } catch (error) {
    throw first ?? error
  } finally {
    first = outer
  }
}
