// For `node --import`: the package's import paths are the sources.
import { registerHooks } from "node:module"
import { pathToFileURL } from "node:url"
import { sources } from "./Page.ts"

registerHooks({
  resolve: (specifier, context, next) => {
    const file = sources.get(specifier)
    return file === undefined ? next(specifier, context) : { url: pathToFileURL(file).href, shortCircuit: true }
  }
})
