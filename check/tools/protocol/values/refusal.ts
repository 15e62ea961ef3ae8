/** Errors that are thrown inside a function of the user. They count even if that function catches them. */

/** The first refusal of the current call. The caller of the user's function resets it. */
export const refusals: { first: Error | undefined } = { first: undefined }

export const refuse = (error: Error): never => {
  refusals.first ??= error
  throw error
}
