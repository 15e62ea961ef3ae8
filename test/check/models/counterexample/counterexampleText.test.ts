// Goal: a counterexample of any layer is in words, and says what is wrong.
// Method: walk each layer through all of its actions; print real counterexamples of mutants, and states made by hand.
import { describe, expect, it } from "vitest"
import { counterexampleText } from "../../../../check/models/counterexample/counterexampleText.ts"
import { explainerOf } from "../../../../check/models/counterexample/explainers.ts"
import { InitDisk } from "../../../../check/models/disk/Disk.ts"
import { InitSeat } from "../../../../check/models/disk/Identity.ts"
import type { IdentityWorld } from "../../../../check/models/disk/Identity.ts"
import { runLayerOf } from "../../../../check/models/scenarios/runner/ModelRunLayers.ts"
import type { AnyWorld } from "../../../../check/models/scenarios/runner/ModelRunLayers.ts"
import { loadModels } from "../../../../check/models/table/load.ts"
import type { ModelSpec } from "../../../../check/models/table/Table.ts"
import { settled, successors } from "../../../../check/tools/explorer/Naive.ts"
import { counterexampleOf, faultsIn } from "./counterexampleOf.ts"

const models = loadModels()

/** Actions that the bounds of a layer's models switch off, or that the walks do not reach. */
const notWalked: Readonly<Record<string, ReadonlyArray<string>>> = {
  "one-of-two": ["ApplyAction", "LeaderContactLostAction", "CheckQuorumAction"],
  clocks: ["Expire"],
  reads: ["Campaigns"]
}

const actionOf = (label: string): string => label.split("_")[0]!

/** A walk that prefers the actions of `wanted`, and removes those that it takes. */
const walk = (spec: ModelSpec, wanted: Set<string>, seed: number): ReadonlyArray<AnyWorld> => {
  const { model } = runLayerOf(spec)
  const worlds = [settled(model, model.root)]
  for (let random = seed; worlds.length < 25 && wanted.size > 0;) {
    const all = successors(model, worlds.at(-1)!)
    random = (random * 16_807) % 2_147_483_647
    const next = all.find(({ step }) => wanted.has(actionOf(step.label))) ?? all[random % all.length]
    if (next === undefined) break
    wanted.delete(actionOf(next.step.label))
    worlds.push(next.world)
  }
  return worlds
}

describe.each([...Map.groupBy(models.filter(({ layer }) => layer !== "raft"), ({ layer }) => layer)])(
  "the layer %s",
  (_, specs) => {
    it("can say what is wrong for each of its properties", () => {
      const missing = specs.flatMap((spec) =>
        runLayerOf(spec).model.properties.filter(({ name }) => explainerOf(spec).faults[name] === undefined)
      )
      expect(missing.map(({ name }) => name)).toEqual([])
    })

    it("has a sentence for each action that its budgets allow, and finds nothing wrong in a correct run", () => {
      const wanted = new Set(specs.flatMap((spec) => {
        const { actions, root } = runLayerOf(spec).model
        return actions.filter(({ spends }) => spends === undefined || root.left[spends]! > 0)
          .map(({ name }) => actionOf(name))
      }))
      for (const idle of notWalked[specs[0]!.layer] ?? []) wanted.delete(idle)
      for (let seed = 1; seed <= 300 && wanted.size > 0; seed++) {
        const [spec, { size }] = [specs[seed % specs.length]!, wanted]
        const worlds = walk(spec, wanted, seed)
        if (wanted.size === size) continue
        const text = counterexampleText(spec, worlds, "A run", runLayerOf(spec).model.properties.at(-1)!.name)
        expect(text).not.toMatch(/Action|undefined|NaN|\[object|\{"|has no step|What is wrong/)
        expect(text.match(/^ +\d+\. (\S+ ){2,}\S+\.$/gm), text).toHaveLength(worlds.length - 1)
      }
      expect([...wanted]).toEqual([])
    })
  }
)

describe("the layer raft", () => {
  it("can say what is wrong for each of its properties", () => {
    const missing = models.filter(({ layer }) => layer === "raft").flatMap((spec) =>
      runLayerOf(spec).model.properties.filter(({ name }) => explainerOf(spec).faults[name] === undefined)
    )
    expect([...new Set(missing.map(({ name }) => name))]).toEqual([])
  })

  it("explains its notation, and a step that violates a property", () => {
    const text = counterexampleOf("E07", "VoteOnce")
    expect(text).toContain("t2: term 2. c1: commit index 1.")
    expect(faultsIn(text)[0]).toMatch(/^s\d has voted for s\d in term 1, and now /)
  })
})

describe("a state that the code does not reach, as TLC may find one", () => {
  const ending = (layer: string, property: string, change: (first: never) => unknown): string => {
    const spec = models.find((one) => one.layer === layer)!
    const { root } = runLayerOf(spec).model
    return counterexampleText(spec, [root, { ...root, actors: [change(root.actors[0] as never)] }], "", property)
  }

  it("is shown with its changes, and with what is wrong in it", () => {
    const text = ending("disk", "AcknowledgedIsDurable", () => ({ ...InitDisk, memory: [1, 2], acknowledged: 2 }))
    expect(text).toContain("1. The TypeScript code has no step to this state.\n       Its memory has records 1 and 2.")
    expect(faultsIn(text)).toEqual([
      "The server has acknowledged records 1 and 2, but the durable part of its disk has no record."
    ])
  })

  it("is not called wrong if the code's property holds in it", () => {
    expect(faultsIn(ending("disk", "AcknowledgedIsDurable", () => ({ ...InitDisk, memory: [1] })))).toEqual([])
  })

  it("names the disk that has forgotten a promise", () => {
    const s1 = { ...InitSeat, up: true, folder: { ...InitSeat.folder, standing: "counts" }, promised: 1 }
    const forgetful = (first: IdentityWorld): unknown => ({ ...first, servers: { ...first.servers, s1 } })
    expect(faultsIn(ending("identity", "NothingIsForgotten", forgetful))).toEqual([
      "The disk of s1 is admitted with 0 promises, but s1 has made more."
    ])
  })
})

it("a late copy of a command: the property, each step, and the second execution", () => {
  expect(counterexampleOf("K04", "RefinesKV")).toMatchInlineSnapshot(`
    "kv-window violates RefinesKV
    RefinesKV: Clients observe a single key-value store, in which each command takes effect at most once.

    At the start:
      Entry 1 is a request for a session with a timeout of 5, and opens session 1.
      The store has no key and session 1.
      s1 has applied the log up to entry 1.
      c1 has session 1.

    Steps:
      1. c1 sends command 1 (append k x) to s1.
      2. s1 commits command 1 of client c1 (append k x) as entry 2.
           The entry has the result OK.
           k changes from absent to "x".
           Session 1 stores the result of command 1.
      3. s1 applies entry 2, and replies to c1.
      4. c1 receives the result OK for command 1.
      5. c1 sends command 2 (append k x) to s1.
      6. s1 commits command 2 of client c1 (append k x) as entry 3.
           The entry has the result OK.
           k changes from "x" to "xx".
           Session 1 stores the result of command 2, and forgets the result of command 1.
      7. s1 commits a copy of command 1 of client c1 (append k x) as entry 4.
           The entry has the result OK.
           k changes from "xx" to "xxx".

    What is wrong at the end:
      Command 1 of client c1 (append k x) has taken effect twice: as entry 2, and again as entry 4.
      The second time, k changes from "xx" to "xxx"."
  `)
})
