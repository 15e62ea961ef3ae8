/** What a thread does before it imports the tools and the user's files. */
import module from "node:module"
import { useOwnCopy } from "../common/useOwnCopy.ts"

export const prepareImports = (): void => {
  module.enableCompileCache()
  const extension = import.meta.url.endsWith(".ts") ? ".ts" : ".js"
  useOwnCopy("lockstep/protocol", new URL(`../../entries/protocol${extension}`, import.meta.url))
}
