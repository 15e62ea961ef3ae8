/** The command line of every JVM that Lockstep starts. */

/** A program and its arguments, as `spawn`, `execFile` and `ChildProcess.make` take them. */
export type Command = readonly [program: string, args: Array<string>]

/**
 * Java with the options that every JVM needs, followed by `args`, which can override them. The jar unpacks its standard
 * modules into `folder`, so no two JVMs may share it.
 */
export const javaCommand = (folder: string, args: ReadonlyArray<string>): Command => ["java", [
  "-XX:+UseParallelGC",
  "-Dstdout.encoding=UTF-8",
  `-Djava.io.tmpdir=${folder}`,
  // TLC recurses where the specification does. Java's default stack ends after a few hundred levels.
  "-Xss256m",
  ...args
]]

/** Prints Java's version. This command runs no class, and has no option that an old Java could refuse. */
export const versionCommand: Command = ["java", ["-version"]]

/** The garbage collector for a program with one thread. */
export const serialCollector = ["-XX:-UseParallelGC", "-XX:+UseSerialGC"]

/** Java compiles so, rather than well. */
export const quickly = ["-XX:TieredStopAtLevel=1"]

/** A run that is stopped has the counts of its last progress report. */
export const frequentProgress = ["-Dtlc2.TLC.progressInterval=2"]

/** Resident.java restores fields of Java's collections, and Java's own threads would outlive a run. */
export const residentOptions = [
  ...["", ".concurrent", ".concurrent.atomic"].map((name) => `--add-opens=java.base/java.util${name}=ALL-UNNAMED`),
  "-Djava.util.concurrent.ForkJoinPool.common.parallelism=0"
]
