// Goal: a change to any input of a pinned result changes its digests. Method: change one input at a time.
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"
import { describe, expect, test } from "vitest"
import { explore } from "../../../check/tools/explorer/Explore.ts"
import { digestOf } from "../../../check/models/compare/GraphDigest.ts"
import { layerOf, modelOf } from "../../../check/models/compare/Layer.ts"
import { loadModels, specDirectory } from "../../../check/models/table/load.ts"
import type { ModelSpec } from "../../../check/models/table/Table.ts"
import { usualJar } from "../../../check/tools/tlc/Jar.ts"
import { modulesOf, tlcInputsDigest } from "../../../check/models/table/TlcInputs.ts"
import { temporaryDirectory } from "../../support/temporary.ts"

const named = (name: string): ModelSpec => loadModels().find((model) => model.name === name)!
const raft = named("conflict")

describe("TLC's inputs for a model", () => {
  const folder = temporaryDirectory()
  const { module } = layerOf(raft)
  const usual = tlcInputsDigest(module, usualJar)

  /** With one text of one module replaced. */
  const edited = (file: string, from: string, to: string): string => {
    cpSync(fileURLToPath(specDirectory), folder, { recursive: true })
    const text = readFileSync(join(folder, file), "utf8")
    expect(text).toContain(from)
    writeFileSync(join(folder, file), text.replace(from, () => to))
    return tlcInputsDigest(module, usualJar, new URL(`${pathToFileURL(folder).href}/`))
  }

  test("include each module that the model extends or instantiates, directly or not", () => {
    expect([...modulesOf(module).keys()].sort()).toEqual([
      "Commit",
      "Election",
      "Membership",
      "Memo",
      "Message",
      "Properties",
      "Raft",
      "Read",
      "ReplicatedLog",
      "Replication",
      "Server",
      "Snapshot",
      "Transfer",
      "World"
    ])
    expect([...modulesOf(layerOf(named("kv-retry")).module).keys()].sort()).toEqual([
      "Client",
      "EpochRules",
      "KV",
      "LockRules",
      "Map",
      "ReplicatedKV",
      "ReplicatedLog",
      "Sessions"
    ])
  })

  test("get another digest if a rule, a property, a bound or the jar changes", () => {
    expect(edited("Election.tla", "!.currentTerm = @ + 1", "!.currentTerm = @ + 2")).not.toBe(usual)
    expect(edited("Election.tla", "IN \\* ", "IN TRUE \\/ \\* ")).not.toBe(usual)
    expect(edited("ReplicatedLog.tla", "Len(a) <= Len(b)", "TRUE")).not.toBe(usual)
    expect(tlcInputsDigest({ ...module, cfg: module.cfg.replace(/MaxTerm = \d/, "MaxTerm = 9") }, usualJar)).not.toBe(
      usual
    )
    expect(tlcInputsDigest(module, usualJar.replace("f", "0"))).not.toBe(usual)
  })

  test.each([
    "EXTENDS Intents, Coordinator \\* a comment",
    "EXTENDS Intents,\n        Coordinator",
    "  EXTENDS Intents (* a comment *), Coordinator",
    "EXTENDS Intents\nINSTANCE (* a comment *)\n  Coordinator"
  ])("include the modules of %j", (line) => {
    const modules = modulesOf({ ...module, tla: `---- MODULE M ----\n${line}\n====` })
    expect([...modules.keys()]).toEqual(expect.arrayContaining(["Intents", "Coordinator"]))
  })

  test("include a definition after a line that only looks like a comment", () => {
    const withValue = (n: number) => edited("Election.tla", "\n\\* ", `\n(*\n\\* *) Hidden == ${n}\n\\* `)
    expect(withValue(1)).not.toBe(withValue(2))
  })

  test("include the columns, which decide where a conjunction ends", () => {
    expect(edited("World.tla", "\n  /\\ ", "\n /\\ ")).not.toBe(usual)
  })

  test.each(["Election.class", "Bags.tla"])("include %s, which would replace definitions", (file) => {
    writeFileSync(join(folder, file), "---- MODULE Bags ----\n====")
    const digest = edited("Election.tla", "", "")
    rmSync(join(folder, file))
    expect(digest).not.toBe(usual)
  })

  test("keep their digest if a comment or an unused module changes", () => {
    expect(edited("Election.tla", "\n\\* ", "\n\\* In other words: ")).toBe(usual)
    expect(edited("Election.tla", "IN \\* ", "IN \\* In other words: ")).toBe(usual)
    expect(edited("KV.tla", "EXTENDS Map", "EXTENDS Map, Naturals")).toBe(usual)
  })
})

describe("The digest of a graph", () => {
  const digest = async (
    change: (model: ReturnType<typeof modelOf>) => ReturnType<typeof modelOf> = (model) => model
  ) => {
    const { graph, result } = await explore({ ...change(modelOf(raft)), properties: [], mustReach: [] })
    return { digest: digestOf(graph), distinct: result.distinct, generated: result.generated }
  }

  test("does not depend on the order of exploration", async () => {
    const backwards = await digest((model) => ({ ...model, actions: model.actions.toReversed() }))
    expect(backwards).toEqual(await digest())
  })

  test("changes with a label or a field of a state, even if the counts stay the same", async () => {
    const usual = await digest()
    const label = await digest((model) => ({
      ...model,
      receives: (m) => model.receives(m).replace("Response", "Answer")
    }))
    const marked = (ghost: unknown) => ({ ...ghost as object, marked: true })
    const field = await digest((model) => ({
      ...model,
      root: { ...model.root, ghost: marked(model.root.ghost) },
      remember: (ghost, before, after) => marked(model.remember(ghost, before, after))
    }))
    for (const other of [label, field]) {
      expect(other.digest).not.toBe(usual.digest)
      expect(other).toMatchObject({ distinct: usual.distinct, generated: usual.generated })
    }
  })
})
