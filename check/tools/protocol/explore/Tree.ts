/**
 * The tree of a breadth-first search, in about 3 bytes a node. A node has a parent, and a move that leads from the
 * parent to it. Parents never decrease, so the tree stores their differences, as integers of variable length.
 */
const chunkBytes = 2 ** 16
/** Reading starts at the first of so many nodes. */
const nodesPerBlock = 32

/**
 * The paths to some nodes. Each has the number of nodes that it shares with the path before it, and then the
 * moves to its other nodes.
 */
export type Paths = ReadonlyArray<readonly [shared: number, ...moves: Array<number>]>

export class Tree {
  size = 0
  private readonly chunks: Array<Uint8Array> = []
  /** Per block: its position in the bytes, and the parent of the node before it. */
  private readonly positions: Array<number> = []
  private readonly parents: Array<number> = []
  private written = 0
  private lastParent = -1

  /** Adds a node, and returns its number. The parent of a root is -1. */
  add(parent: number, move: number): number {
    if (this.size % nodesPerBlock === 0) {
      this.positions.push(this.written)
      this.parents.push(this.lastParent)
    }
    this.write(parent - this.lastParent)
    this.write(move)
    this.lastParent = parent
    return this.size++
  }

  edgeTo(node: number): { readonly parent: number; readonly move: number } {
    const block = Math.floor(node / nodesPerBlock)
    let index = Math.floor(this.positions[block]! / chunkBytes)
    let at = this.positions[block]! % chunkBytes
    let parent = this.parents[block]!
    let value = 0
    for (let left = 2 * (node % nodesPerBlock + 1); left > 0; left--) {
      value = 0
      for (let scale = 1, byte = 128; byte >= 128; scale *= 128) {
        if (at === chunkBytes) [index, at] = [index + 1, 0]
        byte = this.chunks[index]![at++]!
        value += (byte & 127) * scale
      }
      if (left % 2 === 0) parent += value
    }
    return { parent, move: value }
  }

  /** The paths to the nodes, unless they have more moves than `most`. */
  pathsTo(ends: ReadonlyArray<number>, most: number): Paths | undefined {
    const paths: Array<Paths[number]> = []
    const path: Array<number> = []
    let left = most
    for (const last of ends) {
      const nodes: Array<number> = []
      const moves: Array<number> = []
      for (let node = last;;) {
        while (path.length > 0 && path.at(-1)! > node) path.pop()
        if (node < 0 || path.at(-1) === node) break
        if (left-- === 0) return undefined
        const { move, parent } = this.edgeTo(node)
        nodes.push(node)
        moves.push(move)
        node = parent
      }
      paths.push([path.length, ...moves.reverse()])
      path.push(...nodes.reverse())
    }
    return paths
  }

  /** Seven bits in each byte, the lowest first. The highest bit says that more bytes follow. */
  private write(value: number): void {
    for (let rest = value, hasMore = true; hasMore; rest = Math.floor(rest / 128)) {
      hasMore = rest >= 128
      if (this.written % chunkBytes === 0) this.chunks.push(new Uint8Array(chunkBytes))
      this.chunks.at(-1)![this.written++ % chunkBytes] = rest % 128 + (hasMore ? 128 : 0)
    }
  }
}
