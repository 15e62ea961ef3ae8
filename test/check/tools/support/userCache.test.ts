import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { cacheDirectories, userCache, writableCache } from "../../../../check/tools/support/userCache.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const folder = temporaryDirectory()
const fresh = (): string => mkdtempSync(join(folder, "d"))
/** Not even root can create a directory under a file. */
const unwritable = join(folder, "file")
writeFileSync(unwritable, "")

test.each([
  ["linux", {}, join(folder, ".cache")],
  ["darwin", {}, join(folder, "Library/Caches")],
  ["win32", {}, join(folder, "AppData/Local")],
  ["win32", { LOCALAPPDATA: "/local" }, "/local"],
  ["darwin", { XDG_CACHE_HOME: "/xdg" }, "/xdg"],
  ["linux", { XDG_CACHE_HOME: "relative", LOCALAPPDATA: "/local" }, join(folder, ".cache")]
])("the cache on %s with %j follows the convention", (platform, env, base) => {
  expect(userCache({ HOME: folder, ...env }, platform)).toBe(join(base, "lockstep"))
})

test.each([
  ["an empty home", { HOME: "" }],
  ["a relative home", { HOME: "." }],
  ["a missing home", { HOME: join(folder, "absent") }],
  ["an unwritable home", { HOME: unwritable }],
  ["an unwritable XDG_CACHE_HOME", { XDG_CACHE_HOME: join(unwritable, "cache") }]
])("with %s, the cache is in the temporary directory, and is found again", (_, given) => {
  const env = { ...given, TMPDIR: fresh() }
  const cache = writableCache(env)
  expect(cache).toContain(env.TMPDIR)
  expect(cacheDirectories(env)).toContain(cache)
})

test("a temporary cache that another user could have written is not used", () => {
  const env = { HOME: "", TMPDIR: fresh() }
  const cache = writableCache(env)!
  chmodSync(cache, 0o777)
  expect([writableCache(env), cacheDirectories(env)]).toEqual([undefined, []])
  rmSync(cache, { recursive: true })
  mkdirSync(join(folder, "elsewhere"), 0o700)
  symlinkSync(join(folder, "elsewhere"), cache)
  expect([writableCache(env), cacheDirectories(env)]).toEqual([undefined, []])
})
