/** The traces of several processes as one, in which a line comes after the line that sent what it consumes. */
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import type { ServerId } from "../../../src/raft/Server.ts"
import { whose } from "../../tools/linearizability/files/formats/wrongCommandHint.ts"
import { checkJson, mismatchText } from "../../tools/support/checkJson.ts"
import { TraceError, withCurrentVersion } from "./Format.ts"

const step = { node: Schema.String, number: Schema.Number }
/** The fields of a line that decide its place. */
const Line = Schema.Struct({ ...step, consumed: Schema.optionalKey(Schema.Struct(step)) })
type Line = typeof Line.Type

interface Part {
  readonly file: string
  readonly lines: ReadonlyArray<{ readonly text: string; readonly line: Line }>
  /** By number: the position of its last line. What a restart has undone is another's number, or nobody's business. */
  readonly places: ReadonlyMap<number, number>
  /** How many are merged. */
  done: number
}

/**
 * Merges traces that `layerTraceFile` has written, one for each server that took a step, and all of one run; pure. A last
 * line that is torn is left out. Whatever else is wrong with a line, the reader of the merged trace will say.
 */
export const mergeTraces = (
  traces: ReadonlyArray<{ readonly file: string; readonly text: string }>
): Result.Result<string, TraceError> => {
  const parts = new Map<ServerId, Part>()
  const headers: Array<string> = []
  for (const { file, text } of traces) {
    const texts = text.slice(0, text.lastIndexOf("\n") + 1).split("\n").slice(0, -1)
    const parsed: Array<Part["lines"][number]> = []
    for (const [n, text] of texts.entries()) {
      let json: unknown
      try {
        json = JSON.parse(text)
      } catch {
        return Result.fail(new TraceError({ file, line: n + 1, reason: "not JSON" }))
      }
      if (n === 0) continue
      const line = checkJson(Line, json)
      if (Result.isFailure(line)) {
        const reason = `not a step: ${mismatchText(line.failure)}${whose(json, "validate")}`
        return Result.fail(new TraceError({ file, line: n + 1, reason }))
      }
      parsed.push({ text, line: line.success })
    }
    headers.push(...texts.slice(0, 1))
    if (new Set(headers.map(withCurrentVersion)).size > 1) {
      return Result.fail(new TraceError({ file, line: 1, reason: `not the header of ${traces[0]!.file}` }))
    }
    const node = parsed[0]?.line.node
    if (node === undefined) continue
    const other = parts.get(node)
    if (other !== undefined) {
      return Result.fail(new TraceError({ file, line: 2, reason: `${node}'s trace is in ${other.file}` }))
    }
    const places = new Map(parsed.map(({ line }, n) => [line.number, n]))
    parts.set(node, { file, lines: parsed, places, done: 0 })
  }

  // The headers differ at most in their versions, and the highest version allows the lines of all.
  const merged = headers.toSorted().slice(-1)
  /** Whether what the line consumes was sent by a line that is merged already. */
  const ready = ({ consumed }: Line): boolean => {
    if (consumed === undefined) return true
    const sender = parts.get(consumed.node)
    return (sender?.places.get(consumed.number) ?? Infinity) < (sender?.done ?? 0)
  }
  const all = [...parts.values()]
  for (let before = -1; before !== merged.length;) {
    before = merged.length
    for (const part of all) {
      while (part.done < part.lines.length && ready(part.lines[part.done]!.line)) merged.push(part.lines[part.done++]!.text)
    }
  }
  const stuck = all.filter(({ done, lines }) => done < lines.length)
  if (stuck.length === 0) return Result.succeed(merged.map((text) => `${text}\n`).join(""))
  const waits = (part: Part) => part.lines[part.done]!.line.consumed!
  const isMissing = ({ node, number }: ReturnType<typeof waits>) => parts.get(node)?.places.has(number) !== true
  const first = stuck.find((part) => isMissing(waits(part))) ?? stuck[0]!
  const { node, number } = waits(first)
  const why = isMissing(waits(first)) ? "which no trace has" : "which itself comes after this line"
  const reason = `consumes a message of ${node}'s step ${number}, ${why}`
  return Result.fail(new TraceError({ file: first.file, line: first.done + 2, reason }))
}
