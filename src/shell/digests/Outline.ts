/**
 * Lets servers with different programs compare what their states share. Each server reports the outline of its state.
 * With each index, the leader names the parts whose outlines differ, and all servers leave those out of their digests.
 */
import { completed } from "../../raft/Machine.ts"
import type { Digest, Sliced } from "../../raft/Machine.ts"
import type { Index } from "../../raft/Server.ts"
import { hashOf } from "./hash.ts"

/** The parts of a state, by name. Two programs hash a part alike if they give it the same text. */
export type Outline = Readonly<Record<string, string>>

/** The sorted names of the parts that a digest leaves out. */
export type Omitted = ReadonlyArray<string>

/** A digest that is no evidence: this server's state cannot be compared with that of another program. */
export const abstention = ""

export interface OutlinedDigest<State> extends Digest<State> {
  readonly outlineOf?: (state: State) => Outline
  readonly of: (state: State, omitted?: Omitted) => Sliced<string>
  /** Receives each digest of this server, but no abstention. */
  readonly onHashed?: (hashed: Hashed) => void
}

export interface Hashed {
  readonly index: Index
  readonly outline: Outline
  readonly omitted: Omitted
  readonly digest: string
}

/** The parts that not all outlines have with one text. */
export const unshared = (outlines: ReadonlyArray<Outline>): Omitted =>
  [...new Set(outlines.flatMap(Object.keys))]
    .filter((name) => outlines.some((outline) => outline[name] !== outlines[0]![name]))
    .sort()

/** Names what a digest covers. Two digests are comparable only if this is the same for both, whatever a leader named. */
export const coverageOf = (outline: Outline, omitted: Omitted): string => {
  const covered = Object.keys(outline).filter((name) => !omitted.includes(name)).sort()
  return completed(hashOf([JSON.stringify([covered.map((name) => [name, outline[name]]), omitted])]))
}
