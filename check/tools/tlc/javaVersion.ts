/** Whether Java can run TLC. Lockstep asks only after a failed start, because the question starts another JVM. */
import type { Environment } from "../support/userCache.ts"
import { execute } from "./execute.ts"
import { versionCommand } from "./javaOptions.ts"
import { withoutPickedUp } from "./messages.ts"
import { ToolMissing } from "./ToolMissing.ts"

const oldestJava = 25

export const noJava = `no Java found: TLC needs Java ${oldestJava} or newer on the PATH`

const doesNotStart = (output: string): ToolMissing => {
  const lines = withoutPickedUp(output).split("\n").map((line) => line.trim()).filter((line) => line !== "")
  return new ToolMissing(`Java could not start TLC: ${lines.slice(0, 2).join(" ") || "no message"}`)
}

/** The major version of the Java on the PATH. Rejects with ToolMissing if there is none, or it is too old. */
export const javaVersion = async (env: Environment = process.env): Promise<number> => {
  const { output, status } = await execute(versionCommand, { env })
  if (status === "ENOENT") throw new ToolMissing(noJava)
  const major = Number(/version "(?:1\.)?(\d+)/.exec(output)?.[1])
  if (major >= oldestJava) return major
  if (Number.isNaN(major)) throw doesNotStart(output)
  throw new ToolMissing(`Java ${major} is too old: TLC needs Java ${oldestJava} or newer`)
}

/** Rejects with the reason why a JVM ended before TLC began. `output` is what that JVM wrote. */
export const failedStart = async (output: string): Promise<never> => {
  await javaVersion()
  throw doesNotStart(output)
}
