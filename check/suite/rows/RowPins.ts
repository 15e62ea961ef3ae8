/**
 * Pinned results of the slow rows of plain `check`. These rows are deterministic, so their results stand while their
 * inputs are unchanged. A row with a stale pin runs.
 */
import { createHash } from "node:crypto"
import { readdirSync, readFileSync, statSync } from "node:fs"
import { join } from "node:path"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import { packageRoot, usualJar } from "../../tools/tlc/cache.ts"
import type { SuiteOptions } from "./Options.ts"
import { row } from "./Row.ts"
import type { Check } from "./Row.ts"

const RowPins = Schema.Struct({ inputs: Schema.String, rows: Schema.Record(Schema.String, Schema.String) })

/** `rows` has the figures of each row that held, by its name. `inputs` is the value of `sourcesDigest` in that run. */
export type RowPins = typeof RowPins.Type

export const rowPinsFile = new URL("../pinned.json", import.meta.url)

/** A missing or malformed file is no pin. */
export const loadRowPins = (file: URL = rowPinsFile): RowPins | undefined =>
  Option.getOrUndefined(
    Option.liftThrowable(() => Schema.decodeUnknownSync(RowPins)(JSON.parse(readFileSync(file, "utf8"))))()
  )

/** Hidden files, manuals, logs, and the pins of the proof and of the rows. No pinned row reads them. */
const noInput = /\/\.|\.(md|log)$|^(spec\/proof|check\/suite)\/pinned\.json$/

const filesAt = (root: string, path: string): ReadonlyArray<string> => {
  if (noInput.test(path)) return []
  const stats = statSync(join(root, path), { throwIfNoEntry: false })
  if (stats?.isDirectory() !== true) return stats === undefined ? [] : [path]
  return readdirSync(join(root, path)).sort().flatMap((name) => filesAt(root, `${path}/${name}`))
}

/** A short digest of the code, the checks, the specification, the dependencies' versions and Node's major version. */
export const sourcesDigest = (root: string = packageRoot, node: string = process.versions.node): string => {
  const hash = createHash("sha256").update(String(parseInt(node)))
  for (const path of ["src", "check", "cli", "spec", "package-lock.json"].flatMap((each) => filesAt(root, each))) {
    const bytes = readFileSync(join(root, path))
    hash.update(`\0${path}\0${bytes.length}\0`).update(bytes)
  }
  return hash.digest("hex").slice(0, 16)
}

export interface Pinning {
  /** The check's pinned result if there is a current one, and otherwise the check. */
  readonly orPinned: <R>(check: Check<R>) => Check<R>
  /** Reports the new results to `onRowsPinned`, unless an input has changed during the run. */
  readonly renew: Effect.Effect<unknown>
}

/**
 * The pins of one run. They are results of plain `check` with the default seed and the default jar, so other runs
 * neither use nor renew them. `jar` is the jar's SHA-256; without TLC, pins are used but not renewed.
 */
export const pinning = (
  { deep, onRowsPinned, requireTlc, seed }: Pick<SuiteOptions, "deep" | "onRowsPinned" | "requireTlc" | "seed">,
  jar: string | undefined,
  pins: RowPins | undefined = loadRowPins(),
  digest: () => string = sourcesDigest
): Pinning => {
  const isInstalledPackage = !import.meta.url.endsWith(".ts")
  if (deep || requireTlc || seed !== 1 || (jar ?? usualJar) !== usualJar || isInstalledPackage) {
    return { orPinned: (check) => check, renew: Effect.void }
  }
  const inputs = digest()
  const current = pins?.inputs === inputs ? pins.rows : {}
  const held = new Map<string, string>()
  return {
    orPinned: ({ check, run, section }) => {
      const name = `${section}: ${check}`
      const found = current[name]
      if (found !== undefined) {
        return row(section, check, Effect.succeed({ status: "pinned", found: `earlier: ${found}`, reused: true }))
      }
      const remembered = Effect.tap(run, (result) =>
        Effect.sync(() => {
          if (result.status === "ran" || result.status === "pinned") held.set(name, result.found)
        }))
      return { section, check, run: remembered }
    },
    renew: Effect.suspend(() => {
      if (onRowsPinned === undefined || jar === undefined || held.size === 0 || digest() !== inputs) return Effect.void
      const rows = [...Object.entries(current), ...held].sort(([a], [b]) => a < b ? -1 : 1)
      return onRowsPinned({ inputs, rows: Object.fromEntries(rows) })
    })
  }
}
