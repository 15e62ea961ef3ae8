// Goal: imports point one way, so that a reader of one directory need not know those above it. Method: read every import.
import { dirname, posix } from "node:path"
import { expect, it } from "vitest"
import { crossesParts, guideOf, importedFrom, partOf, parts, publicFilesIn, publicFilesOf, shared } from "./parts.ts"
import { allImports as all, files, importsOf, isIn, read, tops } from "./readImports.ts"
import type { Import } from "./readImports.ts"

const pure = ["src/raft", "src/kv", "src/shards"]
const tools = ["check/tools"]
const checks = ["src", "check"]
const libraries = [...checks, "entries"]

/** What each directory may import besides itself: other directories, and whether packages and `node:`. The first match counts. */
const rooms: Readonly<Record<string, { readonly rooms: ReadonlyArray<string>; readonly packages: boolean }>> = {
  "src/raft": { rooms: [], packages: false },
  "src/kv": { rooms: ["src/raft"], packages: false },
  "src/shards": { rooms: ["src/raft", "src/kv"], packages: false },
  "src/wire": { rooms: [], packages: true },
  "src/client": { rooms: [...pure, "src/wire"], packages: true },
  "src/shell": { rooms: [...pure, "src/wire", "src/client"], packages: true },
  "src/replica": { rooms: [...pure, "src/wire", "src/client", "src/shell"], packages: true },
  "src/node.ts": { rooms: [], packages: true },
  "check/tools/pages": { rooms: [], packages: true },
  // The rule for output files has no imports of its own.
  "check/tools/linearizability": { rooms: ["check/tools/pages", "src/shell/storage/whyNotReplaceable.ts"], packages: true },
  "check/tools/transactions": { rooms: ["check/tools/linearizability", "check/tools/pages"], packages: false },
  "check/tools": { rooms: ["src", ...tools], packages: true },
  "check/models": { rooms: ["src", ...tools], packages: true },
  "check/runs": { rooms: ["src", ...tools, "check/models"], packages: true },
  "check/zoo": { rooms: ["src", ...tools, "check/models", "check/runs"], packages: true },
  "check/playground": { rooms: ["src", ...tools, "check/models", "check/runs", "check/zoo"], packages: true },
  "check/suite": { rooms: checks, packages: true },
  "entries": { rooms: checks, packages: false },
  "cli": { rooms: libraries, packages: true },
  "examples/demos": { rooms: libraries, packages: true },
  "examples": { rooms: [], packages: true },
  "bench": { rooms: [...libraries, "cli", "test/support"], packages: true },
  "test": { rooms: [...libraries, "cli", "examples", "bench"], packages: true }
}

const isOurs = (target: string): boolean => tops.some((top) => isIn(target, top))

const isWrong = ({ file, target }: Import): boolean => {
  const from = Object.keys(rooms).find((room) => isIn(file, room))
  if (from === undefined) return true
  if (target.endsWith(".json")) return from.startsWith("src/") && isOurs(target) && !isIn(target, "src")
  if (!isOurs(target)) return !rooms[from]!.packages
  return ![from, ...rooms[from]!.rooms].some((room) => isIn(target, room))
}

/** Directories that need each other, each with an import that closes the cycle; a directory is the files right in it. */
const circles = (imports: ReadonlyArray<Import>): ReadonlyArray<string> => {
  const needs = new Map<string, Map<string, Import>>()
  for (const one of imports) {
    const [from, to] = [dirname(one.file), dirname(one.target)]
    if (from === to || !isOurs(one.target) || one.target.endsWith(".json")) continue
    needs.set(from, (needs.get(from) ?? new Map<string, Import>()).set(to, one))
  }
  const found: Array<string> = []
  const done = new Set<string>()
  const visit = (folder: string, way: ReadonlyArray<string>): void => {
    if (way.includes(folder)) {
      const { file, target } = needs.get(way.at(-1)!)!.get(folder)!
      found.push(`${[...way.slice(way.indexOf(folder)), folder].join(" -> ")}: ${file} imports ${target}`)
    } else if (!done.has(folder)) {
      for (const next of needs.get(folder)?.keys() ?? []) visit(next, [...way, folder])
      done.add(folder)
    }
  }
  for (const folder of needs.keys()) visit(folder, [])
  return found
}

/** The entry points that a file starts or bundles by a path that is not relative to that file. */
const started: Readonly<Record<string, ReadonlyArray<string>>> = {
  "check/playground/build/bundles.ts": [
    "check/playground/page/main.tsx",
    "check/playground/page/cluster/nodeGlobals.ts",
    "check/playground/page/engine/api.ts",
    "check/playground/page/engine/isDeepStrictEqual.ts"
  ],
  "check/tools/pages/Page.ts": ["check/tools/pages/browser/main.ts"]
}

/** The files that the entry points reach without any file of `test`. A quoted relative path is an import or a worker. */
const reachedFrom = (entryPoints: ReadonlyArray<string>): ReadonlySet<string> => {
  const reached = new Set(entryPoints)
  for (const file of reached) {
    if (isIn(file, "test")) continue
    const quoted = [...read(file).matchAll(/"([\w./-]+\.tsx?)"/g)].map(([, path]) => posix.join(posix.dirname(file), path!))
    for (const next of [...quoted.filter((path) => files.includes(path)), ...started[file] ?? []]) reached.add(next)
  }
  return reached
}

it("imports point one way, and the pure rooms import no package", () => {
  expect(all.length).toBeGreaterThan(1000)
  expect(all.filter(isWrong).map(({ file, target }) => `${file}: ${target}`)).toEqual([])
  expect(files.filter((file) => file.endsWith(".test.ts") && !isIn(file, "test") && !isIn(file, "examples"))).toEqual([])
})

const privateImports = (imports: ReadonlyArray<Import>, allowed: ReadonlyArray<string>): ReadonlyArray<string> =>
  imports.filter((one) => crossesParts(one) && !allowed.includes(one.target))
    .map(({ file, target }) => `${file} imports ${target}, which ${guideOf(partOf(target)!)} does not list as public`)

it("a part imports only those files of another part that the other's guide lists", () => {
  expect(privateImports(all, Object.keys(parts).flatMap(publicFilesOf))).toEqual([])
})

it.for(Object.keys(parts))("the guide of the part '%s' lists only files that another part imports", (part) => {
  const imported = importedFrom(part)
  expect(publicFilesOf(part).filter((file) => !imported.includes(file))).toEqual([])
})

it("each file in src and check belongs to a part, or is a shared helper", () => {
  const sources = files.filter((file) => isIn(file, "src") || isIn(file, "check"))
  expect(sources.filter((file) => partOf(file) === undefined && !shared.some((path) => isIn(file, path)))).toEqual([])
})

it("an import of another part's private file is noticed, except in a test", () => {
  const allowed = publicFilesIn("```text public\nsrc/shell: A.ts\n    B.ts\nsrc/shell/resp: C.ts\n```\n")
  expect(allowed).toEqual(["src/shell/A.ts", "src/shell/B.ts", "src/shell/resp/C.ts"])
  const isRefused = (file: string, target: string) => privateImports([{ file, target }], allowed).length > 0
  expect(isRefused("src/replica/X.ts", "src/shell/B.ts")).toBe(false)
  expect(isRefused("src/replica/X.ts", "src/shell/C.ts")).toBe(true)
  expect(isRefused("cli/X.ts", "src/shell/C.ts")).toBe(true)
  expect(isRefused("check/models/X.ts", "check/models/proof/Y.ts")).toBe(true)
  expect(isRefused("src/shell/resp/X.ts", "src/shell/C.ts")).toBe(false)
  expect(isRefused("test/X.ts", "src/shell/C.ts")).toBe(false)
})

it("no folders import each other in a circle", () => {
  expect(circles(all)).toEqual([])
})

it("a command, an export or a recipe reaches each file in check", () => {
  const published = [...read("package.json").matchAll(/dist\/(\S+)\.js"/g)].map(([, path]) => `${path}.ts`)
  const recipes = [...read("Justfile").matchAll(/\bnode (\S+\.(?:ts|mjs))/g)].map(([, path]) => path!)
  const reached = reachedFrom([...published, ...recipes, "scripts/findSlice.mjs"])
  expect(files.filter((file) => isIn(file, "check") && !reached.has(file)), "move these files to test").toEqual([])
})

it("the command line names each of its files by a quoted path, because the build drops any other file", () => {
  const reached = reachedFrom(["cli/main.ts"])
  expect(files.filter((file) => isIn(file, "cli") && !reached.has(file))).toEqual([])
})

it("a wrong import is noticed", () => {
  const wrong = (file: string, target: string) =>
    importsOf(file, `import { Y } from "${target.includes("/") ? `./${posix.relative(posix.dirname(file), target)}` : target}"\n`).some(isWrong)
  expect(wrong("src/raft/X.ts", "src/kv/Y.ts")).toBe(true)
  expect(wrong("src/raft/X.ts", "node:fs")).toBe(true)
  expect(importsOf("src/raft/X.ts", "const Y = await import(\"node:fs\")\n").filter(isWrong)).toHaveLength(1)
  expect(importsOf("src/client/X.ts", "import \"../shell/Y.ts\"\n").filter(isWrong)).toHaveLength(1)
  expect(wrong("src/kv/X.ts", "src/raft/Y.ts")).toBe(false)
  const order = ["src/shell", "check/tools/explorer", "check/models", "check/runs", "check/zoo", "check/suite", "entries", "cli", "bench", "test"]
  for (const [n, lower] of order.entries()) {
    for (const higher of order.slice(n + 1)) {
      expect(wrong(`${lower}/X.ts`, `${higher}/Y.ts`), `${lower} imports ${higher}`).toBe(true)
      expect(wrong(`${higher}/X.ts`, `${lower}/Y.ts`), `${higher} imports ${lower}`).toBe(false)
    }
  }
  expect(wrong("examples/explorer/X.ts", "entries/explorer.ts")).toBe(true)
  expect(wrong("check/X.ts", "src/raft/Y.ts")).toBe(true)
})

it("a circle is noticed, also one of three", () => {
  const of = (...pairs: ReadonlyArray<readonly [string, string]>) => circles(pairs.map(([file, target]) => ({ file, target })))
  expect(of(["src/a/X.ts", "src/b/Y.ts"], ["src/b/Z.ts", "src/a/W.ts"])).toHaveLength(1)
  expect(of(["src/a/X.ts", "src/a/b/Y.ts"], ["src/a/b/Y.ts", "src/c/Z.ts"], ["src/c/Z.ts", "src/a/W.ts"])).toEqual([
    "src/a -> src/a/b -> src/c -> src/a: src/c/Z.ts imports src/a/W.ts"
  ])
  expect(of(["src/a/X.ts", "src/b/Y.ts"], ["src/a/X.ts", "src/c/Y.ts"], ["src/b/Y.ts", "src/c/Y.ts"])).toEqual([])
})
