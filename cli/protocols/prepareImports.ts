/** What a thread does before it imports the tools and the user's files. */
import module from "node:module"

export const prepareImports = (): void => {
  module.enableCompileCache()
  // The user's project may have another installation of the package, or none.
  const extension = import.meta.url.endsWith(".ts") ? ".ts" : ".js"
  const library = new URL(`../../entries/protocol${extension}`, import.meta.url).href
  module.registerHooks({
    resolve: (specifier, context, next) =>
      specifier === "lockstep/protocol" ? { url: library, shortCircuit: true } : next(specifier, context)
  })
}
