/** Logs and all their entries. */
import * as Pages from "../../../src/raft/Pages.ts"
import { entryAt, lastIndex, replaceAfter } from "../../../src/raft/Server.ts"
import type { Entry, Index, Log, Term } from "../../../src/raft/Server.ts"
import { sameEntry } from "./Entry.ts"

/** What a log holds. */
export const entriesOf = (log: Log): ReadonlyArray<Entry> => log.pages.flat()

/** The log that holds these entries, after what a snapshot has replaced. */
export const logOf = (lastIncludedIndex: Index, lastIncludedTerm: Term, entries: ReadonlyArray<Entry>): Log =>
  replaceAfter({ lastIncludedIndex, lastIncludedTerm, pages: [] }, lastIncludedIndex, entries)

/** `undefined` where the log has no entry (or a snapshot has replaced it). */
export const entryOf = ({ lastIncludedIndex, pages }: Log, k: Index): Entry | undefined =>
  Pages.elementAt(pages, lastIncludedIndex, k)

/** The first index, of those that no snapshot has replaced, at which the logs differ; Infinity: none. */
export const firstDifference = (a: Log, b: Log): Index => {
  if (a === b) return Infinity
  // A snapshot never goes back.
  if (b.lastIncludedIndex < a.lastIncludedIndex) return b.lastIncludedIndex + 1
  const start = Math.max(a.lastIncludedIndex, b.lastIncludedIndex) + 1
  const lastA = lastIndex(a)
  const lastB = lastIndex(b)
  const end = Math.min(lastA, lastB)
  let k = start
  // Of a log that was made of the other, the pages before a change are the same objects.
  if (a.lastIncludedIndex === b.lastIncludedIndex) {
    for (let n = 0; n < a.pages.length && a.pages[n] === b.pages[n]; n++) k += a.pages[n]!.length
  }
  for (; k <= end; k++) if (!sameEntry(entryAt(a, k), entryAt(b, k))) return k
  return lastA === lastB ? Infinity : Math.max(start, end + 1)
}
