// Compiles the oracle's Java sources. Run as a program, it rewrites oracleClasses.ts.
import { globSync, readFileSync, writeFileSync } from "node:fs"
import { basename, join } from "node:path"
import { execFileSync } from "../../../../../check/tools/support/childProcess.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"
import { pinnedJar } from "./jars.ts"

const spec = join(import.meta.dirname, "../../../../../check/tools/protocol/spec")

/** The bytes of each class in base64, by the class's name. */
export const compileOracle = async () => {
  const out = temporaryDirectory()
  // String concatenation by invokedynamic would add to the JVM's start-up time.
  const options = ["-J-XX:TieredStopAtLevel=1", "--release", "25", "-g:none", "-XDstringConcat=inline"]
  const sources = globSync(join(spec, "java/*.java")).sort()
  execFileSync("javac", [...options, "-cp", await pinnedJar(), "-d", out, ...sources], { stdio: "inherit" })
  const classes = globSync(join(out, "**/*.class")).sort()
  return Object.fromEntries(classes.map((file) => [basename(file, ".class"), readFileSync(file, "base64")]))
}

if (process.argv[1] === import.meta.filename) {
  const entries = Object.entries(await compileOracle()).map(([name, bytes]) => `  "${name}": "${bytes}"`)
  writeFileSync(
    join(spec, "oracleClasses.ts"),
    `/**
 * The classes of the sources in java/, in base64, so that users need no Java compiler.
 * \`node test/check/tools/protocol/spec/compileOracle.ts\` writes this file.
 */
export const oracleClasses: Readonly<Record<string, string>> = {
${entries.join(",\n")}
}
`
  )
}
