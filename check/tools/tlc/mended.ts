/**
 * Starts a main class on TLC with the patches of the directory `patches`, and without TLC's execution statistics.
 * The patched classes are made on first use, and kept in the cache as a jar. This file loads without Effect.
 */
import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs"
import { delimiter, dirname, join, resolve } from "node:path"
import { addToCache, cachedFile, sha256, usualJar } from "./cache.ts"
import { classes } from "./classes.ts"
import { execute } from "./execute.ts"
import { javaCommand, quickly, serialCollector } from "./javaOptions.ts"
import { failedStart } from "./javaVersion.ts"
import { sharedClasses } from "./sharedClasses.ts"
import { ToolMissing } from "./ToolMissing.ts"
import { withoutStatistics } from "./withoutStatistics.ts"

const checker = [
  "tlc2/value/impl/ValuePatches",
  "tlc2/tool/impl/EvaluatorPatches",
  "tlc2/tool/impl/ConfigPatches",
  "tlc2/tool/liveness/LivenessPatches",
  "tlc2/tool/RunPatches"
]

/** A jar is refused only for a program whose patches do not fit it. */
const patchesOf = {
  checker,
  distributed: [...checker, "tlc2/tool/distributed/DistributedPatches"],
  translator: ["pcal/PlusCalPatches"]
}

/** Patcher.java's exit code for a patch that finds no place. */
const unfitStatus = 4

export interface Start {
  readonly jar: string
  readonly program: keyof typeof patchesOf
  /** A temporary directory for the class path, which lasts as long as the JVM. */
  readonly directory: string
  /** TLC would take either class for the operators of a module of its name, so a JVM gets them only on request. */
  readonly classes?: ReadonlyArray<"Memo" | "Resident">
  readonly main: string
  readonly signal?: AbortSignal | undefined
}

const writeClasses = (directory: string, names: ReadonlyArray<string>): void => {
  for (const name of names) {
    const file = join(directory, `${name}.class`)
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, classes[name]!, "base64")
  }
}

const checksumLength = 64

/** Puts the jar's checksum into its zip comment, whose length is in the last two bytes. Java checks no checksum. */
const addChecksum = (jar: string): void => {
  const bytes = readFileSync(jar)
  bytes.writeUInt16LE(checksumLength, bytes.length - 2)
  writeFileSync(jar, Buffer.concat([bytes, Buffer.from(sha256(bytes))]))
}

const isIntact = (jar: string): boolean => {
  const bytes = readFileSync(jar)
  return sha256(bytes.subarray(0, -checksumLength)) === bytes.subarray(-checksumLength).toString()
}

const patch = async ({ jar, program, signal }: Start, isPinned: boolean, file: string, cwd: string): Promise<void> => {
  writeClasses(cwd, Object.keys(classes).filter((name) => name.includes("/")))
  const patcher = ["lockstep.Patcher", resolve(jar), String(isPinned), cwd, file, ...patchesOf[program]]
  const command = javaCommand(cwd, [...quickly, ...serialCollector, "-cp", cwd, ...patcher])
  const { output, status } = await execute(command, { cwd, signal })
  if (status === unfitStatus) {
    throw new ToolMissing(
      `${jar} does not fit: Lockstep cannot patch the known faults of TLC in ${output.split(/[,\n]/)[0]}. `
        + "Use another build, or unset $TLA2TOOLS_JAR and the option jar to use the pinned one"
    )
  }
  if (status !== 0) await failedStart(output)
  addChecksum(file)
}

let digest: string | undefined

/** Java's arguments up to `main`. Rejects with ToolMissing if Java or the jar does not fit. */
export const mended = async (start: Start): Promise<ReadonlyArray<string>> => {
  const { directory, jar, main, program, signal } = start
  if (statSync(jar, { throwIfNoEntry: false })?.isFile() !== true) throw new ToolMissing(`${jar}: no such file`)
  const checksum = sha256(readFileSync(jar))
  const isPinned = checksum === usualJar
  const home = withoutStatistics(directory)
  digest ??= sha256(Object.values(classes).join())
  const name = `patches-${sha256([checksum, digest, ...patchesOf[program]].join()).slice(0, 16)}.jar`
  const patches = cachedFile(name)
    ?? await addToCache(name, directory, (file, cwd) => patch(start, isPinned, file, cwd))
  if (!isIntact(patches)) throw new ToolMissing(`${patches} is corrupt: delete it to have it made again`)
  const jars = [patches, resolve(jar)]
  const sharing = program === "checker" ? await sharedClasses(jars, directory, signal) : []
  writeClasses(directory, start.classes ?? [])
  const classPath = [...jars, directory].join(delimiter)
  return [...sharing, home, "-cp", classPath, `-Dmend.pinned=${isPinned}`, "lockstep.Main", main]
}
