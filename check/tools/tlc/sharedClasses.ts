/**
 * Class data sharing for TLC. Loading TLC's classes takes a third of a small model's run time, so a tiny run stores the
 * loaded classes in an archive, which is valid for one JVM and its jars. Without the archive, TLC is only slower.
 */
import { realpathSync, statSync, writeFileSync } from "node:fs"
import { delimiter, dirname, join } from "node:path"
import { findProgram } from "../support/findProgram.ts"
import { addToCache, cachedFile, sha256 } from "./cache.ts"
import { execute } from "./execute.ts"
import { javaCommand, quickly } from "./javaOptions.ts"
import { withoutStatistics } from "./withoutStatistics.ts"

/** What every model uses of TLC. */
const tiny = {
  "Tiny.tla": `---- MODULE Tiny ----
EXTENDS Naturals, Sequences, FiniteSets, TLC
VARIABLE x
Init == x = [list |-> <<>>, set |-> {}]
Next == \\E i \\in 1 .. 2 : Len(x.list) < 2 /\\ x' = [x EXCEPT !.list = Append(@, i), !.set = @ \\union {i}]
Spec == Init /\\ [][Next]_x
Small == Cardinality(x.set) <= 2
Grows == [][Len(x'.list) > Len(x.list)]_x
====
`,
  "Tiny.cfg": "SPECIFICATION Spec\nINVARIANT Small\nPROPERTY Grows\nCHECK_DEADLOCK FALSE\n"
}

const make = async (jars: ReadonlyArray<string>, archive: string, cwd: string, signal?: AbortSignal): Promise<void> => {
  for (const [name, text] of Object.entries(tiny)) writeFileSync(join(cwd, name), text)
  const java = [`-XX:ArchiveClassesAtExit=${archive}`, ...quickly, withoutStatistics(cwd), "-cp", jars.join(delimiter)]
  const tlc = ["lockstep.Main", "tlc2.TLC", "-workers", "1", "-tool", "-metadir", cwd, "-config", "Tiny.cfg", "Tiny"]
  const { output, status } = await execute(javaCommand(cwd, [...java, ...tlc]), { cwd, signal })
  if (status !== 0) throw new Error(output)
}

/** The archives that this process has tried to make. */
const tried = new Set<string>()

/**
 * Java's arguments for the archive, which is made on first use. The class path must begin with `jars`.
 * Java's reports on the archive are turned off, because they concern only the speed. It reports an error for each JVM
 * with `--add-opens`, and still uses the archived classes.
 */
export const sharedClasses = async (
  jars: ReadonlyArray<string>,
  directory: string,
  signal?: AbortSignal
): Promise<ReadonlyArray<string>> => {
  const java = findProgram(["java"])
  // An archive for a jar in the run's directory would serve only this run.
  if (java === undefined || jars.some((jar) => dirname(jar) === directory)) return []
  const files = [java, ...jars].map((file) => [realpathSync(file), statSync(file).size, statSync(file).mtimeMs])
  const name = `classes-${sha256(JSON.stringify(files)).slice(0, 16)}.jsa`
  let archive = cachedFile(name)
  if (archive === undefined && !tried.has(name)) {
    tried.add(name)
    archive = await addToCache(name, directory, (file, cwd) => make(jars, file, cwd, signal)).catch(() => undefined)
    signal?.throwIfAborted()
  }
  const logging = ["-Xlog:disable", "-Xlog:all=error,cds*=off,aot*=off:stderr"]
  return archive === undefined ? [] : [`-XX:SharedArchiveFile=${archive}`, ...logging]
}
