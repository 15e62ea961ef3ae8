// The bytes of a history for several readings. A file is opened again. A pipe cannot be, so its bytes are kept.
import { HistoryError } from "../history/History.ts"
import { blocksOf, STANDARD_INPUT } from "./blocks.ts"

// Not imported, as in blocks.ts.
const { existsSync, statSync } = process.getBuiltinModule("node:fs")

const KEPT_BYTES = 64 * 2 ** 20

export interface Rereadable {
  first(): AsyncIterable<Uint8Array>
  /** Throws a `HistoryError` at the deadline, and for a pipe that was too long to keep. */
  again(deadline: number): AsyncIterable<Uint8Array>
}

export const rereadable = (file: string, signal: AbortSignal | undefined): Rereadable => {
  const isPipe = file === STANDARD_INPUT || (existsSync(file) && !statSync(file).isFile())
  const kept: Array<Uint8Array> = []
  let bytes = 0
  return {
    async *first() {
      for await (const block of blocksOf(file, signal)) {
        if (isPipe && (bytes += block.length) <= KEPT_BYTES) kept.push(Buffer.from(block))
        yield block
      }
    },
    async *again(deadline) {
      if (bytes > KEPT_BYTES) throw new HistoryError({ file, reason: "too long to be read again" })
      for await (const block of isPipe ? kept : blocksOf(file, signal)) {
        if (performance.now() > deadline) throw new HistoryError({ file, reason: "no time to read it again" })
        yield block
      }
    }
  }
}
