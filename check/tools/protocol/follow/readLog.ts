/** Streams the lines of a log: from a list, or from an NDJSON file, compressed or not, in UTF-8. */
import { fileURLToPath } from "node:url"
import { decodeTornLine, decodeUtf8, notUtf8 } from "../../../../src/wire/utf8.ts"
import { blocksOf, nameOf } from "../../linearizability/files/blocks.ts"
import { lineEndingProblem } from "../../linearizability/files/lineEndings.ts"
import { HistoryError } from "../../linearizability/history/History.ts"
import { printable } from "../../pages/text.ts"
import { isOpenObject } from "../../support/isOpenObject.ts"
import { ProtocolError } from "../values/index.ts"
import { fromItf } from "./fromItf.ts"
import type { Log } from "./Line.ts"

/** `isTorn`: the file ends inside this line, as a crash leaves it. */
export type Read = { readonly place: string } & ({ readonly line: unknown } | { readonly isTorn: true })

interface ReadOptions {
  readonly signal: AbortSignal | undefined
  /** The name by which a file may write `null`. */
  readonly nil: string | undefined
}

const longestLine = 2 ** 26
const lineFeed = 0x0a

export async function* readLog(log: Log, options: ReadOptions): AsyncGenerator<Read, undefined> {
  if (typeof log === "string" || log instanceof URL) {
    return yield* readFile(log instanceof URL ? fileURLToPath(log) : log, options)
  }
  if (!(Symbol.iterator in Object(log) || Symbol.asyncIterator in Object(log))) {
    throw new ProtocolError("a log must be the path of a file, or an iterable of lines")
  }
  let number = 0
  for await (const line of log) yield { place: `line ${++number}`, line }
}

async function* readFile(path: string, { nil, signal }: ReadOptions): AsyncGenerator<Read, undefined> {
  let number = 0
  const nextPlace = () => `${nameOf(path)}:${++number}`
  /** The parts of the line whose end has not been read yet. */
  let parts: Array<Uint8Array> = []
  const add = (part: Uint8Array): void => {
    parts.push(part)
    if (parts.reduce((sum, { length }) => sum + length, 0) > longestLine) {
      throw new ProtocolError(`${nextPlace()}: the line is longer than 64 MiB`)
    }
  }
  try {
    for await (const block of blocksOf(path, signal)) {
      let start = 0
      for (let end = block.indexOf(lineFeed); end >= 0; end = block.indexOf(lineFeed, start)) {
        add(block.subarray(start, end))
        yield* parsed(Buffer.concat(parts), nextPlace(), nil, false)
        parts = []
        start = end + 1
      }
      add(block.subarray(start))
    }
  } catch (error) {
    throw error instanceof HistoryError ? new ProtocolError(error.message) : error
  }
  yield* parsed(Buffer.concat(parts), nextPlace(), nil, true)
}

/** Nothing for a blank line. */
const parsed = (bytes: Uint8Array, place: string, nil: string | undefined, isUnterminated: boolean): Array<Read> => {
  const bad = (reason: string) => new ProtocolError(`${place}: ${reason}`)
  const text = decodeUtf8(bytes)?.trim()
  if (text === "") return []
  if (text === undefined) {
    if (isUnterminated && isOpenObject(decodeTornLine(bytes)?.trim() ?? "")) return [{ place, isTorn: true }]
    throw bad(notUtf8)
  }
  let json: unknown
  try {
    json = JSON.parse(text)
  } catch (error) {
    if (isUnterminated && isOpenObject(text)) return [{ place, isTorn: true }]
    const reason = text === "[" ? "this is an array: `jq -c '.[]'` converts it" : printable((error as Error).message)
    throw bad(lineEndingProblem(text) ?? `expected one JSON object on each line: ${reason}`)
  }
  try {
    return [{ place, line: fromItf(json, nil) }]
  } catch (error) {
    throw error instanceof ProtocolError ? bad(error.message) : error
  }
}
