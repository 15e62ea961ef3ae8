/**
 * Hands what `apply` threw to the submitter. The submitter's own server applies the command too, so the error needs
 * no encoding, and its stack stays out of the replicated state.
 */

/** What `apply` threw, by the response that it caused. */
export type Throws = Map<string, unknown>

/** The calls in flight, by their machine and the text of their command. */
const calls = new WeakMap<object, Map<string, Set<Throws>>>()

/** Collects the throws for a command until the returned function is called. */
export const collectThrows = (machine: object, text: string, throws: Throws): () => void => {
  const byText = calls.get(machine) ?? new Map<string, Set<Throws>>()
  const alike = byText.get(text) ?? new Set<Throws>()
  calls.set(machine, byText.set(text, alike.add(throws)))
  return () => {
    alike.delete(throws)
    if (alike.size === 0) byText.delete(text)
  }
}

export const reportThrow = (machine: object, text: string, response: string, thrown: unknown): void => {
  for (const throws of calls.get(machine)?.get(text) ?? []) throws.set(response, thrown)
}
