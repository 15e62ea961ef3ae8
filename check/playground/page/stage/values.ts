/** The stage shows the service as one value, which each write replaces. */
import type { Index, Server } from "../../../../src/raft/Server.ts"
import type { Engine } from "../cluster/Engine.ts"
import { termStyle } from "../cluster/labels.ts"

/** The values written up to an index of the server's log, oldest first. */
export const valuesAt = (engine: Engine, s: Server, index: Index): ReadonlyArray<string> =>
  engine.MachineAt(s, Math.max(s.log.lastIncludedIndex, Math.min(index, engine.lastIndex(s.log))))
    .filter((value) => value !== "")

/** The values in the key-value store of a server, by key. */
export const storedAt = (engine: Engine, s: Server): ReadonlyArray<string> =>
  engine.tableEntries(engine.mapOf(s).data).map(([, value]) => value)

/** A value that names a colour is drawn in it. */
export const colourStyle = (value: string | undefined): string =>
  value === "red" ? "--term: var(--bad);" : termStyle(value === "blue" ? 1 : 0)

/** Until a lesson has explained terms, each write has a colour of its own. */
export const valueStyle = (values: ReadonlyArray<string>): string => termStyle(values.length)
