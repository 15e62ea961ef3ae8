// Goal: what is checked is what is served. A twin of a TLA+ operator proves nothing unless both the server and a model
// call it. Method: find the twins in the sources, and follow references from `lockstep serve` and `lockstep equal`.
import { existsSync, globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { operators } from "./Correspondence.ts"
import { ReferenceGraph } from "./ReferenceGraph.ts"
import type { Declaration } from "./ReferenceGraph.ts"

const serve = "cli/commands/serve.ts#serve"
const openServer = "src/replica/server/openServer.ts#openServer"
const models = "cli/commands/equal.ts#equal"

/** Functions of twin modules that no server calls, by the entry point that does call them. */
const calledElsewhere: Readonly<Record<Declaration, ReadonlyArray<Declaration>>> = {
  // The client library.
  "entries/client.ts#*": [
    "src/kv/Locks.ts#Renew",
    "src/kv/Locks.ts#Guarded",
    "src/kv/Locks.ts#Release",
    "src/shards/shardOf.ts#bytesOf",
    "src/shards/shardOf.ts#shardOf"
  ],
  // `lockstep admin`, on the data directory of a stopped server.
  "cli/commands/admin.ts#admin": ["src/raft/Alone.ts#IsIndispensable", "src/raft/Alone.ts#GoOnAlone"],
  // An export of `lockstep/kv`: the served `ExecuteOn` for the store.
  "entries/kv.ts#*": ["src/kv/Sessions.ts#Execute"],
  // The array of what the served `piecesOf` yields.
  "cli/commands/fuzz.ts#fuzz": ["src/kv/Encoding.ts#toPieces"],
  // The snapshots of a user's machine.
  "entries/replica.ts#*": ["src/kv/Encoding.ts#readSessions", "src/kv/Encoding.ts#sessionsText"],
  // The version change of a user's machine.
  [openServer]: [
    ...["Same", "NewSurvey", "Record", "MayPropose", "Begin", "Adopt", "CanRun", "Admits"]
      .map((name) => `src/replica/machine/Versions.ts#${name}`),
    ...["HasStateAt", "RunsOf", "Agree", "MayMigrate"].map((name) => `src/replica/machine/Rehearsals.ts#${name}`),
    ...["ApplierOf", "Migrating", "MigrationsBetween", "NeedsPrevious", "IsTooOld", "MayDeletePrevious"]
      .map((name) => `src/replica/machine/Migrations.ts#${name}`)
  ],
  [models]: [
    // The global state of the Raft models: ghost variables that the properties read.
    "src/raft/World.ts#Remember",
    "src/raft/World.ts#BeginRead",
    "src/raft/World.ts#Settle",
    // A state-space reduction: models drop messages that can have no effect any more.
    "src/raft/Raft.ts#Dead",
    "src/raft/Raft.ts#Heard",
    // The served `ConfirmedBy` with no vouchers.
    "src/raft/Read.ts#Confirmed",
    // Enumerates the requests that a model's client may send again.
    "src/kv/Client.ts#outstanding"
  ]
}

/** Twins in `check` that call no served twin. Their models say nothing about served code by themselves. */
const detachedWorlds: ReadonlyArray<string> = [
  // A model of the log's files. check/runs/durability/Refinement.ts compares the served log with it, operation by operation.
  "check/models/disk/Disk.ts",
  // The rules by which `lockstep conform` judges traces of other Raft implementations.
  "check/tools/conformance/Observed.ts",
  "check/tools/conformance/excuses.ts",
  "check/tools/conformance/recordFacts.ts"
]

const root = join(import.meta.dirname, "../..")
const read = (file: string): string | undefined =>
  /\.(ts|tla)$/.test(file) && existsSync(join(root, file)) ? readFileSync(join(root, file), "utf8") : undefined
const sources = (glob: string): ReadonlyArray<string> =>
  globSync(glob, { cwd: root }).filter((file) => !file.endsWith(".test.ts")).sort()

/** The specification modules of which a comment calls the file a twin, or a counterpart. */
const specsOf = (file: string): ReadonlyArray<string> => {
  const text = read(file)!.replaceAll(/\n\s*(?:\*|\/\/) /g, " ")
  return Array.from(text.matchAll(/\b(?:twin|counterpart)s?\b[^.\n]*?(spec\/\w+\.tla)/gi), ([, spec]) => spec!)
}
const isTwin = (file: string): boolean => specsOf(file).length > 0

describe("The TypeScript counterparts of TLA+ operators", () => {
  const graph = new ReferenceGraph(read)
  const served = graph.reachableFrom(serve)
  const explored = graph.reachableFrom(models)
  const declared = sources("src/**/*.ts").filter(isTwin)
  const modules = [...new Set([...sources("src/{raft,kv,shards}/*.ts"), ...declared])]
  const twins = modules.flatMap((file) => graph.functionsOf(file))

  it("are reachable from `lockstep serve`, or listed with the entry point that calls them", () => {
    expect(declared).toEqual(expect.arrayContaining(["src/raft/Election.ts", "src/shell/identity/DiskIdentity.ts"]))
    expect(twins.length).toBeGreaterThan(200)
    expect(twins.filter((twin) => !served.has(twin)).sort()).toEqual(Object.values(calledElsewhere).flat().sort())
    for (const [entry, listed] of Object.entries(calledElsewhere)) {
      const reached = graph.reachableFrom(entry)
      expect(listed.filter((twin) => !reached.has(twin)), entry).toEqual([])
    }
  })

  it("are called by a model, so the server runs no second implementation", () => {
    const unexplored = declared.flatMap((file) => {
      const functions = graph.functionsOf(file)
      if (!functions.some((twin) => explored.has(twin))) return [file]
      const named = specsOf(file).flatMap((spec) => operators(read(spec) ?? "")).map(({ name }) => `${file}#${name}`)
      return functions.filter((twin) => named.includes(twin) && !explored.has(twin))
    })
    expect(unexplored).toEqual([])
  })

  it("in `check` call served rules, or are listed with the reason why not", () => {
    const worlds = sources("check/**/*.ts").filter(isTwin)
    const hosted = graph.reachableFrom(openServer)
    const servedTwins = served.union(hosted).intersection(new Set(declared.flatMap((file) => graph.functionsOf(file))))
    const isDetached = (world: string): boolean => graph.reachableFrom(`${world}#*`).isDisjointFrom(servedTwins)
    expect(worlds.length).toBeGreaterThan(10)
    expect(worlds.filter(isDetached)).toEqual(detachedWorlds.toSorted())
  })
})

describe("The reference graph", () => {
  const rules = "export const A = () => helper()\nexport const B = () => 2\nfunction helper() {}\n"
  const reached = (main: string): ReadonlyArray<string> => {
    const files: Record<string, string> = {
      "main.ts": main,
      "rules.ts": rules,
      "index.ts": `export * from "./rules.ts"\nexport { B as Renamed } from "./rules.ts"`
    }
    const graph = new ReferenceGraph((file) => files[file])
    const all = graph.reachableFrom("main.ts#main")
    return graph.functionsOf("rules.ts").filter((one) => all.has(one)).map((one) => one.split("#")[1]!)
  }
  const imports = `import { A, B } from "./rules.ts"\n`

  it("follows calls, callbacks, namespaces, re-exports and dynamic imports", () => {
    expect(reached(`${imports}export const main = () => A()`)).toEqual(["A", "helper"])
    expect(reached(`${imports}const table = { B }\nexport const main = () => [1].map(table.B)`)).toEqual(["B"])
    expect(reached(`import * as R from "./rules.ts"\nexport const main = () => R.B()`)).toEqual(["B"])
    expect(reached(`import { Renamed as C } from "./index.ts"\nexport const main = () => C()`)).toEqual(["B"])
    expect(reached(`import { A } from "./index.ts"\nexport class main { run() { A() } }`)).toEqual(["A", "helper"])
    expect(reached(`export const main = () => import("./rules.ts")`)).toEqual(["A", "B", "helper"])
  })

  it("does not follow an import, an unused function, a type, a property or a local variable of the same name", () => {
    expect(reached(`${imports}export const unused = () => A()\nexport const main = () => 1`)).toEqual([])
    expect(reached(`${imports}export const main = (a: typeof A): ReturnType<typeof B> => a as typeof B`)).toEqual([])
    expect(reached(`${imports}export const main = (x) => ({ A: x.B })`)).toEqual([])
    expect(reached(`${imports}export const main = ({ A }) => { const [B] = A(); return B }`)).toEqual([])
  })
})
