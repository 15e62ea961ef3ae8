// Goal: nothing that a server leaves in its database does harm after a restart: abandoned or leftover chunks, empty
// snapshots, or commits that failed or were torn by a power cut. Method: many restarts, by plain calls; each record
// follows the recovered state.
import * as fc from "fast-check"
import * as fs from "node:fs"
import { DatabaseSync } from "node:sqlite"
import * as os from "node:os"
import * as path from "node:path"
import { isDeepStrictEqual } from "node:util"
import { expect, test } from "vitest"
import type { Durable, StorageRecord } from "../../../../src/shell/Storage.ts"
import { durable } from "../../../../src/shell/storage/Image.ts"
import { openSqlite } from "../../../../src/shell/storage/SqliteStore.ts"
import type { SqliteStore } from "../../../../src/shell/storage/SqliteStore.ts"
import { after, command, nothing, plan, recordAfter, states } from "../../../../check/runs/simulation/disk/records.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { sized } from "../../../support/tier.ts"

/** In memory, where there is such a folder: a sync of a disk takes longer than all else here. */
const temporary = temporaryDirectory("sqlite-lives-", fs.existsSync("/dev/shm") ? "/dev/shm" : os.tmpdir())
const newFolder = () => fs.mkdtempSync(path.join(temporary, "one-"))
const databaseIn = (folder: string) => path.join(folder, "raft.sqlite")
const walIn = (folder: string) => path.join(folder, "raft.sqlite-wal")

const found = ({ entries, found, pieces }: SqliteStore): Durable | undefined => {
  const snapshot = found.snapshot && { ...found.snapshot, data: [...pieces()].flat() }
  return durable({ ...found, entries: [...entries()].flat(), snapshot })
}

/** Opens the database for a life. */
const live = <A>(folder: string, use: (store: SqliteStore) => A): A => {
  const store = openSqlite(folder)
  try {
    return use(store)
  } finally {
    store.close()
  }
}

/** A snapshot's pieces are staged, as the layer does it. */
const commit = (store: SqliteStore, record: StorageRecord): void => {
  const { snapshot } = record
  store.commit([snapshot === undefined ? record : { ...record, snapshot: { ...snapshot, data: [] } }])
}

const step = fc.record({
  plan,
  /** Pieces that are written ahead for a snapshot that isn't stored. */
  givenUp: fc.option(fc.array(fc.constantFrom("", "old"), { maxLength: 20 }), { freq: 2 }),
  /** What no snapshot has any more goes before the commit, and after it. */
  trims: fc.tuple(fc.boolean(), fc.boolean())
})

const life = fc.record({
  steps: fc.array(step, { maxLength: 3 }),
  /** `torn`: the power goes during the last commit; these bits say what survives of it. */
  end: fc.oneof(fc.constantFrom("closed" as const, "killed" as const), {
    weight: 2,
    arbitrary: fc.record({ torn: fc.nat(2 ** 16) })
  })
})
type Life = typeof life extends fc.Arbitrary<infer L> ? L : never

const page = 4096

/** The write-ahead log as a power cut during a commit leaves it: some pages are as they were before, others as they are after it. */
const torn = (before: Buffer, after: Buffer, bits: number): Buffer => {
  const bytes = Buffer.alloc(bits % 3 === 0 ? before.length : after.length)
  for (let at = 0, n = 0; at < bytes.length; at += page) {
    const [old, written] = [before, after].map((from) => from.subarray(at, Math.min(at + page, bytes.length))) as [
      Buffer,
      Buffer
    ]
    bytes.set(old.equals(written) || bits >> n++ % 16 & 1 ? written : old, at)
  }
  // The header is synced before the first frame.
  bytes.set(after.subarray(0, Math.min(32, bytes.length)))
  return bytes
}

/** What may be found after this life, where one of these was. */
const lived = (
  folder: string,
  { end, steps }: Life,
  allowed: ReadonlyArray<Durable | undefined>
): ReadonlyArray<Durable | undefined> => {
  let files: ReadonlyArray<Buffer> | undefined
  const found = live(folder, (store) => {
    let state = foundIn(store, allowed)
    let before = state
    let wal: readonly [Buffer, Buffer] | undefined
    for (const { givenUp, plan, trims } of steps) {
      const record = recordAfter(state ?? nothing, plan)
      if (givenUp !== null) store.stage(givenUp, true)
      if (record.snapshot !== undefined) store.stage(record.snapshot.data, true)
      while (trims[0] && store.trim());
      const earlier = fs.readFileSync(walIn(folder))
      commit(store, record)
      wal = [earlier, fs.readFileSync(walIn(folder))]
      before = state
      state = after(state ?? nothing, record)
      while (trims[1] && store.trim());
    }
    if (end === "closed") return [state]
    const isTorn = end !== "killed" && wal !== undefined
    files = [fs.readFileSync(databaseIn(folder)), isTorn ? torn(...wal!, end.torn) : fs.readFileSync(walIn(folder))]
    return isTorn ? [before, state] : [state]
  })
  if (files !== undefined) {
    fs.writeFileSync(databaseIn(folder), files[0]!)
    fs.writeFileSync(walIn(folder), files[1]!)
  }
  return found
}

const foundIn = (store: SqliteStore, allowed: ReadonlyArray<Durable | undefined>): Durable | undefined => {
  const state = found(store)
  if (!allowed.some((one) => isDeepStrictEqual(one, state))) expect(state).toEqual(allowed.at(-1))
  return state
}

test("P02, P04, P08: every saved record is recovered, after any sequence of crashes and restarts", async () => {
  await fc.assert(
    fc.property(fc.array(life, { minLength: 1, maxLength: 6 }), (lives) => {
      const folder = newFolder()
      const allowed = lives.reduce<ReadonlyArray<Durable | undefined>>(
        (allowed, life) => lived(folder, life, allowed),
        [undefined]
      )
      live(folder, (store) => foundIn(store, allowed))
      fs.rmSync(folder, { recursive: true })
    }),
    { numRuns: sized(60, 400) }
  )
})

const snapshot = (index: number, data: ReadonlyArray<string>): StorageRecord => ({
  sequence: index,
  currentTerm: 1,
  votedFor: null,
  log: { keep: index, append: [] },
  snapshot: { lastIncludedIndex: index, lastIncludedTerm: 1, members: ["s1"], data }
})

test("P11: a snapshot whose commit fails leaves the stored snapshot intact", () => {
  const folder = newFolder()
  live(folder, (store) => store.commit([snapshot(1, ["one"])]))
  const db = new DatabaseSync(databaseIn(folder))
  // As SQLite does by itself if the disk is full: it takes all of the commit back.
  db.exec(
    "CREATE TRIGGER full BEFORE INSERT ON state WHEN new.name = 'server' BEGIN SELECT RAISE(ROLLBACK, 'disk full'); END"
  )
  db.close()
  live(folder, (store) => {
    expect(() => store.commit([snapshot(2, ["two"])])).toThrow("disk full")
    // Its thread may have been about to.
    while (store.trim());
  })
  expect(live(folder, found)).toEqual(states([snapshot(1, ["one"])]).at(-1))
})

test("P03: recovery moves a killed server's commits from the write-ahead log into the database", () => {
  const folder = newFolder()
  const copy = newFolder()
  live(folder, (store) => {
    store.commit([command(1)])
    for (const file of [databaseIn, walIn]) fs.copyFileSync(file(folder), file(copy))
  })
  live(copy, () => fs.copyFileSync(databaseIn(copy), databaseIn(folder)))
  expect(live(folder, found)).toEqual(states([command(1)]).at(-1))
})
