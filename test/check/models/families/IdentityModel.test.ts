// Goal: the model of disk identity matches its specification, and its properties are not vacuous.
// Method: compare the names of the definitions, and inject bugs that a named property must detect.
// `lockstep equal` compares the state graphs.
import { readFileSync } from "node:fs"
import { describe, expect, test } from "vitest"
import { functions, operators } from "../../../correspondence/Correspondence.ts"
import { Actions } from "../../../../check/models/disk/Identity.ts"
import type { IdentityWorld } from "../../../../check/models/disk/Identity.ts"
import { explore } from "../../../../check/tools/explorer/Explore.ts"
import { Begin } from "../../../../src/shell/identity/DiskIdentity.ts"
import { explorerModel } from "../../../../check/models/families/Family.ts"
import { defineIdentity } from "../../../../check/models/families/IdentityFamily.ts"
import { loadModels } from "../../../../check/models/table/load.ts"
import type { IdentitySpec } from "../../../../check/models/table/Table.ts"
import { slowTest } from "../../../support/tier.ts"

const models = loadModels().filter((model): model is IdentitySpec => model.layer === "identity")
const read = (path: string) => readFileSync(new URL(`../../../../${path}`, import.meta.url), "utf8")

test("the server's rules and the model have the definitions of spec/Identity.tla, in the same order", () => {
  const [rules, world] = read("spec/Identity.tla").split("(* The servers.").map((part) =>
    operators(part).map(({ name }) => name)
  ) as [Array<string>, Array<string>]
  // Constants, which this finds no functions.
  const specified = rules.filter((name) => !["vars", "Unknown", "Used", "Blank"].includes(name))
  expect(functions(read("src/shell/identity/DiskIdentity.ts")).map(({ name }) => name)).toEqual(specified)
  expect(Actions.map(({ name }) => name)).toEqual(world.filter((name) => name.endsWith("Action")))
  const claims = world.slice(world.indexOf("Spec") + 1)
  expect(defineIdentity(models[0]!).properties.map(({ name }) => name)).toEqual(claims)
})

describe("a property detects the injected bug", () => {
  const violatedIn = async (
    model: string,
    name: string,
    wrong: (w: IdentityWorld, s: string) => ReadonlyArray<IdentityWorld>
  ) => {
    const spec = models.find((one) => one.name === model)!
    const actions = Actions.map((action) => action.name === name ? { ...action, outcomes: wrong } : action)
    const { result } = await explore(explorerModel(spec, defineIdentity(spec, actions)))
    return result.violations.map((violation) => violation.name)
  }
  const outcomes = (name: string) => Actions.find((action) => action.name === name)!.outcomes
  const withFolder = (w: IdentityWorld, s: string, folder: object): IdentityWorld => ({
    ...w,
    servers: { ...w.servers, [s]: { ...w.servers[s]!, folder: { ...w.servers[s]!.folder, ...folder } } }
  })

  test("every server that starts is admitted at once", async () => {
    const start = (w: IdentityWorld, s: string) =>
      outcomes("StartAction")(w, s).map((next) => withFolder(next, s, { standing: "counts" }))
    expect(await violatedIn("identity", "StartAction", start)).toContain("NothingIsForgotten")
  })

  test("a copy of a running server's disk is accepted as the original", async () => {
    const start = (w: IdentityWorld, s: string) =>
      outcomes("StartAction")(w, s).map((next) => {
        const { folder, starts } = w.servers[s]!
        return withFolder(next, s, Begin({ ...folder, copied: false }, String(starts + 1).padStart(4, "0")))
      })
    expect(await violatedIn("identity-five", "StartAction", start)).toContain("NothingIsForgotten")
  })

  slowTest("a moved data directory is admitted on the same conditions as a new one", async () => {
    const welcome = (w: IdentityWorld, s: string) => {
      const { folder } = w.servers[s]!
      return outcomes("WelcomeAction")(folder.standing === "moved" ? withFolder(w, s, { standing: "new" }) : w, s)
    }
    expect(await violatedIn("identity-five", "WelcomeAction", welcome)).toContain("NothingIsForgotten")
  })

  test.each(["StartAction", "StopAction", "SegmentAction"])("%s does not record the end of the log", async (name) => {
    const forgetful = (w: IdentityWorld, s: string) =>
      outcomes(name)(w, s).map((next) => withFolder(next, s, { end: w.servers[s]!.folder.end }))
    expect(await violatedIn("identity-log", name, forgetful)).toContain("NothingIsForgotten")
  })

  test("a start records the end of a shorter log", async () => {
    const start = (w: IdentityWorld, s: string) =>
      outcomes("StartAction")(w, s).map((next) => withFolder(next, s, { end: w.servers[s]!.promises }))
    expect(await violatedIn("identity-log", "StartAction", start)).toContain("NothingIsForgotten")
  })

  test("a server ignores what a leader reports", async () => {
    const tell = (w: IdentityWorld, s: string) =>
      outcomes("TellAction")(w, s).map((next) => withFolder(next, s, { outdated: false }))
    expect(await violatedIn("identity-log", "TellAction", tell)).toContain("NothingIsForgotten")
  })

  test("an end is recorded before its record is durable", async () => {
    const segment = (w: IdentityWorld, s: string) =>
      outcomes("SegmentAction")(w, s).map((next) => withFolder(next, s, { end: w.servers[s]!.promises + 1 }))
    expect(await violatedIn("identity-log", "SegmentAction", segment)).toContain("OnlyLossIsRefused")
  })

  test("a restarted server is mistaken for one with another disk", async () => {
    const start = (w: IdentityWorld, s: string) =>
      outcomes("StartAction")(w, s).map((next) =>
        withFolder(next, s, { starts: 1, marks: String(next.servers[s]!.starts).padStart(4, "0") })
      )
    expect(await violatedIn("identity", "StartAction", start)).toContain("OnlyLossIsRefused")
  })
})
