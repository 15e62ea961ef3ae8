/** Finds Java and TLC's jar for callers without Effect. Once the cache is filled, Effect is not even loaded. */
import { createHash } from "node:crypto"
import { readFileSync } from "node:fs"
import { findProgram } from "../../support/findProgram.ts"
import { cachedJar, sharing, usualJar } from "../../tlc/cache.ts"
import { ToolMissing } from "./errors.ts"
import { isFile } from "./readable.ts"

export const isPinnedJar = (jar: string): boolean =>
  isFile(jar) && createHash("sha256").update(readFileSync(jar)).digest("hex") === usualJar

/** The path of TLC's jar, which is downloaded on first use. Throws ToolMissing without Java or the jar. */
export const findTlc = async (signal?: AbortSignal): Promise<string> => {
  const cached = process.env["TLA2TOOLS_JAR"] ? undefined : cachedJar()
  if (cached !== undefined && findProgram(["java"]) !== undefined && isPinnedJar(cached)) return cached
  return (await import("./setUpTlc.ts")).obtainJar(signal)
}

/** Java's arguments for class data sharing. The archive is made on first use. */
export const sharingFor = async (jar: string, signal?: AbortSignal): Promise<ReadonlyArray<string>> => {
  if (!isFile(jar)) throw new ToolMissing(`${jar}: no such file`)
  return sharing(jar) ?? (await import("./setUpTlc.ts")).makeArchive(jar, signal)
}
