/**
 * The rules of disk identity. A server's promises are stored on its disk, so no other disk may count for that server.
 * Each start appends a random token (a mark) to the disk, and peers record the latest token. A disk that lacks this
 * token is a different disk or an older copy. The end of the log belongs to the identity too: a disk whose log is
 * shorter than it was is outdated. Twin of the first part of spec/Identity.tla.
 */
import type { Index, ServerId, Term } from "../../raft/Server.ts"

/** A server's record of a peer's disk. */
export interface Known {
  /** The peer has had a disk that may hold promises. */
  readonly used: boolean
  /** The number and the mark of the peer's last known start; 0 and "" if none is known. */
  readonly starts: number
  readonly mark: string
}

/** A server's current term, and an index of its log. */
export interface Position {
  readonly term: Term
  readonly index: Index
}

/** The identity state of a data directory: its own disk identity, and its records of peers. */
export interface Folder {
  /** The number of starts with this directory, and their concatenated marks. The earliest marks may be dropped. */
  readonly starts: number
  readonly marks: string
  /**
   * `new`: no peer relies on the disk yet. `counts`: the disk is admitted. `moved`: the disk was admitted, and its
   * server may since have run with another copy.
   */
  readonly standing: "new" | "counts" | "moved"
  /** The server shut down cleanly, and has not started since. */
  readonly stopped: boolean
  /** The files are a copy of those that the server wrote. */
  readonly copied: boolean
  /** The `sequence` of a record that the directory's log has durably had; 0 if none is recorded. */
  readonly end: number
  /** A peer has shown that the log lacks an acknowledged entry. */
  readonly outdated: boolean
  /** The records of peers, by id. Nothing is known about a peer without a record. */
  readonly book: Readonly<Record<ServerId, Known>>
}

export const Unknown: Known = { used: false, starts: 0, mark: "" }

/** The record of a peer that has used a disk which this server has never seen. */
export const Used: Known = { used: true, starts: 0, mark: "" }

export const Blank: Folder = {
  starts: 0,
  marks: "",
  standing: "new",
  stopped: false,
  copied: false,
  end: 0,
  outdated: false,
  book: {}
}

/** The length of a mark, in characters. */
export const markLength = 4

/** The number of marks that are kept. A peer that has missed more starts than this trusts the server. */
const maxMarks = 200

/** The mark of the n-th start; `undefined` if it is no longer kept. */
const markAt = ({ marks, starts }: Pick<Folder, "marks" | "starts">, n: number): string | undefined => {
  const end = marks.length - markLength * (starts - n)
  return end < markLength ? undefined : marks.slice(end - markLength, end)
}

/**
 * The state after a start. A copy lacks every promise that was made after it was taken. If the server was stopped when
 * the copy was taken, peers can tell whether it has since run elsewhere. Otherwise no peer can tell, so the copy is
 * treated as a new disk.
 */
export const Begin = (f: Folder, mark: string): Folder =>
  f.copied && !f.stopped
    ? { ...f, starts: 1, marks: mark, standing: "new", copied: false, end: 0, outdated: false }
    : {
      ...f,
      starts: f.starts + 1,
      marks: `${f.marks}${mark}`.slice(-maxMarks * markLength),
      standing: f.copied && f.standing === "counts" ? "moved" : f.standing,
      stopped: false,
      copied: false
    }

/** The record that peers keep of this disk. */
export const KnownOf = (f: Pick<Folder, "marks" | "starts">): Known => ({
  used: true,
  starts: f.starts,
  mark: markAt(f, f.starts) ?? ""
})

/** Whether this disk is the recorded disk, or a later state of it. */
export const Follows = (f: Pick<Folder, "marks" | "starts">, known: Known): boolean =>
  known.starts <= f.starts && (known.starts === 0 || [known.mark, undefined].includes(markAt(f, known.starts)))

/** Whether a server with this record may have lost promises by using this disk. Such a server is refused. */
export const MayHaveForgotten = (f: Pick<Folder, "marks" | "standing" | "starts">, known: Known): boolean =>
  !Follows(f, known) || (known.used && known.starts === 0 && f.standing !== "counts")

/**
 * Whether a peer with this record can confirm the directory. A moved directory can be confirmed only by a peer that it
 * already knows: a later peer may have missed its latest start, and is refused.
 */
export const CanVouch = ({ standing }: Pick<Folder, "standing">, known: Known): boolean =>
  standing !== "moved" || known.starts > 0

/** The state with this record of server `j`. */
export const WriteDown = (f: Folder, j: ServerId, known: Known): Folder => ({ ...f, book: { ...f.book, [j]: known } })

/**
 * Whether a disk is admitted to a group of `many` servers once `others` peers have recorded it. For a new disk, any two
 * such sets of peers share more servers than the cluster may lose besides this one, so one of the peers knows any
 * earlier disk. (A majority would suffice for up to five servers.) A moved disk needs all peers, because any of them
 * may hold its latest promise. So does a founder, because any of them may have the cluster's data under another list.
 */
export const Enough = (
  { standing }: Pick<Folder, "standing">,
  founder: boolean,
  many: number,
  others: number
): boolean =>
  standing === "moved" || founder ? others === many - 1 : 2 * others >= many - 1 + Math.floor((many - 1) / 2)

/**
 * Whether the directory's log, whose last record has the number `end`, has lost its end. The numbers of records only
 * grow, also when a record truncates a conflicting suffix or installs a snapshot.
 */
export const IsOutdated = (f: Folder, end: number): boolean => f.outdated || end < f.end

/** The state once the record with this number is durable. A shorter log never erases the evidence against it. */
export const RecordEnd = (f: Folder, end: number): Folder => IsOutdated(f, end) ? f : { ...f, end }

/**
 * Whether a log with this current term and last index can be that of a follower which has acknowledged that index in
 * that term. Only the leader of a later term may truncate the entry, and the follower saves that term with the
 * truncation.
 */
export const Reaches = (log: Position, acknowledged: Position): boolean =>
  log.term > acknowledged.term || (log.term === acknowledged.term && log.index >= acknowledged.index)

/** The state of a directory that started with `log`, once a peer has said what it acknowledged before that start. */
export const Confront = (f: Folder, log: Position, acknowledged: Position): Folder =>
  Reaches(log, acknowledged) ? f : { ...f, outdated: true }

/** The state under a new id, which has promised nothing. */
export const Renew = (f: Folder): Folder => ({ ...f, standing: "new", end: 0, outdated: false })
