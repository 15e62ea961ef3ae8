/** TypeScript as JavaScript, with the same lines and columns. */
// A named import would fail on an old Node before the check of its version has run.
import nodeModule from "node:module"

export const withoutTypes = (text: string): string => {
  // Node strips types from every file it loads, but warns that the function for it is experimental.
  const { emitWarning } = process
  process.emitWarning = () => {}
  try {
    return nodeModule.stripTypeScriptTypes(text)
  } finally {
    process.emitWarning = emitWarning
  }
}
