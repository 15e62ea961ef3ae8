/**
 * The one verdict on a data directory. The server, `/status`, `/health`, `admin alone` and `admin backup --data` all
 * take it from here, so they cannot disagree.
 */
import { IsOutdated, MayHaveForgotten, Unknown } from "./DiskIdentity.ts"
import type { Folder, Known } from "./DiskIdentity.ts"

/**
 * - `intact`: nothing is known to be missing. A moved directory may still wait for its peers.
 * - `new`: the directory has no data, and no peer relies on it.
 * - `another`: it is not the disk that the server last used, such as a copy that was made while the server ran.
 * - `shortened`: its log has lost its end.
 */
export type Verdict = "intact" | "new" | "another" | "shortened"

export interface Evidence {
  /** The number of the log's last record; 0 if there is none. */
  readonly end: number
  /** For a server's directory whose data is in those of its groups. By default, whether the log has a record. */
  readonly hasData?: boolean
  /** For a group's directory: the record that the server's directory has of it. */
  readonly known?: Known | undefined
}

export const verdictOf = (folder: Folder, { end, hasData = end > 0, known = Unknown }: Evidence): Verdict => {
  if (IsOutdated(folder, end)) return "shortened"
  if ((folder.copied && !folder.stopped) || MayHaveForgotten(folder, known)) return "another"
  if (folder.standing !== "new") return "intact"
  return hasData ? "another" : "new"
}

/** One server cannot know which log is best, so no message advises a backup of a particular directory. */
export const quorumLossHint = "If no quorum is left, see docs/run/backup.md#recover-from-quorum-loss"
