import { describe, expect, it } from "vitest"
import { ChunkWatch } from "../../../../../check/runs/simulation/shards/ChunkWatch.ts"
import { InitShard } from "../../../../../src/shards/Group.ts"
import type { Piece } from "../../../../../src/shards/Group.ts"
import { Copy } from "../../../../../src/shards/MigrationChunks.ts"
import { encodeShardMessage } from "../../../../../src/shell/shards/ShardMessages.ts"

/** The first chunk of a copy from group 1, of a shard that has opened so many sessions. */
const chunk = (opened: number, names: Partial<Piece> = {}): string => {
  const piece = new Copy(1).next({ shard: 1, num: 2, dest: 2, content: { ...InitShard, opened }, frozen: true })!
  return encodeShardMessage({ type: "piece", from: 1, to: 2, piece: { ...piece, ...names } })
}

/** What the watch reports of the first chunk, and of `second`. */
const reportsOf = (second: string, replacedLog?: string): ReadonlyArray<string> => {
  const reports: Array<string> = []
  const report = (what: string): void => void reports.push(what)
  const watch = new ChunkWatch({ happens: report, violate: report })
  watch.see("s1", chunk(1))
  if (replacedLog !== undefined) watch.forget(replacedLog)
  watch.see("s1", second)
  return reports
}

describe("ChunkWatch", () => {
  it("counts a chunk that is sent again, and reports one that has changed", () => {
    expect(reportsOf(chunk(1))).toEqual(["chunksResent"])
    expect(reportsOf(chunk(2))).toEqual(["ChunksNeverChange"])
  })

  it.each(["shard", "num", "copy", "offset"])("does not compare chunks that differ in %s", (name) => {
    expect(reportsOf(chunk(2, { [name]: 7 }))).toEqual([])
  })

  it("forgets the chunks of a log that was replaced, and no others", () => {
    expect(reportsOf(chunk(2), "1")).toEqual([])
    expect(reportsOf(chunk(2), "2")).toEqual(["ChunksNeverChange"])
  })
})
