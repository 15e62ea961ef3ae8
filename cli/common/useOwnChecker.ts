import { useOwnCopy } from "./useOwnCopy.ts"

/** Gives a user's model the checker that this command runs. */
export const useOwnChecker = (): void => {
  const library = import.meta.url.endsWith(".ts") ? "../linearizability.ts" : "../linearizability.js"
  useOwnCopy("lockstep/linearizability", new URL(library, import.meta.url))
}
