// Goal: whoever opens a folder need not know those above it. Method: read every import of the sources.
import { readdirSync, readFileSync } from "node:fs"
import { dirname, join, posix, sep } from "node:path"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"

const root = fileURLToPath(new URL("../../", import.meta.url))

/** What each room may import, besides itself: other rooms, and whether packages and `node:`. */
const rooms: Readonly<Record<string, { readonly rooms: ReadonlyArray<string>; readonly packages: boolean }>> = {
  "src/raft": { rooms: [], packages: false },
  "src/kv": { rooms: ["src/raft"], packages: false },
  "src/shards": { rooms: ["src/raft", "src/kv"], packages: false },
  "src/wire": { rooms: [], packages: true },
  "src/client": { rooms: ["src/raft", "src/kv", "src/shards", "src/wire", "src/node.ts"], packages: true },
  "src/shell": { rooms: ["src/raft", "src/kv", "src/shards", "src/wire", "src/client"], packages: true },
  "check/tools/pages": { rooms: [], packages: true },
  "check/tools/linearizability": { rooms: ["check/tools/pages", "src/node.ts"], packages: true },
  "check/tools/transactions": { rooms: ["check/tools/linearizability", "check/tools/pages", "src/node.ts"], packages: false },
  "check": { rooms: ["src"], packages: true },
  "cli": { rooms: ["src", "check"], packages: true }
}

const roomOf = (file: string): string => Object.keys(rooms).find((room) => file.startsWith(`${room}/`)) ?? file

interface Import {
  readonly file: string
  /** A file of the project, or the name of a package. */
  readonly target: string
}

const importsOf = (file: string, text: string): ReadonlyArray<Import> =>
  [...text.matchAll(/(?:^(?:import|export)[^"'`;]*? from |^import |import\()"([^"]+)"/gm)].map(([, name]) => ({
    file,
    target: name!.startsWith(".") ? posix.join(posix.dirname(file), name!).replace(/\?.*/, "") : name!
  }))

const isWrong = ({ file, target }: Import): boolean => {
  const from = roomOf(file)
  const isOurs = /^(src|check)\//.test(target)
  if (!isOurs) return !rooms[from]!.packages && !target.endsWith(".json")
  const to = roomOf(target)
  if (to === from || target.endsWith(".json")) return false
  // A test of the command line may call it.
  if (to === "cli") return !file.startsWith("test/cli/")
  return !rooms[from]!.rooms.some((room) => room === to || to.startsWith(`${room}/`))
}

/** Folders that need each other, each with an import that closes the circle; a folder is the files right in it. */
const circles = (imports: ReadonlyArray<Import>): ReadonlyArray<string> => {
  const needs = new Map<string, Map<string, Import>>()
  for (const one of imports) {
    const [from, to] = [dirname(one.file), dirname(one.target)]
    if (from === to || !/^(src|check)\//.test(one.target) || one.target.endsWith(".json")) continue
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

const all: ReadonlyArray<Import> = ["src", "check"].flatMap((top) =>
  readdirSync(join(root, top), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".ts"))
    .map((name) => `${top}/${name.split(sep).join("/")}`)
    .flatMap((file) => importsOf(file, readFileSync(join(root, file), "utf8")))
)

it("imports point one way, and the pure rooms import no package", () => {
  expect(all.length).toBeGreaterThan(1000)
  expect(all.filter(isWrong).map(({ file, target }) => `${file}: ${target}`)).toEqual([])
})

it("no folders import each other in a circle", () => {
  expect(circles(all)).toEqual([])
})

it("a wrong import is noticed", () => {
  const wrong = (file: string, text: string) => importsOf(file, text).filter(isWrong)
  expect(wrong("src/raft/X.ts", "import { Y } from \"../kv/Y.ts\"\n")).toHaveLength(1)
  expect(wrong("src/raft/X.ts", "import fs from \"node:fs\"\n")).toHaveLength(1)
  expect(wrong("src/raft/X.ts", "const Y = await import(\"node:fs\")\n")).toHaveLength(1)
  expect(wrong("src/kv/X.ts", "import type { Y } from \"../raft/Y.ts\"\n")).toHaveLength(0)
  expect(wrong("src/client/X.ts", "import \"../shell/Y.ts\"\n")).toHaveLength(1)
  expect(wrong("check/runs/fuzz/X.ts", "import { Y } from \"../../src/cli/Y.ts\"\n")).toHaveLength(1)
  expect(wrong("test/cli/X.test.ts", "import { Y } from \"../../src/cli/Y.ts\"\n")).toHaveLength(0)
})

it("a circle is noticed, also one of three", () => {
  const of = (...pairs: ReadonlyArray<readonly [string, string]>) => circles(pairs.map(([file, target]) => ({ file, target })))
  expect(of(["src/a/X.ts", "src/b/Y.ts"], ["src/b/Z.ts", "src/a/W.ts"])).toHaveLength(1)
  expect(of(["src/a/X.ts", "src/a/b/Y.ts"], ["src/a/b/Y.ts", "src/c/Z.ts"], ["src/c/Z.ts", "src/a/W.ts"])).toEqual([
    "src/a -> src/a/b -> src/c -> src/a: src/c/Z.ts imports src/a/W.ts"
  ])
  expect(of(["src/a/X.ts", "src/b/Y.ts"], ["src/a/X.ts", "src/c/Y.ts"], ["src/b/Y.ts", "src/c/Y.ts"])).toEqual([])
})
