/** The check before a finished file is renamed to a path that the user has chosen. */
import { closeSync, existsSync, openSync, readSync, statSync } from "node:fs"

/** What is written, and whether a file with these first bytes is of that kind. */
export interface FileKind {
  readonly name: string
  readonly begins: (head: Buffer) => boolean
}

const HEAD_BYTES = 1024

const headOf = (path: string): Buffer => {
  const [file, head] = [openSync(path, "r"), Buffer.alloc(HEAD_BYTES)]
  try {
    return head.subarray(0, readSync(file, head))
  } finally {
    closeSync(file)
  }
}

/**
 * The reason to refuse a path that leads to a named pipe, a socket or a device. A rename would remove that file, and send
 * it nothing. The check follows symbolic links, because `/dev/stdout` is one. With a `kind`, a regular file must be empty
 * or of that kind.
 */
export const whyNotReplaceable = (path: string, kind?: FileKind): string | undefined => {
  if (!existsSync(path)) return undefined
  const found = statSync(path)
  if (found.isFile() && kind !== undefined && found.size > 0 && !kind.begins(headOf(path))) {
    return `the file exists, and is not ${kind.name}; name another file, or delete this one`
  }
  if (found.isFile() || found.isDirectory()) return undefined
  const special = found.isFIFO() ? "named pipe" : found.isSocket() ? "socket" : "device"
  return `the path is a ${special}, and only a regular file can be replaced`
}
