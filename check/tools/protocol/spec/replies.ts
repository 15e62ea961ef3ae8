/** Decodes the oracle's output (java/Wire.java), and translates its numbers of values into those of this process. */
import { functionOf, numberOf, valueOf } from "../values/index.ts"
import type { Edge } from "./Spec.ts"

const Kind = {
  integer: 0,
  boolean: 1,
  name: 2,
  string: 3,
  modelValue: 4,
  nil: 5,
  sequence: 6,
  set: 7,
  record: 8,
  function: 9,
  state: 10,
  edges: 11,
  text: 12,
  end: 13,
  failure: 14,
  printed: 15
} as const

export interface Reply {
  readonly edges: Array<ReadonlyArray<Edge>>
  readonly texts: Array<string>
  failure?: string
}

export interface Listener {
  reply(reply: Reply): void
  printed(text: string): void
}

export class Replies {
  /** The module's variables and its properties, in the oracle's order. They must be set before a state is asked for. */
  variables: ReadonlyArray<string> = []
  properties: ReadonlyArray<string> = []
  /** This process's number for each of the oracle's. */
  readonly ours: Array<number> = []
  /** The oracle's number for each state. */
  readonly theirs = new Map<number, number>()

  private readonly listener: Listener
  private reply: Reply = { edges: [], texts: [] }
  private words = new Int32Array(1 << 15)
  /** The count of bytes in `words`. */
  private filled = 0

  constructor(listener: Listener) {
    this.listener = listener
  }

  push(bytes: Uint8Array): void {
    if (this.filled + bytes.length > this.words.byteLength) {
      const grown = new Int32Array((this.filled + bytes.length >> 1) + 1)
      grown.set(this.words)
      this.words = grown
    }
    const { words } = this
    new Uint8Array(words.buffer).set(bytes, this.filled)
    this.filled += bytes.length
    let at = 0
    for (const end = this.filled >> 2; at + 2 <= end;) {
      const kind = words[at]!
      const next = at + 2 + words[at + 1]!
      if (kind < 0 || kind > Kind.printed || next < at + 2) throw new Error("Java wrote foreign text to its output")
      if (next > end) break
      this.read(kind, at + 2, next)
      at = next
    }
    words.copyWithin(0, at, this.filled + 3 >> 2)
    this.filled -= 4 * at
  }

  private read(kind: number, from: number, to: number): void {
    if (kind === Kind.state) this.state(from)
    else if (kind < Kind.state) this.ours.push(numberOf(this.value(kind, from, to)))
    else if (kind === Kind.edges) this.reply.edges.push(this.edges(from, to))
    else if (kind === Kind.text) this.reply.texts.push(this.text(from, to))
    else if (kind === Kind.printed) this.listener.printed(this.text(from, to))
    else {
      const { reply } = this
      if (kind === Kind.failure) reply.failure = this.text(from, to)
      this.reply = { edges: [], texts: [] }
      this.listener.reply(reply)
    }
  }

  private text(from: number, to: number): string {
    let text = ""
    for (let at = from; at < to; at++) text += String.fromCharCode(this.words[at]!)
    return text
  }

  private part(at: number): unknown {
    return valueOf(this.ours[this.words[at]!]!)
  }

  private value(kind: number, from: number, to: number): unknown {
    if (kind === Kind.integer) return this.words[from]
    if (kind === Kind.boolean) return this.words[from] === 1
    if (kind === Kind.nil) return null
    if (kind < Kind.nil) return this.text(from, to)
    if (kind === Kind.record || kind === Kind.function) {
      const pairs: Array<readonly [unknown, unknown]> = []
      for (let at = from; at < to; at += 2) pairs.push([this.part(at), this.part(at + 1)])
      return functionOf(pairs)
    }
    const parts: Array<unknown> = []
    for (let at = from; at < to; at++) parts.push(this.part(at))
    return kind === Kind.set ? new Set(parts) : parts
  }

  private state(from: number): void {
    const state: Record<string, unknown> = {}
    for (let k = 0; k < this.variables.length; k++) state[this.variables[k]!] = this.part(from + k)
    const number = numberOf(state)
    if (!this.theirs.has(number)) this.theirs.set(number, this.ours.length)
    this.ours.push(number)
  }

  private edges(from: number, end: number): ReadonlyArray<Edge> {
    const { ours, words } = this
    const edges: Array<Edge> = []
    for (let at = from; at < end; at += 5) {
      const edge = {
        label: ours[words[at]!]!,
        to: ours[words[at + 1]!]!,
        inside: words[at + 2] === 1,
        sameAs: words[at + 3]!
      }
      edges.push(words[at + 4]! < 0 ? edge : { ...edge, violates: this.properties[words[at + 4]!]! })
    }
    return edges
  }
}
