/** Streams the lines of a log: from a list, or from an NDJSON file, compressed or not, in UTF-8 or UTF-16. */
import { fileURLToPath } from "node:url"
import { blocksOf, nameOf } from "../../linearizability/files/blocks.ts"
import { asUtf8 } from "../../linearizability/files/utf8.ts"
import { HistoryError } from "../../linearizability/history/History.ts"
import { printable } from "../../pages/text.ts"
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
  const decoder = new TextDecoder()
  let [number, rest] = [0, ""]
  const nextPlace = () => `${nameOf(path)}:${++number}`
  try {
    for await (const block of asUtf8(blocksOf(path, signal))) {
      const texts = decoder.decode(block, { stream: true }).split("\n")
      texts[0] = rest + texts[0]!
      if (texts[0].length > longestLine) throw new ProtocolError(`${nextPlace()}: the line is longer than 64 MiB`)
      rest = texts.pop()!
      for (const text of texts) yield* parsed(text, nextPlace(), nil, false)
    }
  } catch (error) {
    throw error instanceof HistoryError ? new ProtocolError(error.message) : error
  }
  yield* parsed(rest + decoder.decode(), nextPlace(), nil, true)
}

/** Nothing for a blank line. */
const parsed = (raw: string, place: string, nil: string | undefined, isUnterminated: boolean): Array<Read> => {
  // This also removes a byte-order mark, which concatenated files have in the middle.
  const text = raw.trim()
  if (text === "") return []
  const bad = (reason: string) => new ProtocolError(`${place}: ${reason}`)
  let json: unknown
  try {
    json = JSON.parse(text)
  } catch (error) {
    if (isUnterminated && isOpenObject(text)) return [{ place, isTorn: true }]
    const reason = text === "[" ? "this is an array: `jq -c '.[]'` converts it" : printable((error as Error).message)
    throw bad(`expected one JSON object on each line: ${reason}`)
  }
  if (text.includes("\uFFFD")) throw bad("the line is not valid UTF-8: save the log as UTF-8")
  try {
    return [{ place, line: fromItf(json, nil) }]
  } catch (error) {
    throw error instanceof ProtocolError ? bad(error.message) : error
  }
}

/** Whether the text begins an object and ends before its last brace. Other mistakes are bad input. */
const isOpenObject = (text: string): boolean => {
  let [depth, isQuoted] = [0, false]
  for (let k = 0; k < text.length; k++) {
    if (isQuoted && text[k] === "\\") k++
    else if (text[k] === '"') isQuoted = !isQuoted
    else if (!isQuoted && text[k] === "{") depth++
    else if (!isQuoted && text[k] === "}") depth--
    if (depth === 0) return false
  }
  return true
}
