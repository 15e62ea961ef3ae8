/** Lockstep's directory in the user's cache, and its substitute where the home is missing or read-only. */
import { accessSync, constants, existsSync, lstatSync, mkdirSync, statSync } from "node:fs"
import { homedir, tmpdir } from "node:os"
import { dirname, isAbsolute, join } from "node:path"

export type Environment = { readonly [name: string]: string | undefined }

const attempt = <T>(action: () => T): T | undefined => {
  try {
    return action()
  } catch {
    return undefined
  }
}

/** By the platform's convention. Undefined if that needs a home, and there is none. */
export const userCache = (env: Environment, platform: string = process.platform): string | undefined => {
  const home = env["HOME"] ?? attempt(homedir)
  const inHome = { darwin: "Library/Caches", win32: "AppData/Local" }[platform] ?? ".cache"
  const base = [
    env["XDG_CACHE_HOME"],
    platform === "win32" ? env["LOCALAPPDATA"] : undefined,
    home && existsSync(home) ? join(home, inHome) : undefined
  ].find((path) => path !== undefined && isAbsolute(path))
  return base && join(base, "lockstep")
}

const substitute = (env: Environment): string =>
  join(env["TMPDIR"] || tmpdir(), `lockstep-cache-${process.getuid?.() ?? "user"}`)

/** The cache holds code, so a directory in a shared place counts only if no other user can have written to it. */
const isPrivate = (directory: string): boolean => {
  const stats = attempt(() => lstatSync(directory))
  if (stats?.isDirectory() !== true) return false
  return process.getuid === undefined || (stats.uid === process.getuid() && (stats.mode & 0o022) === 0)
}

/** The directories in which a cached file may be. Nothing is created. */
export const cacheDirectories = (env: Environment = process.env): ReadonlyArray<string> =>
  [userCache(env), isPrivate(substitute(env)) ? substitute(env) : undefined].filter((path) => path !== undefined)

/** Node's recursive `mkdir` never returns under /proc. Another process may be creating the same directories. */
const make = (directory: string): void => {
  if (existsSync(directory) || dirname(directory) === directory) return
  make(dirname(directory))
  attempt(() => mkdirSync(directory, 0o700))
}

const makeWritable = (directory: string): boolean => {
  make(directory)
  return attempt(() => {
    accessSync(directory, constants.W_OK)
    return statSync(directory).isDirectory()
  }) ?? false
}

/** The directory for new files, which is created if necessary. Undefined if none can be written. */
export const writableCache = (env: Environment = process.env): string | undefined => {
  const [own, other] = [userCache(env), substitute(env)]
  if (own !== undefined && makeWritable(own)) return own
  return makeWritable(other) && isPrivate(other) ? other : undefined
}
