/**
 * Keeps the address in step with the screen, and restores the screen after a reload. The address is a link, so it has
 * one branch and no code. The other branches, the edited rules and the earlier work are in the tab's storage.
 */
import { getSession, restore, savedWork, setEarlier, subscribe } from "../session/session.ts"
import type { Work } from "../session/session.ts"
import { readStored, store } from "../session/tabStorage.ts"
import { addressOf, openLink } from "./share.ts"

interface Tab {
  /** The entry of the browser's history that showed `work`. */
  readonly entry: number
  readonly work: Work
  readonly earlier: ReadonlyArray<Work>
}

/** Safari refuses more than 100 changes of the address in 30 seconds. */
const pauseMillis = 350

/** The number of this entry of the browser's history. `history.state` has it after Back, and not after a link. */
let entry = 0
let isSavePending = false
let isAddressStale = false
let isWriting = false

const markEntry = (number: number): void => {
  history.replaceState(entry = number, "")
  store("entry", entry)
}

/** A reload stays on the tab's latest entry. Chromium drops `history.state` if the address changes as it begins. */
const loadedEntry = (): unknown => {
  const [navigation] = performance.getEntriesByType("navigation") as Array<PerformanceNavigationTiming>
  return navigation?.type === "reload" ? readStored("entry") : history.state
}

const writeAddress = async (): Promise<void> => {
  isAddressStale = true
  if (isWriting) return
  for (isWriting = true; isAddressStale;) {
    isAddressStale = false
    const address = await addressOf(getSession())
    if (history.state === entry) history.replaceState(entry, "", address)
    await new Promise((done) => setTimeout(done, pauseMillis))
  }
  isWriting = false
}

/** The microtask skips the states that an action only passes through. */
const onChange = (): void => {
  if (isSavePending) return
  isSavePending = true
  queueMicrotask(() => {
    isSavePending = false
    store("tab", { entry, work: savedWork(), earlier: getSession().earlier } satisfies Tab)
    void writeAddress()
  })
}

/** Opens an address that the user has entered in the open page. */
export const followAddress = (): Promise<void> => {
  markEntry(Math.random())
  return openLink()
}

/** Shows what this entry of the history showed last, or else its address. Records each later change. */
export const resumeTab = async (): Promise<void> => {
  const tab = readStored<Tab>("tab")
  const isRestored = tab?.entry !== undefined && tab.entry === loadedEntry() && restore(tab.work)
  if (isRestored) markEntry(tab.entry)
  else await followAddress()
  setEarlier([...(!isRestored && tab?.work?.isWorthKeeping ? [tab.work] : []), ...tab?.earlier ?? []])
  if (isRestored) onChange()
  subscribe(onChange)
  // A page that returns from the browser's cache would overwrite what a later page of this tab has stored.
  addEventListener("pageshow", ({ persisted }) => {
    if (!persisted) return
    markEntry(entry)
    if ((readStored<Tab>("tab")?.entry ?? entry) !== entry) location.reload()
  })
}
