// Goal: after an edit of an exported configuration, TLC checks the edited model or says why it stops.
// Method: edit a model of each layer, and compare TLC's counts with the explorer's for the same edit of the table.
import { NodeServices } from "@effect/platform-node"
import { Effect } from "effect"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { exploreModel } from "../../../../check/models/compare/checkModel.ts"
import { filesOf } from "../../../../check/models/compare/ExportModel.ts"
import { projectJar } from "../../../../check/models/compare/TlcModel.ts"
import { loadModels } from "../../../../check/models/table/load.ts"
import type { ModelSpec } from "../../../../check/models/table/Table.ts"
import { runTlc } from "../../../../check/tools/tlc/Tlc.ts"
import { hasJava } from "../../../support/hasJava.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const models = loadModels()

/** The model with smaller budgets. */
const model = (name: string, left: Readonly<Record<string, number>> = {}): ModelSpec => {
  const spec = models.find((each) => each.name === name)!
  return { ...spec, left: { ...spec.left, ...left }, mustReach: [] } as ModelSpec
}

/** Exports the model, gives these constants new values, and returns TLC's report with all of its output. */
const runEdited = async (spec: ModelSpec, constants: Readonly<Record<string, string>>) => {
  const dir = temporaryDirectory()
  const files = filesOf(spec)
  const [tla, cfg] = files.keys()
  for (const [name, text] of files) writeFileSync(join(dir, name), text)
  const edited = Object.entries(constants).reduce((text, [name, value]) => {
    expect(text).toContain(`\n  ${name} = `)
    return text.replace(new RegExp(`^  ${name} = .*`, "m"), `  ${name} = ${value}`)
  }, files.get(cfg!)!)
  writeFileSync(join(dir, cfg!), edited)
  const lines: Array<string> = []
  const report = await Effect.runPromise(projectJar.pipe(
    Effect.flatMap((jar) =>
      runTlc({ jar, dir, module: tla!.slice(0, -4), workers: 1, brief: true, onLine: (line) => lines.push(line) })
    ),
    Effect.catchTag("SpecRefused", () => Effect.succeed(undefined)),
    Effect.provide(NodeServices.layer)
  ))
  return { report, output: lines.join("\n") }
}

const append = (key: string) => [{ op: "append", key, value: "x" }]

const edits: ReadonlyArray<readonly [ModelSpec, constants: Readonly<Record<string, string>>, fields: object]> = [
  [model("first-term"), { Server: `{"s1", "s2"}` }, { servers: 2 }],
  [
    model("one-server"),
    { Server: "{a, b}", Value: `{"x", "y"}`, MaxTerm: "1" },
    { servers: 2, values: ["x", "y"], maxTerm: 1 }
  ],
  [model("hand-on"), { ApplyAlone: "TRUE", Prune: "FALSE" }, { applyAlone: true, prune: false }],
  [model("lost-batch", { requests: 1 }), { Value: `{"y"}`, Together: "2" }, { values: ["y"], together: 2 }],
  [model("one-of-two"), { MaxTerm: "1" }, { maxTerm: 1 }],
  [model("lease"), { End: "3", ElectionTimeout: "4" }, { end: 3, electionTimeout: 4 }],
  [model("save-then-send"), { MaxTerm: "1" }, { maxTerm: 1 }],
  [model("served-read-change"), { Reader: `{"s1"}` }, { readers: ["s1"] }],
  [model("kv-retry", { entries: 2 }), { Server: `{"s1", "s2", "s3"}` }, { servers: 3 }],
  [
    model("shards-open", { opens: 1 }),
    { Client: `{"c1"}`, Pieces: "2" },
    { operations: { c1: append("k1") }, pieces: 2 }
  ],
  [
    model("shards-controller", { changes: 1 }),
    { Admin: `{"a1", "a2", "a3"}`, Shards: "2" },
    { admins: ["a1", "a2", "a3"], shards: 2 }
  ],
  [model("identity", { starts: 3 }), { Server: `{"s1", "s2"}` }, { servers: 2 }],
  [model("origins-stray"), { Old: "{}" }, { old: [] }],
  [model("time-failover"), { Horizon: "2", Rates: "{1, 2}", TTL: "1" }, { horizon: 2, rates: [1, 2], ttl: 1 }],
  [
    model("locks", { takes: 1, writes: 1, passes: 1 }),
    { Client: `{"c1", "c2", "c3"}`, Pause: "{3}" },
    { clients: ["c1", "c2", "c3"], pause: [3] }
  ],
  [model("epochs-backups", { takes: 1 }), { Sharded: "TRUE" }, { sharded: true }],
  [model("digests-indexes"), { Last: "1" }, { last: 1 }],
  [model("versions", { installs: 2, surveys: 1 }), { Newest: "3" }, { newest: 3 }],
  [model("migrations", { restarts: 1 }), { Newest: "4" }, { newest: 4 }],
  [model("watch", { moves: 0, interruptions: 0 }), { Patience: "1" }, { patience: 1 }],
  [model("exec-expiry", { repeats: 0 }), { First: `"put"` }, { first: "put" }],
  [model("transactions", { calls: 1, failures: 0 }), {}, {}],
  [model("rehearsals-alone"), {}, {}],
  [model("disk", { saves: 1 }), {}, {}]
]

test("each layer has an edit", () => {
  expect(new Set(edits.map(([{ layer }]) => layer))).toEqual(new Set(models.map(({ layer }) => layer)))
})

describe.skipIf(!hasJava)("With Java", () => {
  test.for(edits.map(([spec, constants, fields]) => ({ name: spec.name, spec, constants, fields })))(
    "$name with $constants is the edited model",
    async ({ constants, fields, spec }) => {
      const { distinct, generated } = (await Effect.runPromise(exploreModel({ ...spec, ...fields }))).result
      const { output, report } = await runEdited(spec, constants)
      expect(report, output).toMatchObject({ outcome: "ok", distinct, generated })
    }
  )

  test.for(
    [
      ["conflict", { Server: `{"s1", "s2"}` }, "Server is fixed in model conflict"],
      ["hand-on", { Server: `{"s1"}` }, "Server is fixed in model hand-on"],
      ["lease", { Drift: "2" }, "The lease in MCSettings must be at most"],
      ["kv-retry", { Server: `{"s2"}` }, "Contact must be an element of Server"],
      ["kv-retry", { Client: `{"c1", "c2"}` }, "Each client needs its operations"],
      ["kv-failover", { Timeout: "1" }, "Timeout is fixed"],
      ["shards-move", { Group: "{1}" }, "Group is fixed"]
    ] as const
  )("%s with %j stops", async ([name, constants, message]) => {
    const { output } = await runEdited(model(name), constants)
    expect(output).toContain(message)
    expect(output).not.toContain("Computing initial states")
  })
})
