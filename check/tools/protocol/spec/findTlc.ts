/** Finds Java and TLC's jar for callers without Effect. Once the cache is filled, Effect is not even loaded. */
import { findProgram } from "../../support/findProgram.ts"
import { cachedJar, isPinnedJar } from "../../tlc/cache.ts"

/** The path of TLC's jar, which is downloaded on first use. Throws ToolMissing without Java or the jar. */
export const findTlc = async (signal?: AbortSignal): Promise<string> => {
  const cached = process.env["TLA2TOOLS_JAR"] ? undefined : cachedJar()
  if (cached !== undefined && findProgram(["java"]) !== undefined && isPinnedJar(cached)) return cached
  return (await import("./setUpTlc.ts")).obtainJar(signal)
}
