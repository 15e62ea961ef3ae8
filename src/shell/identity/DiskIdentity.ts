/**
 * The rules of disk identity. A server's promises are stored on its disk, so no other disk may count for that server.
 * Each start appends a random token (a mark) to the disk, and peers record the latest token. A disk that lacks this
 * token is a different disk or an older copy. Twin of the first part of spec/Identity.tla.
 */
import type { ServerId } from "../../raft/Server.ts"

/** What is known of another server's disk. */
export interface Known {
  /** It has had a disk that may have promised something. */
  readonly used: boolean
  /** Its last start that is known, and that start's mark; 0 and "": none. */
  readonly starts: number
  readonly mark: string
}

/** What a server's folder says of itself, and of others. */
export interface Folder {
  /** Of how many starts the server has a mark here, and the marks, one after the other: the earliest may be missing. */
  readonly starts: number
  readonly marks: string
  /** `new`: nobody relies on it yet. `moved`: it did count, and may have gone on elsewhere since. */
  readonly standing: "new" | "counts" | "moved"
  /** Its server has stopped in order, and not started since. */
  readonly stopped: boolean
  /** Its files aren't those that its server wrote, but a copy. */
  readonly copied: boolean
  /** By id; of who isn't there nothing is known. */
  readonly book: Readonly<Record<ServerId, Known>>
}

export const Unknown: Known = { used: false, starts: 0, mark: "" }

/** By a disk that nobody here has met. */
export const Used: Known = { used: true, starts: 0, mark: "" }

export const Blank: Folder = { starts: 0, marks: "", standing: "new", stopped: false, copied: false, book: {} }

/** Characters of a mark. */
export const markLength = 4

/** Marks that are kept. Who has been away for more starts than this takes the server at its word. */
const kept = 200

/** That of the n-th start; `undefined`: too long ago. */
const markAt = ({ marks, starts }: Pick<Folder, "marks" | "starts">, n: number): string | undefined => {
  const end = marks.length - markLength * (starts - n)
  return end < markLength ? undefined : marks.slice(end - markLength, end)
}

/**
 * The folder once its server has started. A copy lacks whatever was promised after it was made. If the server had stopped by then,
 * others can tell whether it went on elsewhere. If not, nobody can, and it is another disk.
 */
export const Begin = (f: Folder, mark: string): Folder =>
  f.copied && !f.stopped
    ? { ...f, starts: 1, marks: mark, standing: "new", copied: false }
    : {
      ...f,
      starts: f.starts + 1,
      marks: `${f.marks}${mark}`.slice(-kept * markLength),
      standing: f.copied && f.standing === "counts" ? "moved" : f.standing,
      stopped: false,
      copied: false
    }

/** What others write down of it. */
export const KnownOf = (f: Pick<Folder, "marks" | "starts">): Known => ({ used: true, starts: f.starts, mark: markAt(f, f.starts) ?? "" })

/** Whether this is what is known of the disk, or what has become of that. */
export const Follows = (f: Pick<Folder, "marks" | "starts">, known: Known): boolean =>
  known.starts <= f.starts && (known.starts === 0 || [known.mark, undefined].includes(markAt(f, known.starts)))

/** Whether a server of which this is known may have forgotten something with this disk: then it is refused. */
export const MayHaveForgotten = (f: Pick<Folder, "marks" | "standing" | "starts">, known: Known): boolean =>
  !Follows(f, known) || (known.used && known.starts === 0 && f.standing !== "counts")

/**
 * Whether one of whom this is known can speak for the folder. For one that has moved only who was there before can: who has come since
 * needn't know of its latest start, and is refused.
 */
export const CanVouch = ({ standing }: Pick<Folder, "standing">, known: Known): boolean => standing !== "moved" || known.starts > 0

/** The folder, where this is written down of server j. */
export const WriteDown = (f: Folder, j: ServerId, known: Known): Folder => ({ ...f, book: { ...f.book, [j]: known } })

/**
 * Whether a server may count among so many once these others have written its disk down. A new one: any two such sets have more
 * servers in common than the cluster may lose beside that one, so one of them knows an earlier disk. (A majority would do for up to
 * five.) One that has moved: all, for anybody may have its latest promise.
 */
export const Enough = ({ standing }: Pick<Folder, "standing">, many: number, others: number): boolean =>
  standing === "moved" ? others === many - 1 : 2 * others >= many - 1 + Math.floor((many - 1) / 2)
