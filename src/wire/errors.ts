/** A caught value as an error, or as the message of one. */

/**
 * Each test misses errors that the other finds. `instanceof` misses an error from another realm, such as a context of
 * `node:vm`. `Error.isError` misses an object that only inherits from `Error`, such as a worker's uncaught error.
 */
export const isError = (value: unknown): value is Error => Error.isError(value) || value instanceof Error

export const toError = (thrown: unknown): Error => isError(thrown) ? thrown : new Error(String(thrown))

export const errorMessage = (thrown: unknown): string => isError(thrown) ? thrown.message : String(thrown)

/** The stack trace, or the message if there is none. */
export const errorStack = (thrown: unknown): string => isError(thrown) ? thrown.stack ?? thrown.message : String(thrown)
