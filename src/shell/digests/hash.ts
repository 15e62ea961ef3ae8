/** The hash function of digests, and the digest of a machine whose snapshots are canonical. */
import { createHash } from "node:crypto"
import type { Machine, Sliced } from "../../raft/Machine.ts"

/** The characters that one slice hashes. */
const sliceLength = 2 ** 16

/** The hash of the concatenated texts, in 128 bits. */
export function* hashOf(texts: Iterable<string>): Sliced<string> {
  const hash = createHash("sha256")
  let length = 0
  for (const text of texts) {
    hash.update(text)
    length += text.length
    if (length < sliceLength) continue
    length = 0
    yield
  }
  return hash.digest("hex").slice(0, 32)
}

/** The machine with the hash of its snapshot as its digest. Equal states of it must have equal snapshots. */
export const withSnapshotDigest = <State, Request, Reply, Gauges extends string>(
  machine: Machine<State, Request, Reply, Gauges>
): Machine<State, Request, Reply, Gauges> => ({
  ...machine,
  digest: { format: "snapshot 1", of: (state) => hashOf(machine.piecesOf(state, sliceLength)) }
})
