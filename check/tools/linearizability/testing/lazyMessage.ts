/** Gives an error without a message one that is computed when the error's `message` or `stack` is first used. */
export const withLazyMessage = (error: Error, compute: () => string): Error => {
  const frames = error.stack?.replace(/^.*/, "") ?? ""
  const complete = (): Error => {
    const message = compute()
    return Object.defineProperties(error, {
      message: { value: message, writable: true },
      stack: { value: `${error.name}: ${message}${frames}`, writable: true }
    })
  }
  for (const field of ["message", "stack"] as const) {
    Object.defineProperty(error, field, {
      configurable: true,
      get: () => complete()[field],
      set: (text: string) => {
        complete()[field] = text
      }
    })
  }
  return error
}
