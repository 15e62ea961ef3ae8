/** Minutes: for what never comes, not for a busy machine. */
const limitMs = 900_000

/**
 * Waits in real time until it `holds`, however long the machine takes; in the end it fails and says what never came. Looks after so many
 * milliseconds again, and then ever more rarely: to look takes time from what it waits for.
 */
export const until = async (what: string, holds: () => boolean | Promise<boolean>, again = 5): Promise<void> => {
  for (const start = performance.now(); !await holds(); again = Math.max(again, Math.min(1.2 * again, 50))) {
    if (performance.now() - start > limitMs) throw new Error(`waited ${limitMs / 1000} s in vain for ${what}`)
    await new Promise((resolve) => setTimeout(resolve, again))
  }
}
