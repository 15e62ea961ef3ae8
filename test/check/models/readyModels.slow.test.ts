// Goal: the models in spec run with TLC's jar alone, have the explorer's states, and do what the course says.
// Method: edit a copy of spec as a user does, and run Java in it.
import { NodeServices } from "@effect/platform-node"
import { Effect } from "effect"
import { cpSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { exploreModel } from "../../../check/models/compare/checkModel.ts"
import { layerOf } from "../../../check/models/compare/Layer.ts"
import { projectJar } from "../../../check/models/compare/TlcModel.ts"
import { specDirectory } from "../../../check/models/table/load.ts"
import type { ModelSpec, RaftSpec } from "../../../check/models/table/Table.ts"
import { spawnSync } from "../../../check/tools/support/childProcess.ts"
import { parseVariables } from "../../../check/tools/tlc/Counterexample.ts"
import { readDump } from "../../../check/tools/tlc/readDump.ts"
import { withoutStatistics } from "../../../check/tools/tlc/withoutStatistics.ts"
import { hasJava } from "../../support/hasJava.ts"
import { main } from "../../support/Program.ts"
import { temporaryDirectory } from "../../support/temporary.ts"
import { configurationOf, readyModels } from "./readyModels.ts"

type Constants = Readonly<Record<string, string | number>>

const copyOfSpec = (): string => {
  const dir = temporaryDirectory()
  cpSync(specDirectory, dir, { recursive: true })
  return dir
}

const withConstants = (module: string, constants: Constants): string =>
  Object.entries(constants).reduce((cfg, [name, value]) => {
    expect(cfg).toContain(`\n  ${name} = `)
    return cfg.replace(new RegExp(`^  ${name} = .*`, "m"), `  ${name} = ${value}`)
  }, configurationOf(module))

/** TLC's output, without any class of Lockstep. */
const plainTlc = async (dir: string, ...args: ReadonlyArray<string>): Promise<string> => {
  const jar = await Effect.runPromise(projectJar.pipe(Effect.provide(NodeServices.layer)))
  const options = ["-XX:TieredStopAtLevel=1", `-Djava.io.tmpdir=${dir}`, withoutStatistics(dir), "-cp", jar]
  const tlc = ["tlc2.TLC", "-metadir", temporaryDirectory(), ...args]
  return spawnSync("java", [...options, ...tlc], { cwd: dir, encoding: "utf8" }).stdout
}

const { settings } = readyModels["MCRaft"] as RaftSpec
const none = { requests: 0, heartbeats: 0, restarts: 0, snapshots: 0 }
const two = { Server: `{"s1", "s2"}`, MaxTerm: 1 }
const append = (key: string) => ({ op: "append", key, value: "x" })
const kvOperations = [append("k"), { op: "get", key: "k" }]
const toEither = [{ groups: [1], holder: [1] }, { groups: [2], holder: [2] }]
const shardsLeft = { opens: 1, calls: 1, copies: 0, terms: 0, recreations: 0 }
const oneClient = { Group: "{1, 2}", Client: `{"c1"}`, MaxOpens: 1, MaxCalls: 1 }

/** Constants, and the same bounds as fields of the table. Together, they use every budget. */
const cases: ReadonlyArray<readonly [module: string, constants: Constants, fields: object]> = [
  ["MCRaft", { Server: `{"s1", "s2", "s3"}`, MaxTerm: 1 }, {}],
  [
    "MCRaft",
    { ...two, MaxRequests: 0, MaxRestarts: 1, MaxSnapshots: 2, WithPreVote: "TRUE" },
    { servers: 2, settings: { ...settings, preVote: true }, left: { ...none, restarts: 1, snapshots: 2 } }
  ],
  [
    "MCRaft",
    { ...two, MaxRequests: 0, MaxHeartbeats: 1, MaxReads: 2, WithCheckQuorum: "TRUE" },
    { servers: 2, settings: { ...settings, checkQuorum: true }, left: { ...none, heartbeats: 1, reads: 2 } }
  ],
  [
    "MCRaft",
    { ...two, MaxRequests: 0, MaxChanges: 1, MaxTransfers: 1 },
    {
      servers: 2,
      change: [["s1"], ["s2"], ["s1", "s2"]].map((voters) => ({ voters, learners: [] })),
      left: { ...none, changes: 1, transfers: 1 }
    }
  ],
  ["MCKV", {
    Server: `{"s1", "s2"}`,
    Contact: `"s1"`,
    Client: `{"c1"}`,
    Clock: "{0, 2}",
    MaxOpens: 1,
    MaxCalls: 1,
    MaxRetries: 1,
    MaxEntries: 2,
    MaxSnapshots: 1,
    MaxRestarts: 0
  }, {
    operations: { c1: kvOperations },
    timeout: 1,
    clock: [0, 2],
    left: { opens: 1, calls: 1, retries: 1, entries: 2, snapshots: 1, restarts: 0 }
  }],
  ["MCKV", {
    Server: `{"s1"}`,
    Contact: `"s1"`,
    Client: `{"c1", "c2"}`,
    MaxOpens: 2,
    MaxCalls: 1,
    MaxRetries: 0,
    MaxEntries: 2,
    MaxSnapshots: 0,
    MaxRestarts: 1
  }, {
    servers: 1,
    operations: { c1: kvOperations, c2: kvOperations },
    timeout: 1,
    left: { opens: 2, calls: 1, retries: 0, entries: 2, snapshots: 0, restarts: 1 }
  }],
  [
    "MCShards",
    { ...oneClient, MaxCalls: 0, MaxCopies: 1, MaxLeaderChanges: 1 },
    {
      operations: { c1: [append("k1")] },
      timeout: 1,
      plan: [toEither, toEither],
      epoch: 100,
      left: { ...shardsLeft, calls: 0, copies: 1, terms: 1 }
    }
  ],
  [
    "MCShards",
    { ...oneClient, MaxConfigs: 1, MaxRecreations: 1 },
    {
      operations: { c1: [append("k1")] },
      timeout: 1,
      plan: [toEither],
      epoch: 100,
      left: { ...shardsLeft, recreations: 1 }
    }
  ]
]

describe.skipIf(!hasJava)("With Java", () => {
  test.for(cases)("%s with %j and without symmetry has the explorer's states", async ([module, constants, fields]) => {
    const dir = copyOfSpec()
    writeFileSync(join(dir, `${module}.cfg`), withConstants(module, constants).replace("SYMMETRY Symmetry", ""))
    expect(await plainTlc(dir, "-dump", "dot,actionlabels", "graph.dot", module)).toContain("No error has been found")
    const spec = { ...readyModels[module], ...fields, mustReach: [] } as ModelSpec
    const { graph } = await Effect.runPromise(exploreModel(spec))
    const { worldOf } = layerOf(spec)
    const { states } = await readDump(join(dir, "graph.dot"))
    const found = states.map((state) => graph.indexOf(worldOf(parseVariables(state))) ?? -1)
    expect(found.sort((a, b) => a - b)).toEqual(Array.from({ length: graph.size }, (_, index) => index))
  })

  test.for(
    [
      ["MCRaft", { MaxTerm: 1, MaxRequests: 0 }],
      ["MCKV", { MaxEntries: 2 }],
      ["MCShards", { MaxOpens: 1, MaxCalls: 1 }]
    ] as const
  )("lockstep tlc decides %s with its symmetry", ([module, constants]) => {
    const dir = copyOfSpec()
    writeFileSync(join(dir, `${module}.cfg`), withConstants(module, constants))
    const { status, stderr, stdout } = spawnSync(process.execPath, [main(), "tlc", join(dir, `${module}.tla`)], {
      encoding: "utf8"
    })
    expect(status, stdout + stderr).toBe(0)
  })

  test("the edits of docs/learn/tla.md have the results that it states", async () => {
    const page = readFileSync(new URL("../docs/learn/tla.md", specDirectory), "utf8")
    const rows = [...page.matchAll(/^\| `(\w+\.(?:cfg|tla))` \| `(.+)` \| `(.+)` \| `(.+)` \|$/gm)]
    expect(rows).toHaveLength(3)
    const dir = copyOfSpec()
    for (const [, file, from, to, result] of rows) {
      const parts = readFileSync(join(dir, file!), "utf8").split(from!)
      expect(parts, from).toHaveLength(2)
      writeFileSync(join(dir, file!), parts.join(to))
      expect(await plainTlc(dir, "MCRaft")).toContain(` ${result}`)
    }
  })
})
