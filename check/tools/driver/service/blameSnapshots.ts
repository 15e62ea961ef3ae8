/** Tells a wrong `snapshot` from a wrong `restore`, by experiments on new servers. They give no verdict. */
import { isDeepStrictEqual } from "node:util"
import { type Fault, nameOf } from "./Fault.ts"

/** Pairs of logs whose states differ only in one part. A snapshot that is the same for both lacks that part. */
export type Parts<Entry> = ReadonlyArray<readonly [part: string, log: (isFirst: boolean) => ReadonlyArray<Entry>]>

/** `fault` needs a snapshot. `snapshotAfter` applies a log to a new server. */
export const blameSnapshots = <Entry>(
  fault: Fault,
  hasRestored: boolean,
  parts: Parts<Entry>,
  snapshotAfter: (log: ReadonlyArray<Entry>) => unknown
): Fault => {
  const blamed = (method: string, text: string): Fault => ({
    method,
    text: method === fault.method ? fault.text : `${text}, so \`${nameOf(fault.method)}\` ${fault.text}`,
    section: "snapshots"
  })
  if (!hasRestored) return blamed("Server.snapshot", "changes the server's state")
  const snapshotOf = (log: ReadonlyArray<Entry>): unknown => structuredClone(snapshotAfter(log))
  const lacking = parts.find(([, log]) => isDeepStrictEqual(snapshotOf(log(true)), snapshotOf(log(false))))
  return lacking === undefined
    ? blamed("Server.restore", "does not rebuild the state of the snapshot")
    : blamed("Server.snapshot", `leaves out ${lacking[0]}`)
}
