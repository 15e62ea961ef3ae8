const { registerHooks } = process.getBuiltinModule("node:module")

/**
 * Resolves `specifier` to `library` in every later import of this thread. A tool recognizes its library's values by
 * identity, and the user's project may have another installation of the package, or none.
 */
export const useOwnCopy = (specifier: string, library: URL): void => {
  registerHooks({
    resolve: (wanted, context, next) =>
      wanted === specifier ? { url: library.href, shortCircuit: true } : next(wanted, context)
  })
}
