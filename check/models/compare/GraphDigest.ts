/**
 * The digest of a state graph. Equal graphs have equal digests in any exploration order, and one different state or
 * labelled edge changes the digest. A pinned result stores the digest, because different graphs can have equal counts.
 */
import { createHash } from "node:crypto"
import type { Graph } from "../../tools/explorer/Graph.ts"
import { toTla } from "../table/Encode.ts"

/** Spreads the bits of a 32-bit integer over all of it. */
const scattered = (n: number): number => {
  n = Math.imul(n ^ (n >>> 16), 0x85ebca6b)
  n = Math.imul(n ^ (n >>> 13), 0xc2b2ae35)
  return n ^ (n >>> 16)
}

/** Two 32-bit integers for each part of a world, and for each label; each is written and hashed once. */
class Parts {
  readonly #known = new Map<unknown, Int32Array>()

  of(part: unknown, text: () => string): Int32Array {
    let found = this.#known.get(part)
    if (found === undefined) {
      const bytes = createHash("sha256").update(text()).digest()
      this.#known.set(part, found = Int32Array.of(bytes.readInt32LE(0), bytes.readInt32LE(4)))
    }
    return found
  }

  text(text: string): Int32Array {
    return this.of(text, () => text)
  }
}

/** Modulo 2^32, as an `Int32Array` has it. */
const sumOf = (parts: ReadonlyArray<Int32Array>): Int32Array => {
  const sum = new Int32Array(2)
  for (const part of parts) for (let lane = 0; lane < 2; lane++) sum[lane]! += scattered(part[lane]!)
  return sum
}

export const digestOf = (graph: Graph<unknown, unknown, unknown>): string => {
  const parts = new Parts()
  /** What the number at a place of a world's vector stands for. */
  const partsAt = (index: number, place: number, number: number, width: number): ReadonlyArray<Int32Array> => {
    if (place < width - 2) {
      const { actor, messages } = graph.cell(number)
      return [
        parts.of(actor, () => `actor ${place} ${toTla(actor)}`),
        ...messages.map((message) => parts.of(message, () => `message ${toTla(message)}`))
      ]
    }
    const { ghost, left } = graph.world(index)
    return [
      place === width - 2
        ? parts.of(ghost, () => `ghost ${toTla(ghost)}`)
        : parts.text(`left ${Object.values(left).join(" ")}`)
    ]
  }
  /** By place, then number. Sums, for messages have no order. */
  const known: Array<Map<number, Int32Array>> = []
  const worlds = [new Int32Array(graph.size), new Int32Array(graph.size)] as const
  for (let index = 0; index < graph.size; index++) {
    const vector = graph.vector(index)
    const sum = new Int32Array(2)
    for (let place = 0; place < vector.length; place++) {
      const at = known[place] ??= new Map()
      let found = at.get(vector[place]!)
      if (found === undefined)
        at.set(vector[place]!, found = sumOf(partsAt(index, place, vector[place]!, vector.length)))
      sum[0]! += found[0]!
      sum[1]! += found[1]!
    }
    for (const [lane, of] of worlds.entries()) of[index] = scattered(sum[lane]!)
  }
  const sums = worlds.map((of) => of[0]!)
  const labels = new Map<string, Array<Int32Array>>()
  for (const { actor, from, label, to } of graph.edges()) {
    let byActor = labels.get(label)
    if (byActor === undefined) labels.set(label, byActor = [])
    const by = byActor[actor] ??= parts.text(`label ${label} ${actor}`)
    for (let lane = 0; lane < 2; lane++) {
      const of = worlds[lane]!
      sums[lane] = (sums[lane]! + scattered(of[from]! ^ scattered(by[lane]! ^ scattered(of[to]! + 1)))) | 0
    }
  }
  return sums.map((sum) => (sum >>> 0).toString(16).padStart(8, "0")).join("")
}
