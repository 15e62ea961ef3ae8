// Goal: programs that compiled with a release still compile. Method: build the declarations as the package does, and
// compile the programs in `released` against them. released/README.md explains the exceptions.
import { cpSync, globSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { beforeAll, expect, test } from "vitest"
import packageJson from "../../package.json" with { type: "json" }
import { temporaryDirectory } from "../support/temporary.ts"
import { output, run } from "./Project.ts"

const root = join(import.meta.dirname, "../..")
const tsc = join(root, "node_modules/.bin/tsc")

/** The programs that contradict a later release, each with its error and the edit that the changelog advises. */
const exceptions = [
  { file: "0.3.0/copied.ts", code: "TS2769", from: "...total,", to: "$& migrate: total.migrate!," },
  { file: "0.3.0/narrowed.ts", code: "TS2769", from: "previous: first,", to: "$& migrate: (old) => old as string," },
  { file: "0.3.0/ownClient.ts", code: "TS2739", from: ": Client =", to: `: Omit<Client, "list" | "watch"> =` },
  { file: "0.3.0/ownNode.ts", code: "TS2741", from: "close:", to: "replaceMember: async () => {}, $&" }
]

/** Emits the declarations of the import paths that the project uses. The static checks have checked their sources. */
const installDeclarations = (project: string): void => {
  const programs = globSync("**/*.ts", { cwd: project }).map((file) => readFileSync(join(project, file), "utf8"))
  const files = Object.entries(packageJson.exports)
    .filter(([path]) => programs.some((text) => text.includes(`"${path.replace(".", "lockstep")}"`)))
    .map(([, { types }]) => join(root, types.replace("dist/", "").replace(".d.ts", ".ts")))
  const installed = join(project, "node_modules/lockstep")
  mkdirSync(installed, { recursive: true })
  cpSync(join(root, "package.json"), join(installed, "package.json"))
  const compilerOptions = { emitDeclarationOnly: true, noCheck: true, outDir: "dist" }
  const config = { extends: join(root, "tsconfig.build.json"), include: [], files, compilerOptions }
  writeFileSync(join(installed, "tsconfig.json"), JSON.stringify(config))
  output(installed, tsc, "-p", ".")
}

let project = ""

beforeAll(() => {
  const directory = temporaryDirectory()
  symlinkSync(join(root, "node_modules"), join(directory, "node_modules"))
  project = join(directory, "project")
  cpSync(join(import.meta.dirname, "released"), project, { recursive: true })
  cpSync(join(import.meta.dirname, "application/upgrades.ts"), join(project, "upgrades.ts"))
  writeFileSync(join(project, "package.json"), JSON.stringify({ type: "module" }))
  for (const { file, from, to } of exceptions) {
    const text = readFileSync(join(project, file), "utf8")
    writeFileSync(join(project, file.replace(".ts", "Remedied.ts")), text.replace(from, to))
  }
  installDeclarations(project)
})

test("the programs of each release compile, the exceptions after their remedy, and wrong upgrades do not", () => {
  const { stdout } = run(project, tsc, "-p", ".", "--pretty", "false")
  const errors = stdout.match(/^\S.*/gm)?.map((line) => line.replace(/\(\d+,\d+\): error (TS\d+):.*/, " $1"))
  expect(errors, stdout).toEqual(exceptions.map(({ code, file }) => `${file} ${code}`))
})

test("the current release has programs", () => {
  expect(globSync(`${packageJson.version}/*.ts`, { cwd: project })).not.toEqual([])
})

test("the tests of each release keep their verdicts", () => {
  const sourceOf = (name: string) => pathToFileURL(join(root, "check/tools", name, "index.ts")).href
  const programs = globSync("*/verdicts.ts", { cwd: project })
  expect(programs).not.toEqual([])
  for (const program of programs) {
    const file = join(temporaryDirectory(), "verdicts.mts")
    writeFileSync(
      file,
      readFileSync(join(project, program), "utf8").replaceAll(/"lockstep\/(\w+)"/g, (_, name) => `"${sourceOf(name)}"`)
    )
    const tests = readFileSync(file, "utf8").match(/^await test\(/gm)!
    expect(output(project, process.execPath, file).match(/^ok: /gm), program).toHaveLength(tests.length)
  }
})
