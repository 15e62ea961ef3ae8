/**
 * Class data sharing for TLC. Loading TLC's classes takes a third of a small model's run time, so a tiny run stores the
 * loaded classes in an archive, which is valid for one JVM and one jar. Without the archive, TLC is only slower.
 */
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as ChildProcess from "effect/process/ChildProcess"
import { existsSync, readdirSync, rmSync, statSync } from "node:fs"
import { join } from "node:path"
import { writableCache } from "../support/userCache.ts"
import { archiveName, sharing } from "./cache.ts"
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

/** Each update of Java and each jar adds an archive of some megabytes. One that is still needed is made again. */
const keptMs = 30 * 24 * 3_600_000

const removeOldArchives = (cache: string): void => {
  for (const name of readdirSync(cache).filter((name) => name.endsWith(".jsa"))) {
    if (statSync(join(cache, name)).mtimeMs < Date.now() - keptMs) rmSync(join(cache, name), { force: true })
  }
}

const make = Effect.fnUntraced(function*(jar: string) {
  const files = yield* FileSystem.FileSystem
  const name = archiveName(jar)
  const cache = name && writableCache()
  if (!name || !cache) return
  const dir = yield* files.makeTempDirectoryScoped({ directory: cache, prefix: "classes-" })
  for (const [name, text] of Object.entries(tiny)) yield* files.writeFileString(join(dir, name), text)
  const made = join(dir, "classes.jsa")
  const options = [`-XX:ArchiveClassesAtExit=${made}`, ...quickly, yield* Effect.try(() => withoutStatistics(dir))]
  const tlc = ["-cp", jar, "tlc2.TLC", "-workers", "1", "-tool", "-metadir", dir, "-config", "Tiny.cfg", "Tiny"]
  const java = yield* ChildProcess.make(...javaCommand(dir, [...options, ...tlc]), {
    cwd: dir,
    stdin: "ignore",
    stdout: "ignore",
    stderr: "ignore"
  })
  if ((yield* java.exitCode) === 0 && existsSync(made)) yield* files.rename(made, join(cache, name))
  yield* Effect.try(() => removeOldArchives(cache))
}, Effect.scoped)

/** Jars for which this process has looked already: a Java before 13 can't make one. */
const tried = new Set<string>()

/** Java's arguments with which it reads TLC's classes from the archive; the class path must begin with the jar. */
export const sharedClasses = Effect.fnUntraced(function*(jar: string) {
  if (sharing(jar) === undefined && !tried.has(jar)) {
    tried.add(jar)
    yield* Effect.ignore(make(jar))
  }
  return sharing(jar) ?? []
})
