/** Replays the logs of a stopped server with the state machines of any checkout. */
import * as Effect from "effect/Effect"
import { createHash } from "node:crypto"
import { mkdtempDisposableSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import type { Durable } from "../../../../src/shell/Storage.ts"

export interface Replay {
  /** For each entry after the snapshot: the beginning of its text, and its reply. */
  readonly replies: ReadonlyArray<readonly [entry: string, reply: unknown]>
  /** A hash of the final state's snapshot. */
  readonly state: string
}

/** The replay of each group's log, by the group's directory. A sharded cluster has the groups 1 and 2. */
export const replay = async (checkout: string, data: string, shards?: number): Promise<Record<string, Replay>> => {
  const load = (path: string) => import(pathToFileURL(join(checkout, "src", path)).href)
  const [{ mapMachine }, { groupMachine }, { readStopped }] = await Promise.all(
    ["kv/Machine.ts", "shards/Machine.ts", "shell/storage/readStopped.ts"].map(load)
  )
  const machines = shards === undefined
    ? { ".": mapMachine }
    : { "groups/controller": mapMachine, "groups/1": groupMachine(1, shards), "groups/2": groupMachine(2, shards) }
  using scratch = mkdtempDisposableSync(join(tmpdir(), "lockstep-replay-"))
  const replays: Record<string, Replay> = {}
  for (const [group, machine] of Object.entries(machines)) {
    const { log, snapshot }: Durable = await Effect.runPromise(readStopped(join(data, group), scratch.path))
    const { entryAt, lastIndex } = await load("raft/Server.ts")
    let state = machine.fromPieces(snapshot!.data)
    const replies: Array<readonly [string, unknown]> = []
    for (let index = log.lastIncludedIndex + 1; index <= lastIndex(log); index++) {
      const entry = entryAt(log, index)
      const applied = machine.apply(state, index, entry)
      replies.push([entry.value.slice(0, 100), applied.reply ?? null])
      state = applied.state
    }
    const snapshotText = [...machine.piecesOf(state, 65_536)].join("")
    replays[group] = { replies, state: createHash("sha256").update(snapshotText).digest("hex") }
  }
  return replays
}
