// Maelstrom's history.edn lacks the results of the final polls of a kafka run. The history.txt beside it has them.
import { basename, dirname, join } from "node:path"

// Not imported, as in files/blocks.ts.
const { closeSync, existsSync, openSync, readSync, statSync } = process.getBuiltinModule("node:fs")

/** The final polls are among so many bytes at the end. */
const TAIL = 1 << 18

/** The file to read in place of `file`: the history.txt beside it if it lacks results of polls, or else itself. */
export const withPollResults = (file: string): string => {
  const text = join(dirname(file), "history.txt")
  if (basename(file) !== "history.edn" || !existsSync(text)) return file
  try {
    return /:type :ok, [^\n{}]*:value \[\[:poll\]\]/.test(tailOf(file)) ? text : file
  } catch {
    // The reader reports a file that cannot be read.
    return file
  }
}

const tailOf = (file: string): string => {
  const { size } = statSync(file)
  const bytes = Buffer.alloc(Math.min(size, TAIL))
  const descriptor = openSync(file, "r")
  try {
    return bytes.toString("latin1", 0, readSync(descriptor, bytes, 0, bytes.length, size - bytes.length))
  } finally {
    closeSync(descriptor)
  }
}
