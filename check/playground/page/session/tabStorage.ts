/** Values in `sessionStorage`, which last as long as the tab. A browser may refuse the storage, or run out of it. */

const prefix = "lockstep-playground-"

export const readStored = <A>(key: string): A | undefined => {
  try {
    return JSON.parse(sessionStorage.getItem(prefix + key) ?? "")
  } catch {
    return undefined
  }
}

/** Removes the old value first, so that a refused write leaves nothing stale. */
export const store = (key: string, value: unknown): void => {
  try {
    sessionStorage.removeItem(prefix + key)
    sessionStorage.setItem(prefix + key, JSON.stringify(value))
  } catch {
    // The page works without storage: a reload then opens the run in the address.
  }
}
