/**
 * The only memory that threads share: a cache of recent states, each with a node that has a step to it. Only the first
 * step to a state needs the state's checks, so the cache saves a helper most of them. It has no locks, and may be
 * wrong: the search expands a node itself if a new state comes unchecked.
 */
import type { Hash } from "../twin/Hash.ts"

/** A slot has a word of the hash, and the node. */
const slots = 2 ** 21

export class Reached {
  readonly memory: SharedArrayBuffer
  private readonly words: Int32Array

  constructor(memory = new SharedArrayBuffer(8 * slots)) {
    this.memory = memory
    this.words = new Int32Array(memory)
  }

  /** Records a step from the node. False if an earlier node has one to the same state. */
  claim({ a, b }: Hash, node: number): boolean {
    const { words } = this
    const at = 2 * (a & slots - 1)
    if (words[at] === b && words[at + 1]! < node) return false
    words[at] = b
    words[at + 1] = node
    return true
  }
}
