// Goal: a row is skipped only while all its inputs are unchanged. Method: a small project, and checks that count runs.
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { pathToFileURL } from "node:url"
import * as Effect from "effect/Effect"
import { afterEach, beforeEach, expect, test } from "vitest"
import { loadRowPins, pinning, sourcesDigest } from "../../../check/suite/rows/RowPins.ts"
import type { RowPins } from "../../../check/suite/rows/RowPins.ts"
import { row } from "../../../check/suite/rows/Row.ts"
import type { Status } from "../../../check/suite/rows/Row.ts"
import { summary } from "../../../check/suite/Summary.ts"
import { usualJar } from "../../../check/tools/tlc/Jar.ts"

const inputs = [
  "src/raft/Election.ts",
  "check/runs/coverage/exceptions.json",
  "check/tools/tlc/Memo.java",
  "cli/main.ts",
  "spec/Coverage.tla",
  "spec/models.json",
  "spec/pins.json",
  "package-lock.json"
]

let root: string
let saved: RowPins | undefined

const write = (path: string, text: string): void => {
  mkdirSync(dirname(join(root, path)), { recursive: true })
  writeFileSync(join(root, path), text)
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "lockstep-row-pins-"))
  saved = { inputs: "none", rows: {} }
  for (const path of inputs) write(path, "a")
})
afterEach(() => rmSync(root, { recursive: true }))

const plain = {
  deep: false,
  requireTlc: false,
  seed: 1,
  jar: usualJar as string | undefined,
  name: "slow",
  status: "ran" as Status,
  meanwhile: (): void => {}
}

/** One run of a suite with one row. */
const check = async (changes: Partial<typeof plain> = {}) => {
  const { jar, meanwhile, name, status, ...options } = { ...plain, ...changes }
  const onRowsPinned = (pins: RowPins) => Effect.sync(() => saved = pins)
  const { orPinned, renew } = pinning({ ...options, onRowsPinned }, jar, saved, () => sourcesDigest(root))
  let ran = false
  const work = Effect.sync(() => {
    ran = true
    meanwhile()
    return { status, found: "3 runs" }
  })
  const result = await Effect.runPromise(Effect.tap(orPinned(row("labs", name, work)).run, () => renew))
  return { ...result, ran }
}

test("a row that held does not run again, and the summary says so", async () => {
  expect(await check()).toMatchObject({ ran: true, status: "ran", found: "3 runs" })
  expect(await check({ name: "other" })).toMatchObject({ ran: true })
  const again = await check()
  expect(again).toMatchObject({ ran: false, status: "pinned", found: "earlier: 3 runs", reused: true })
  expect(summary([again], 1, 100)).toContain("the check did not run")
})

test.each([...inputs, "src/New.ts"])("a change to %s makes the row run, and drops the other pins", async (path) => {
  await check()
  await check({ name: "other" })
  write(path, "b")
  expect(await check()).toMatchObject({ ran: true })
  expect(saved).toEqual({ inputs: sourcesDigest(root), rows: { "labs: slow": "3 runs" } })
})

test("the digest covers file names and Node's major version, but no manuals or pins of other results", () => {
  const before = sourcesDigest(root, "24.1.0")
  for (const path of ["check/README.md", "src/.swap", "check/suite/pinned.json", "spec/proof/pinned.json"]) {
    write(path, "a")
  }
  expect(sourcesDigest(root, "24.2.0")).toBe(before)
  expect(sourcesDigest(root, "26.1.0")).not.toBe(before)
  renameSync(join(root, "cli/main.ts"), join(root, "cli/other.ts"))
  expect(sourcesDigest(root, "24.1.0")).not.toBe(before)
})

test.each([{ requireTlc: true }, { deep: true }, { seed: 2 }, { jar: "own" }])(
  "a run with %o neither renews nor uses a pin",
  async (options) => {
    await check(options)
    expect(await check()).toMatchObject({ ran: true })
    expect(await check(options)).toMatchObject({ ran: true })
  }
)

test("a run without TLC uses a pin, but renews none", async () => {
  await check({ jar: undefined })
  expect(await check()).toMatchObject({ ran: true })
  expect(await check({ jar: undefined })).toMatchObject({ ran: false })
})

test.each(["failed", "undecided", "stopped", "skipped"] as const)("a %s row is not pinned", async (status) => {
  await check({ status })
  expect(await check()).toMatchObject({ ran: true })
})

test("a row is not pinned if an input changes while it runs", async () => {
  await check({ meanwhile: () => write("cli/main.ts", "b") })
  expect(saved?.rows).toEqual({})
})

test("a missing or malformed file is no pin", () => {
  const file = pathToFileURL(join(root, "pinned.json"))
  expect(loadRowPins(file)).toBeUndefined()
  write("pinned.json", `{ "inputs": "a", "rows": { "labs: slow": 1 } }`)
  expect(loadRowPins(file)).toBeUndefined()
  write("pinned.json", `{ "inputs": "a", "rows": { "labs: slow": "1" } }`)
  expect(loadRowPins(file)).toEqual({ inputs: "a", rows: { "labs: slow": "1" } })
})
