// Compiles the Java sources that run inside TLC's JVM. Run as a program (`just java`), it rewrites classes.ts.
import { globSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { execFileSync } from "../../../../check/tools/support/childProcess.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { pinnedJar } from "../protocol/spec/jars.ts"

const tools = join(import.meta.dirname, "../../../../check/tools")

/** The bytes of each class in base64, by a name such as "lockstep/Main". */
export const compileJava = async () => {
  const out = temporaryDirectory()
  // String concatenation by invokedynamic would add to the JVM's start-up time.
  const options = ["-J-XX:TieredStopAtLevel=1", "--release", "25", "-g:none", "-XDstringConcat=inline"]
  const sources = globSync(["tlc/**/*.java", "protocol/spec/java/*.java"], { cwd: tools }).sort()
  execFileSync("javac", [...options, "-cp", await pinnedJar(), "-d", out, ...sources], { cwd: tools, stdio: "inherit" })
  const files = globSync("**/*.class", { cwd: out }).sort()
  return Object.fromEntries(
    files.map((file) => [file.replace(/\.class$/, ""), readFileSync(join(out, file), "base64")])
  )
}

if (import.meta.main) {
  const entries = Object.entries(await compileJava()).map(([name, bytes]) => `  "${name}": "${bytes}"`)
  writeFileSync(
    join(tools, "tlc/classes.ts"),
    `/** The compiled Java classes in base64, so that users need no Java compiler. \`just java\` writes this file. */
export const classes: Readonly<Record<string, string>> = {
${entries.join(",\n")}
}
`
  )
}
