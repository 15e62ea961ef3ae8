// Goal: the package promises what the manual shows, and no more. Method: emit the declarations as the build does,
// compare each entry point's names with the manual, and compile users' programs against them.
import { cpSync, globSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { slug } from "github-slugger"
import { beforeAll, expect, test } from "vitest"
import packageJson from "../../package.json" with { type: "json" }
import { read, root } from "../correspondence/readImports.ts"
import { sources } from "../docs/Page.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { Declarations } from "./Declarations.ts"
import { output, run } from "./Project.ts"

const tsc = join(root, "node_modules/.bin/tsc")
let project = ""
let declarations: Declarations

beforeAll(() => {
  const directory = temporaryDirectory()
  symlinkSync(join(root, "node_modules"), join(directory, "node_modules"))
  project = join(directory, "project")
  const installed = join(project, "node_modules/lockstep")
  mkdirSync(installed, { recursive: true })
  cpSync(join(root, "package.json"), join(installed, "package.json"))
  // The static checks have checked the sources.
  const compilerOptions = { emitDeclarationOnly: true, noCheck: true, outDir: "dist" }
  const config = { extends: join(root, "tsconfig.build.json"), include: [join(root, "entries")], compilerOptions }
  writeFileSync(join(installed, "tsconfig.json"), JSON.stringify(config))
  output(installed, tsc, "-p", ".")
  declarations = new Declarations(globSync("dist/**/*.d.ts", { cwd: installed }).map((file) => join(installed, file)))
})

const declarationFileOf = (path) => join(project, "node_modules/lockstep", `dist/entries/${path.slice(9)}.d.ts`)

const reference = "docs/reference/commands.md"
const manual = globSync(["README.md", "docs/**/*.md", "examples/**/*.{md,ts,mjs}"], {
  cwd: root,
  exclude: ["docs/internals", "examples/demos", "**/node_modules"]
}).map(read).join("\n")

/** The page behind a link of the reference. With an anchor, only that section and its subsections. */
const textAt = (link) => {
  const [page, anchor] = link.split("#")
  const text = read(page === "" ? reference : join(reference, "..", page))
  if (anchor === undefined) return text
  const heading = [...text.matchAll(/^(#+) (.*)/gm)].find(([, , title]) => slug(title) === anchor)!
  return text.slice(heading.index + heading[0].length).split(new RegExp(`^#{1,${heading[1].length}} `, "m"))[0]
}

/** The names that a page or an example imports, and those in the path's row of the reference or behind its links. */
const shownFor = (path) => {
  const imports = manual.matchAll(new RegExp(`import (?:type )?\\{([^}]*)\\} from "${path}"`, "g"))
  const row = read(reference).match(new RegExp(`^\\| \\[?\`${path}\`.*`, "m"))![0]
  const text = [row, ...Array.from(row.matchAll(/\]\((.*?)\)/g), ([, link]) => textAt(link))].join("\n")
  const spans = text.replace(/^```[^]*?^```/gm, "").matchAll(/`([^`]+)`/g)
  return [
    ...[...imports].flatMap(([, list]) => list.match(/\w+/g)!),
    ...[...spans].flatMap(([, span]) => /^(?:new )?(\w+)(?:$|[.(<])/.exec(span)?.[1] ?? [])
  ]
}

/** These paths export every name of their rules, whether or not the manual shows it. */
const rules = {
  "lockstep/raft": Array.from(read("src/raft/index.ts").matchAll(/"\.\/(\w+)\.ts"/g), ([, name]) => `raft/${name}`),
  "lockstep/kv": ["kv/Client", "kv/Map", "kv/Sessions"]
}

test("each import path has the file of its name in entries, which has no other file", () => {
  const names = globSync("**/*.ts", { cwd: join(root, "entries") }).map((file) => file.slice(0, -".ts".length))
  expect(packageJson.exports).toEqual(Object.fromEntries(
    names.map((name) => [`./${name}`, { types: `./dist/entries/${name}.d.ts`, default: `./dist/entries/${name}.js` }])
  ))
})

test.for(Object.entries(rules))("%s exports all of its rules", ([path, modules]) => {
  const names = modules.flatMap((name) =>
    declarations.exportsOf(join(project, `node_modules/lockstep/dist/src/${name}.d.ts`))
  )
  expect(names.length).toBeGreaterThan(40)
  // The store's state is made of tables.
  const others = path === "lockstep/kv" ? ["Table"] : []
  expect(new Set(declarations.exportsOf(declarationFileOf(path)))).toEqual(new Set([...names, ...others]))
})

test.for([...sources.keys()].filter((path) => !(path in rules)))(
  "each export of %s is shown in the manual, or needed by the declaration of one that is",
  (path) => {
    const unneeded = declarations.unneededBy(declarationFileOf(path), shownFor(path))
    expect(unneeded, "show these names in the manual, or do not export them").toEqual([])
  }
)

test("the declarations compile without their internal fields, and without Node's types", () => {
  const options = ["--ignoreConfig", "--noEmit", "--strict", "--module", "nodenext", "--target", "es2023"]
  const files = [...sources.keys()].map(declarationFileOf)
  expect(run(project, tsc, ...options, ...files)).toEqual({ status: 0, stdout: "", stderr: "" })
})

test("correct upgrades of a machine compile against the declarations, and wrong ones do not", () => {
  cpSync(join(import.meta.dirname, "application/upgrades"), project, { recursive: true })
  cpSync(join(import.meta.dirname, "application/upgrades.ts"), join(project, "upgrades.ts"))
  writeFileSync(join(project, "package.json"), JSON.stringify({ type: "module" }))
  expect(run(project, tsc, "-p", ".")).toEqual({ status: 0, stdout: "", stderr: "" })
})
