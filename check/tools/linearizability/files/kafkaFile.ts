// Maelstrom's history.edn lacks the results of the final polls of a kafka run. The history.txt beside it has them.
import { dirname, join } from "node:path"
import { blocksOf } from "./blocks.ts"
import { stored } from "./runs.ts"

// Not imported, as in blocks.ts.
const { closeSync, openSync, readSync, statSync } = process.getBuiltinModule("node:fs")

/** The final polls are among so many bytes at the end. */
const TAIL = 1 << 18

/** The file to read in place of a history.edn: the history.txt beside it if it lacks results of polls, or else itself. */
export const withPollResults = async (file: string, signal: AbortSignal | undefined): Promise<string> => {
  const text = stored(join(dirname(file), "history.txt"))
  if (text === undefined) return file
  try {
    const tail = file.endsWith(".gz") ? await unpackedTailOf(file, signal) : tailOf(file)
    return /:type :ok, [^\n{}]*:value \[\[:poll\]\]/.test(tail) ? text : file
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

const unpackedTailOf = async (file: string, signal: AbortSignal | undefined): Promise<string> => {
  let tail = Buffer.of()
  for await (const block of blocksOf(file, signal)) tail = Buffer.concat([tail, block.subarray(-TAIL)]).subarray(-TAIL)
  return tail.toString("latin1")
}
