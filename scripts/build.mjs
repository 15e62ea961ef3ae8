/** Builds the package into dist/, without a shell. */
import { execFileSync } from "node:child_process"
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { fileURLToPath } from "node:url"

// npm also runs `prepare` after an install in a checkout, which needs no build. It sets this variable only when it packs.
if (process.argv.includes("--prepare") && !process.env.npm_package_resolved) process.exit(0)
// Other package managers do not set that variable, so they build in `prepack`.
if (process.argv.includes("--prepack") && process.env.npm_config_user_agent?.startsWith("npm/")) process.exit(0)

process.chdir(fileURLToPath(new URL("../", import.meta.url)))

const run = (program, ...args) =>
  execFileSync(program, args, { stdio: ["ignore", 2, 2], timeout: 1_800_000, killSignal: "SIGKILL" })
const copy = (path) => cpSync(path, `dist/${path}`, { recursive: true })

if (parseInt(process.versions.node) < 26) {
  console.error(`The build needs Node 26 or newer, and this is Node ${process.versions.node}`)
  process.exit(1)
}

// `npm pack` in a fresh clone installs nothing.
if (!existsSync("node_modules/.package-lock.json")) {
  if (!process.env.npm_config_user_agent?.startsWith("npm/")) {
    console.error("The build needs the dependencies of package-lock.json: run npm ci first")
    process.exit(1)
  }
  run(process.execPath, process.env.npm_execpath, "ci", "--ignore-scripts")
}

const node = process.execPath
const tsc = "node_modules/typescript/bin/tsc"
rmSync("dist", { recursive: true, force: true })
run(node, tsc, "-p", "tsconfig.build.json")
// The package lacks the sources from which a checkout computes its build id.
const buildModule = "`export const build = '${(await import('./src/wire/build.ts')).build}'`"
run(node, "--input-type=module", "-e", `fs.writeFileSync("dist/src/wire/build.js", ${buildModule})`)
run(node, tsc, "-p", "check/tools/pages/browser", "--noEmit", "false", "--outDir", "dist", "--rootDir", ".")
execFileSync(node, ["node_modules/rolldown/bin/cli.mjs", "-c"], {
  stdio: ["ignore", "ignore", 2],
  timeout: 1_800_000,
  killSignal: "SIGKILL"
})
run(node, "scripts/prune.mjs")
mkdirSync("dist/check/playground", { recursive: true })
run(node, "check/playground/build/main.ts", "dist/check/playground/playground.html")
run(node, "check/playground/build/manual/main.ts", "dist/check/playground/manual.json.br", "--package")

const scoped = readdirSync("node_modules/@effect").sort().map((name) => `@effect/${name}`)
const licenses = ["effect", ...scoped, "fast-check", "pure-rand", "ws", "acorn"]
  .map((name) => `node_modules/${name}/LICENSE`)
  .concat("node_modules/@sveltejs/acorn-typescript/LICENSE.md")
  .concat(["LICENSE", "THIRD_PARTY_NOTICES"].map((name) => `node_modules/@mermaid-js/tiny/${name}`))
writeFileSync("dist/LICENSES", Buffer.concat(licenses.map((path) => readFileSync(path))))

for (const path of ["spec", "check/playground/lessons", "examples/adapters/go"]) copy(path)
for (const name of readdirSync("check/models/scenarios"))
  if (name.endsWith(".txt")) copy(`check/models/scenarios/${name}`)
// The proof reads the rules as text, and its pin covers the translator (check/models/proof/projectSources.ts).
// It also reads which rules the rest of src imports.
for (const path of ["src", "check/models/proof", "check/models/raft/MessageFields.ts"]) {
  cpSync(path, `dist/sources/${path}`, { recursive: true })
}
// The pins of the models cover the code that compares state graphs.
const digest = "(await import('./check/models/table/checkerDigest.ts')).checkerDigest()"
run(node, "--input-type=module", "-e", `fs.writeFileSync("dist/sources/checker.sha256", ${digest})`)
for (const name of readdirSync("check/tools/pages/browser"))
  if (name.startsWith("page.")) copy(`check/tools/pages/browser/${name}`)
for (const name of ["README.md", "bundles", "etcd", "locks"]) copy(`check/runs/histories/${name}`)
