// Goal: data with numbers beyond the safe integers opens whole. Method: directories and backups that eb4a7548 wrote and
// could not read. Each has the lock `job` and the key `do` with endless TTLs in its snapshot, and the key `after` with
// one in its log. The sharded one also has an intent on `do`, and a vote with a sequence number of 30 digits.
import * as Effect from "effect/Effect"
import { cpSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import type { KV } from "../../../../src/kv/Sessions.ts"
import * as Table from "../../../../src/kv/Table.ts"
import { groupMachine } from "../../../../src/shards/Machine.ts"
import { storedPieces } from "../../../../src/shell/backup/BackupFile.ts"
import { logsIn } from "../../../../src/shell/startup/StoppedData.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const samples = join(import.meta.dirname, "endless-lease")

/** A new snapshot of the state after the directory's snapshot and log. */
const replayed = async (name: string, group?: string): Promise<ReadonlyArray<string>> => {
  const folder = temporaryDirectory()
  cpSync(join(samples, name), join(folder, name), { recursive: true })
  const { logs } = await Effect.runPromise(logsIn(join(folder, name), 1, { scratch: folder, option: "" }))
  return [...logs.find((log) => group === undefined || log.group === group)!.pieces()]
}

const backedUp = (
  name: string,
  group?: string
): ReadonlyArray<string> => [...storedPieces(join(samples, `${name}.backup`), group)()]

const expectWhole = ({ data, ends }: KV, endless: ReadonlyArray<string>): void => {
  expect(Object.fromEntries(Table.entries(data))).toEqual({
    "before": "1",
    "job": "1",
    "job:token": "1",
    "do": "2",
    "after": "3"
  })
  expect(Table.entries(ends!).filter(([, end]) => end > Number.MAX_SAFE_INTEGER).map(([key]) => key)).toEqual(endless)
}

test.each(["file", "sqlite"])("a directory and a backup with endless TTLs open, with %s storage", async (storage) => {
  for (const pieces of [await replayed(storage), backedUp(storage)])
    expectWhole(mapMachine.fromPieces(pieces), ["after", "do", "job"])
})

test("a sharded directory and backup with endless TTLs open", async () => {
  for (const pieces of [await replayed("sharded", "1"), backedUp("sharded", "1")]) {
    const { kv, ledger } = Table.get(groupMachine(1, 1).fromPieces(pieces).shards, 1)!
    expectWhole(kv, ["after", "job"])
    expect(Table.get(ledger!.intents, "1:99:1")!.held).toEqual([["do", 9007199254742348]])
    expect(Table.get(kv.sessions, 3)!.first).toBe(1.2345678901234568e29)
  }
})
