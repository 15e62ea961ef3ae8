/** Carries values between two threads, whose tables number them differently. Each value travels once, as its row. */
import { Ints } from "../../explorer/Tables.ts"
import { numberOf, numberOfRow, rows, valueOf } from "./numbers.ts"

/** The values that are new to the receiver, by the sender's numbers. */
export interface Definitions {
  readonly atoms: ReadonlyArray<readonly [number: number, atom: unknown]>
  /** Per composite value, after its parts: its number, the length of its row, and the row. */
  readonly composites: Int32Array
}

/** One end of a channel. The other end must `learn` every result of `flush`, in order. */
export class Channel {
  private readonly sent = new Ints()
  private readonly sentAtoms = new Set<number>()
  private readonly atoms: Array<readonly [number, unknown]> = []
  private readonly composites = new Ints()
  /** The own numbers, by those of the other end. */
  private readonly own = new Ints()
  private readonly ownAtoms = new Map<number, number>()

  /** Makes the value known with the next `flush`, and returns its number. */
  send(n: number): number {
    const { composites, sent, sentAtoms } = this
    if (n < 0) {
      if (sentAtoms.has(n)) return n
      sentAtoms.add(n)
      this.atoms.push([n, valueOf(n)])
      return n
    }
    while (sent.length <= n) sent.push(0)
    if (sent.items[n] === 1) return n
    sent.items[n] = 1
    const [start, end] = [rows.start(n), rows.start(n + 1)]
    for (let at = start + 1; at < end; at++) this.send(rows.items[at]!)
    composites.push(n)
    composites.push(end - start)
    for (let at = start; at < end; at++) composites.push(rows.items[at]!)
    return n
  }

  flush(): Definitions {
    const composites = this.composites.items.slice(0, this.composites.length)
    this.composites.length = 0
    return { atoms: this.atoms.splice(0), composites }
  }

  learn({ atoms, composites }: Definitions): void {
    const { own } = this
    for (const [n, atom] of atoms) this.ownAtoms.set(n, numberOf(atom))
    for (let at = 0; at < composites.length;) {
      const [n, end] = [composites[at]!, at + 2 + composites[at + 1]!]
      while (own.length <= n) own.push(0)
      own.items[n] = numberOfRow(composites, at + 2, end, this.receive)
      at = end
    }
  }

  /** The own number of a value that the other end has sent. */
  readonly receive = (n: number): number => n < 0 ? this.ownAtoms.get(n)! : this.own.items[n]!
}
