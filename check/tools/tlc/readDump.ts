/** Reads the state graph that TLC writes with `-dump dot,actionlabels`. */
import { createReadStream } from "node:fs"
import { createInterface } from "node:readline"

/** States are numbered from 0. The dump repeats an edge each time that TLC generates it. */
export interface Dump {
  readonly initial: ReadonlyArray<number>
  readonly edges: ReadonlyArray<readonly [from: number, label: string, to: number]>
  /** The text of each state, for `parseVariables`. */
  readonly states: ReadonlyArray<string>
}

/** A state or an edge: the fingerprints, the label and the other attributes. */
const item = /^(-?\d+) (?:-> (-?\d+) )?\[label="([^"\\]*(?:\\.[^"\\]*)*)"(.*)/

/** Rejects if the dump is incomplete. */
export const readDump = async (file: string): Promise<Dump> => {
  const dump = { initial: [] as Array<number>, edges: [] as Array<Dump["edges"][number]>, states: [] as Array<string> }
  const numbers = new Map<string, number>()
  const numberOf = (fingerprint: string): number =>
    numbers.get(fingerprint) ?? numbers.set(fingerprint, numbers.size).size - 1
  let isComplete = false
  for await (const line of createInterface({ input: createReadStream(file) })) {
    isComplete ||= line.startsWith("{rank")
    if (!/^-?\d/.test(line)) continue
    const [, from, to, label, attributes] = item.exec(line) ?? []
    if (from === undefined) throw new Error(`neither a state nor an edge: ${line.slice(0, 80)}`)
    const text = label!.replace(/\\(.)/g, (_, escaped: string) => escaped === "n" ? "\n" : escaped)
    if (to !== undefined) dump.edges.push([numberOf(from), text, numberOf(to)])
    else dump.states[numberOf(from)] = text
    if (to === undefined && attributes!.includes("style = filled")) dump.initial.push(numberOf(from))
  }
  if (!isComplete) throw new Error("the file ends too early")
  return dump
}
