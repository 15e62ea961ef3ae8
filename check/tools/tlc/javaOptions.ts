/** How Java runs TLC. The jar unpacks its standard modules into `folder`: two runs at once in the same would trip over each other. */
export const javaOptions = (folder: string, heapMb?: number): ReadonlyArray<string> => [
  "-XX:+UseParallelGC",
  "-Dfile.encoding=UTF-8",
  "-Dstdout.encoding=UTF-8",
  `-Djava.io.tmpdir=${folder}`,
  // TLC recurses where the specification does, as `sizeOf` for each entry of a log: Java's usual stack ends after some hundred of them.
  "-Xss256m",
  ...(heapMb === undefined ? [] : [`-Xmx${heapMb}m`])
]

/** Java compiles so, rather than well. */
export const quickly = ["-XX:TieredStopAtLevel=1"]

/** A run that is stopped has the counts of its last progress report. */
export const frequentProgress = ["-Dtlc2.TLC.progressInterval=2"]

/** Resident.java restores fields of Java's collections, and Java's own threads would outlive a run. */
export const residentOptions = [
  ...["", ".concurrent", ".concurrent.atomic"].map((name) => `--add-opens=java.base/java.util${name}=ALL-UNNAMED`),
  "-Djava.util.concurrent.ForkJoinPool.common.parallelism=0"
]
