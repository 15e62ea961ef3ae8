/** TypeScript as JavaScript, with the same lines and columns. */
import { stripTypeScriptTypes } from "node:module"

export const withoutTypes = (text: string): string => {
  // Node strips types from every file it loads, but warns that the function for it is experimental.
  const { emitWarning } = process
  process.emitWarning = () => {}
  try {
    return stripTypeScriptTypes(text)
  } finally {
    process.emitWarning = emitWarning
  }
}
