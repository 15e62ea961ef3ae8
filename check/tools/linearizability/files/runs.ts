// The directory that a run of Jepsen or Maelstrom leaves, and what it says about the run.
import { basename, dirname, join } from "node:path"

// Not imported, as in blocks.ts.
const { closeSync, existsSync, lstatSync, openSync, readFileSync, readSync, realpathSync, statSync } = process
  .getBuiltinModule(
    "node:fs"
  )

const plainOrGzipped = (name: string): ReadonlyArray<string> => [name, `${name}.gz`]

/** The name that a file had before gzip. */
export const plainName = (file: string): string => basename(file).replace(/\.gz$/, "")

/** `file` or its gzipped form, whichever exists. */
export const stored = (file: string): string | undefined => plainOrGzipped(file).find((path) => existsSync(path))

/** A run leaves the same history in several files. The best comes first. */
export const historyNames: ReadonlyArray<string> = ["history.edn", "history.txt", "jepsen.log"].flatMap(plainOrGzipped)

/** The binary files in which Jepsen stores a test. */
export const testNames: ReadonlyArray<string> = ["test.jepsen", "test.fressian"].flatMap(plainOrGzipped)

/** Jepsen names a run's directory after the start time. */
export const isStartTime = (name: string): boolean => /^\d{8}T\d{6}\.\d{3}(?:Z|[+-]\d{4})$/.test(name)

const isLinkName = (name: string): boolean => name === "latest" || name === "current"

/** Whether `file` is the history that a run did not write. A broken link is bad input instead. */
export const isMissing = (file: string): boolean =>
  basename(file) === "history.edn" && attempt(() => lstatSync(file, { throwIfNoEntry: false }) === undefined) === true

export interface Run {
  readonly workload: string
  /** The values of `--consistency-models`, under Elle's names. */
  readonly consistencyModels: ReadonlyArray<string>
  readonly availability: string | undefined
  /** The run wrote no history, and its log stops before the end of the test. */
  readonly isAborted: boolean
}

/** The run whose history is in `file`, if any. Missing and unreadable files of the directory say nothing. */
export const runOf = (file: string): Run | undefined => {
  const name = plainName(file)
  if (!historyNames.includes(name)) return undefined
  const directory = realPath(dirname(file))
  const has = (other: string): boolean => stored(join(directory, other)) !== undefined
  const isStored = testNames.some(has) || isStartTime(basename(directory))
  if (!isStored && !isLinkName(basename(directory)) && !has("jepsen.log")) return undefined
  const log = beginningOf(join(directory, "jepsen.log"))
  const test = beginningOf(join(directory, "test.jepsen"))
  const option = (long: string, short?: string): string | undefined =>
    inSettings(log, long) ?? inCommandLine(log, long, short) ?? inStoredTest(test, long, short)
  return {
    workload: option("workload", "w") ?? basename(dirname(directory)),
    consistencyModels: option("consistency-models")?.match(/[\w-]+/g) ?? [],
    availability: option("availability")?.replace(/^nil$/, "") || undefined,
    isAborted: isStored && name === "jepsen.log" && !has("history.edn") && !has("history.txt")
      && !has("results.edn") && contentOf(file)?.includes("Run complete") !== true
  }
}

/** The log prints the settings of the test as a map, with one key on each line. The map includes the defaults. */
const inSettings = (log: string, name: string): string | undefined =>
  new RegExp(`^[ {]:${name}\\s+(?:(?:[[(]|#\\{)([^\\])}]*)|:?([\\w.-]+))`, "m").exec(log)?.slice(1).join("")

const inCommandLine = (log: string, long: string, short = `-${long}`): string | undefined => {
  const line = /Command line:\s*(.*)/.exec(log)?.[1] ?? ""
  const option = new RegExp(`(?:^|\\s)(?:--${long}[\\s=]|-${short}\\s)\\s*["']?([\\w.-]+(?:\\s*,\\s*[\\w-]+)*)`, "g")
  return [...line.matchAll(option)].at(-1)?.[1]
}

/**
 * A stored test has the arguments as Fressian strings. A string of n < 8 bytes follows the byte 0xda + n. A longer one
 * follows 0xe3 and n.
 */
const inStoredTest = (test: string, long: string, short = `-${long}`): string | undefined => {
  const found = new RegExp(`(?:--${long}|\\xdc-${short})(?:([\\xdb-\\xe1])|\\xe3([^]))`).exec(test)
  if (found === null) return undefined
  const length = found[2]?.charCodeAt(0) ?? found[1]!.charCodeAt(0) - 0xda
  return test.slice(found.index + found[0].length).slice(0, length)
}

/**
 * Drops the repetitions of runs. `latest` and `current` are links to a run, or copies of it where an archive has
 * resolved the links. The path with the run's own name stays.
 */
export const withoutRepeatedRuns = (files: ReadonlyArray<string>): ReadonlyArray<string> => {
  const isAlias = (file: string): boolean => isLinkName(basename(dirname(file)))
  const ofRuns = files.filter((file) => historyNames.includes(basename(file)))
  if (!ofRuns.some(isAlias)) return files
  const kept = ofRuns.filter((file) => !isAlias(file))
  const repeated = new Set<string>()
  for (const alias of new Set(ofRuns.filter(isAlias))) {
    if (kept.some((file) => isSameRun(alias, file))) repeated.add(alias)
    else kept.push(alias)
  }
  return files.filter((file) => !repeated.has(file))
}

/** Copies agree in the history and in the log, which has the settings and the start time. */
const isSameRun = (alias: string, file: string): boolean => {
  if (realPath(dirname(alias)) === realPath(dirname(file))) return true
  const [log, otherLog] = [alias, file].map((path) => beginningOf(join(dirname(path), "jepsen.log")))
  if (!isLinkName(basename(realPath(dirname(alias)))) || log !== otherLog) return false
  const [size, otherSize] = [alias, file].map((path) => statSync(path, { throwIfNoEntry: false })?.size)
  return size === otherSize && contentOf(alias)?.equals(contentOf(file) ?? Buffer.of()) === true
}

/** The settings are within so many bytes of the start of a file. */
const SETTINGS_BYTES = 1 << 16

const attempt = <A>(read: () => A): A | undefined => {
  try {
    return read()
  } catch {
    return undefined
  }
}

const realPath = (path: string): string => attempt(() => realpathSync(path)) ?? path

const contentOf = (file: string): Buffer | undefined => attempt(() => unpacked(file, readFileSync(file)))

/** `bytes` may be only the beginning of the file. */
const unpacked = (file: string, bytes: Buffer): Buffer => {
  if (!file.endsWith(".gz")) return bytes
  const { constants, gunzipSync } = process.getBuiltinModule("node:zlib")
  return gunzipSync(bytes, { finishFlush: constants.Z_SYNC_FLUSH })
}

/** One character for each byte. */
const beginningOf = (plain: string): string =>
  attempt(() => {
    const file = stored(plain) ?? plain
    const descriptor = openSync(file, "r")
    try {
      const bytes = Buffer.allocUnsafe(SETTINGS_BYTES)
      return unpacked(file, bytes.subarray(0, readSync(descriptor, bytes))).toString("latin1", 0, SETTINGS_BYTES)
    } finally {
      closeSync(descriptor)
    }
  }) ?? ""
