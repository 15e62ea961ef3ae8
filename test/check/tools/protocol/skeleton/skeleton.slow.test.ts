// Goal: a skeleton type-checks, loads, has the module's initial states, and fails `equal` at its first action.
// Method: fake modules with every shape of value, one of them seeded random, and one run of the compiler.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { equal } from "../../../../../check/tools/protocol/equal/index.ts"
import { skeleton } from "../../../../../check/tools/protocol/skeleton/index.ts"
import { spawnSync } from "../../../../../check/tools/support/childProcess.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"
import { fakeSpec } from "../equal/fakeSpec.ts"

const root = join(import.meta.dirname, "../../../../..")
const from = join(root, "check/tools/protocol/twin/index.ts")
const dir = temporaryDirectory()

const [ping, pong] = [{ type: "ping", to: "a" }, { type: "pong", n: 1 }]
const empty = { bag: [], log: [], byName: [], from0: { 0: true }, pair: [1, "a"], sent: new Set(), default: null }
const sent = new Set([ping, pong])
const full = { ...empty, bag: new Map([[ping, 1]]), log: [1], byName: { a: 1 }, sent, default: 1 }

const randomValue = (random, depth) => {
  const parts = () => Array.from({ length: random.below(3) }, () => randomValue(random, depth - 1))
  const keyed = (keys) => parts().map((part, k) => [keys[k], part])
  return depth === 0 ? random.of([0, 1, "a", 'b "c"', null, true]) : random.of([
    () => randomValue(random, 0),
    parts,
    () => new Set(parts()),
    () => Object.fromEntries(keyed(random.of([["a", 'b "c"'], ["f", "g"], ["g", "__proto__"], [0, -1]]))),
    () => new Map(keyed([[1, 2], true]))
  ])()
}
const randomState = (random) => Object.fromEntries([..."uvwxyz"].map((name) => [name, randomValue(random, 3)]))

const modules = {
  shapes: {
    init: [empty],
    next: (s) => s.default === null ? [["Fill", "a", full]] : [["Drop", ping, s], ["Wide", 1, 2, 3, 4, 5, s]],
    actions: [
      { name: "Fill", parameters: ["new"], place: "Fake.tla:3", text: "Fill(new) ==\n  TRUE \\* */\u2028x" },
      { name: "Next", parameters: [], place: "Fake.tla:5", text: "Next == Fill(a)" },
      { name: "Rare", parameters: [], place: "Fake.tla:6", text: "Rare == FALSE" }
    ]
  },
  instances: {
    init: [{ inbox: { a: [ping], b: [] }, wide: Array.from({ length: 9 }, () => ({ text: 'a, {b}; "c', ...pong })) }],
    next: (s) => [["Take", ping, s], ["B!Take", 1, pong, s]],
    modelValues: ["b"],
    actions: [
      ["Next", "Next == A!Next \\/ B(1)!Take(pong)"],
      ["A!Next", "Next == Take(ping)"],
      ["A!Take", "Take(m) == TRUE", "m"],
      ["A!Rare", "Rare == FALSE"],
      ["B!Next", "Next == Take(ping)", "k"],
      ["B!Take", "Take(m) == TRUE", "k", "m"],
      ["Abstract!Next", "Next == Take"],
      ["Abstract!Take", "Take == TRUE"]
    ].map(([name, text, ...parameters]) => ({ name, text, parameters, place: `${name}.tla:1` }))
  },
  product: { init: [1, 2].flatMap((s) => [[], [3]].map((x) => ({ s, x, z: 0 }))), next: (s) => [["Stay", s]] },
  list: { init: [1, 2].map((x) => ({ x, y: x, z: 0 })), next: (s) => [["Stay", s]] },
  ...Object.fromEntries(Array.from({ length: 30 }, (_, seed) => {
    const random = new Random(seed)
    const [first, second, third] = [randomState(random), randomState(random), randomState(random)]
    return [`random${seed}`, { init: [first, second], next: () => [["Go", third.u, third]] }]
  }))
}

test("types, domains and comments follow the module", async () => {
  const text = await skeleton(fakeSpec({ ...modules.shapes, nil: "None" }))
  for (
    const part of [
      "bag: ReadonlyMap<{ to: string; type: string }, number>",
      "byName: Record<string, number>",
      "from0: Record<number, boolean>",
      "pair: readonly [number, string]",
      "default: number | null",
      '{ n: number; type: "pong" }',
      'export const nil = "None"',
      "Drop: each((s: State) => s.bag.keys(), ",
      "// Next == Fill(a)",
      "//   Rare (Fake.tla:6)"
    ]
  ) expect(text).toContain(part)
})

test("the actions of instances have their text, and an instance that takes no step is left out", async () => {
  const text = await skeleton(fakeSpec(modules.instances))
  expect(text).toMatch(/Take\(m\) == TRUE\n +Take: each\(.*\(s, m\) =>/)
  expect(text).toContain("//   A!Rare (")
  expect(text.match(/Next == Take\(ping\)/g)).toHaveLength(1)
  expect(text).not.toContain("Abstract")
})

test("a message in an inbox is taken from the state, and long lines are broken", async () => {
  const text = await skeleton(fakeSpec(modules.instances))
  expect(text).toContain("Take: each((s: State) => new Set(Object.values(s.inbox).flatMap(")
  expect(text.split("\n").filter(({ length }) => length > 120)).toEqual([])
})

test("each skeleton type-checks, and fails equal at an action that is not written", async () => {
  for (const [name, module] of Object.entries(modules)) {
    const file = join(dir, `${name}.ts`)
    writeFileSync(file, await skeleton(fakeSpec(module), { from }))
    const found = await equal(fakeSpec(module), (await import(file)).default)
    expect(found, name).toMatchObject({ verdict: "violated", detail: [expect.stringContaining("not written yet")] })
  }
  const compilerOptions = {
    typeRoots: [join(root, "node_modules/@types")],
    rewriteRelativeImportExtensions: false,
    allowImportingTsExtensions: true
  }
  const config = { extends: join(root, "tsconfig.json"), include: ["*.ts"], compilerOptions }
  writeFileSync(join(dir, "package.json"), JSON.stringify({ type: "module" }))
  writeFileSync(join(dir, "tsconfig.json"), JSON.stringify(config))
  const { status, stdout } = spawnSync(join(root, "node_modules/.bin/tsc"), ["-p", dir], { encoding: "utf8" })
  expect({ status, stdout }).toEqual({ status: 0, stdout: "" })
})

test("a module without an initial state is refused, and an endless one is sampled", async () => {
  await expect(skeleton(fakeSpec({ init: [] }))).rejects.toThrow("has no initial state")
  const endless = fakeSpec({ init: [{ x: 0 }], next: ({ x }) => [["Add", { x: x + 1 }]] })
  expect(await skeleton(endless, { maxStates: 50 })).toContain("come from a sample of 51 states")
})
