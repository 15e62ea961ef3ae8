// Goal: the proof of atomic commit fails for unsafe rules, survives harmless edits, and is not vacuous.
import { describe, expect, test } from "vitest"
import { FALSE } from "../../../../../check/models/proof/logic/index.ts"
import { atomicityObligations } from "../../../../../check/models/proof/obligations/atomicity.ts"
import { queryOf } from "../../../../../check/models/proof/obligations/index.ts"
import type { Obligation, Source } from "../../../../../check/models/proof/obligations/index.ts"
import { attempt } from "../../../../../check/models/proof/prove.ts"
import { transactionsMutants } from "../../../../../check/zoo/mutants/transactions.ts"
import { edited, read } from "../edited.ts"
import { solver, withoutSolver } from "../solver.ts"

type Edit = [path: string, from: string, to: string]

const [intents, coordinator, ledger, group, access] = ["Intents", "Coordinator", "Ledger", "Group", "Access"]
  .map((name) => `src/shards/${name}.ts`)
const theorem = "spec/proof/Atomicity.tla"
const sources: readonly Source[] = ["code", "spec"]

/** A twentieth of the limit of `lockstep prove`. */
const limit = 500_000

/** The obligations whose names go on with `start` after the first word. */
const obligationsOf = (source: Source, start: string, edits: readonly Edit[] = []): Obligation[] => {
  const name = `atomicity ${start}`
  const wanted = (topic: string): boolean => topic.startsWith(name.split(" / ")[0]!)
  return [...atomicityObligations({ sources: edited(...edits), source, wanted })]
    .filter((obligation) => obligation.name.startsWith(name))
}

const unproved = async (obligations: readonly Obligation[], seed = 0): Promise<string[]> => {
  expect(obligations).not.toEqual([])
  const names: string[] = []
  for (const obligation of obligations) {
    const { verdict } = await attempt(solver!, queryOf(obligation), { limit, seed })
    if (verdict !== "unsat") names.push(obligation.name)
  }
  return names
}

const expectFailure = async (source: Source, name: string, edits: readonly Edit[]): Promise<void> =>
  expect(await unproved(obligationsOf(source, name, edits))).toEqual([`atomicity ${name}`])

/** An obligation that each of the zoo's mutants breaks. */
const caught: Readonly<Record<string, string>> = {
  TX1: "Step / PhasesAreDue",
  TX2: "Settle / RepliesAreTrue",
  TX3: "Step / PhasesAreDue",
  TX6: "Prepare / PreparedOnce",
  TX7: "Step / OutcomesAreTrue",
  TX8: "Prepare / LockedKeysLast",
  TX9: "Commit / MapIsStored",
  TX15: "Decide / VotesAreBehind"
}

/** This mutant of the specification looks into `lives`, so the translator refuses it. */
const isRefused = (id: string, source: Source): boolean => id === "TX9" && source === "spec"

/** The mutants that break nothing that the theorem states. */
const notCovered: Readonly<Record<string, string>> = {
  TX10: "`versionOf` is trusted, and swaps.test.ts tests it",
  TX11: "restores",
  TX12: "restores",
  TX13: "liveness",
  TX14: "liveness",
  TX19: "rebuilds"
}

const mutants = transactionsMutants.filter(({ edits }) =>
  edits.some(({ file }) => [intents, coordinator].includes(file))
)

const editsOf = (id: string, source: Source): Edit[] => {
  const { edits, spec } = mutants.find((mutant) => mutant.id === id)!
  return (source === "code" ? edits : spec!).map(({ file, from, to }) => [file, from, to])
}

test("each mutant of the two files is caught, or listed as not covered", () => {
  const listed = [...Object.keys(caught), ...Object.keys(notCovered)]
  expect(listed.toSorted()).toEqual(mutants.map(({ id }) => id).toSorted())
})

describe.skipIf(!solver).each(sources)(`Atomic commit, of the %s${withoutSolver}`, (source) => {
  test.each(process.env["LOCKSTEP_SWEEP"] ? [1, 2, 3] : [1])(
    "is proved far below the limit with seed %i",
    async (seed) => {
      expect(await unproved(obligationsOf(source, ""), seed)).toEqual([])
    }
  )

  test.each(Object.entries(caught))("is not proved of %s: %s", async (id, name) => {
    const edits = editsOf(id, source)
    if (isRefused(id, source)) expect(() => obligationsOf(source, name, edits)).toThrow(/^spec\/Intents\.tla/)
    else await expectFailure(source, name, edits)
  })

  test("has no action whose guard contradicts the invariant", async () => {
    const actions = new Map(obligationsOf(source, "").map((each) => [each.name.split(" / ")[0]!, each]))
    expect(actions.size).toBeGreaterThan(12)
    for (const [name, each] of actions) {
      const query = queryOf({ ...each, goal: FALSE, slice: [...each.facts.keys()] })
      expect((await attempt(solver!, query, { limit: 100_000 })).verdict, name).not.toBe("unsat")
    }
  })

  test.each([
    ["Prepare", `~ Prepares(A, x, shard, "prepare", time)`],
    ["Decide", `~ Writes(A, x, shard, "decide", time)`],
    ["Commit", `~ Writes(A, x, shard, "commit", time)`],
    ["Command", "~ Executes(A, shard, time, command)"],
    ["Lock", "~ Executes(A, shard, time, lock)"],
    ["Read", `~ Looked(A, shard, time, keys, "versioned").isSeen`],
    ["Confirm", "ReadKeys(shard) = {}"]
  ])("does not prove that %s has no effect", (action, claim) => {
    const [definition, head] = new RegExp(`^(TrueOf${action}\\(.*?\\) ==)[^]*?(?=\\n[^ ])`, "m").exec(read(theorem))
    return expectFailure(source, `${action} / TrueOf${action}`, [[theorem, definition, `${head} ${claim}`]])
  })

  test.each([
    ["a new case", "purge", `    case "purge":\n`, `request.type = "purge"`],
    ["a default case", "\\w+", "    default:\n", "OTHER"]
  ])("refuses %s of Transact, which has no action", (_, type, label, guard) => {
    const [inCode, inSpec] = [`    case "convert":\n`, `"convert" -> Voted(store, "yes")`]
    const edit: Edit = source === "code"
      ? [intents, inCode, inCode + label]
      : ["spec/Intents.tla", inSpec, `${inSpec}\n       [] ${guard} -> Voted(store, "yes")`]
    expect(() => obligationsOf(source, "start", [edit])).toThrow(
      new RegExp(`Transact handles requests of the type ${type}`)
    )
  })
})

describe.skipIf(!solver)(`Atomic commit, of an edited specification${withoutSolver}`, () => {
  test.each([`[status |-> "OK"]`, `[status |-> "ABSENT"]`])(
    "is not proved if a read of a locked key returns %s",
    (result) =>
      expectFailure("spec", "Read / TrueOfRead", [[
        "spec/Access.tla",
        "CHOOSE obstacle \\in obstacleTo(shard, keys) : TRUE",
        result
      ]])
  )

  test("is not proved if `lock` gets another key", () =>
    expectFailure("spec", "Lock / MapIsStored", [["spec/LockRules.tla", "key |-> @.key", `key |-> "other"`]]))
})

describe.skipIf(!solver)(`Atomic commit, of edited code${withoutSolver}`, () => {
  test.each<[string, string, Edit]>([
    ["`prepare` ignores locks", "Prepare / OneIntentPerKey", [intents, " ?? blockerOf(store.ledger, keys)", ""]],
    ["`decide` ignores locks", "Decide / TrueOfDecide", [intents, " ?? blockerOf(store.ledger, keysOf(swap))", ""]],
    ["`commit` drops the writes", "Commit / MapIsStored", [intents, "to: intent.to,", "to: [],"]],
    ["the index lacks a locked key", "Prepare / OwnersAreIndexed", [
      ledger,
      "  for (const [key] of intent?.held ?? []) owners = Table.set(owners, key, id)\n",
      ""
    ]],
    ["`convert` empties the ledger", "Convert / IntentsStay", [
      intents,
      `      return { store, reply: "yes" }`,
      `      return { store: { ...store, ledger: EmptyLedger }, reply: "yes" }`
    ]],
    ["`open` empties the ledger", "Open / IntentsStay", [
      group,
      "  const hasWritten =",
      `  if (request.type === "open" && after.ledger !== undefined) after.ledger = withWrites(EmptyLedger, keys)\n  const hasWritten =`
    ]],
    ["a locked key keeps its expiry", "Prepare / LockedKeysLast", [
      intents,
      "keys.reduce((rest, key) => Table.remove(rest, key), ends)",
      "ends"
    ]],
    ["`abort` makes its keys expire", "Abort / MapIsStored", [intents, "(ends, key, end, end)", "(ends, key, 0, 0)"]],
    ["`abort` restores an expiry with another measure", "Abort / MapIsStored", [
      intents,
      "key, end, end)",
      "key, end, 0)"
    ]],
    ["`abort` gives an expiry to keys that had none", "Abort / MapIsStored", [
      intents,
      " if (end !== null) ends =",
      " ends ="
    ]],
    ["`get` ignores locks", "Command / TrueOfCommand", [
      group,
      "touchesKeys ? keysOf",
      `touchesKeys && request.operation.op !== "get" ? keysOf`
    ]],
    ["`lock` ignores intents", "Lock / TrueOfLock", [
      group,
      "touchesKeys ? keysOf",
      `touchesKeys && request.operation.op !== "lock" ? keysOf`
    ]],
    ["`lock` overwrites its key", "Lock / MapIsStored", ["src/kv/Locks.ts", `{ op: "lock",`, `{ op: "put",`]],
    ["`lock` gets another key", "Lock / MapIsStored", ["src/kv/Locks.ts", `"lock", key,`, `"lock", key: "other",`]],
    ["`lock` raises no version", "Lock / SeenStays", [
      group,
      "undefined && hasWritten",
      "undefined && hasWritten && !isNumbered(request)"
    ]],
    ["a read returns another key's value", "Read / TrueOfRead", [
      "src/kv/Reads.ts",
      "valueOf(kv.data, key)",
      `valueOf(kv.data, "other")`
    ]],
    ["`clear` ignores locks", "Command / TrueOfCommand", [access, "anyBlocker(shard.ledger)", "undefined"]],
    ["the second round of a read ignores locks", "Confirm / TrueOfConfirm", [
      access,
      "if (obstacle !== undefined) return obstacle",
      `if (obstacle !== undefined && kind !== "version") return obstacle`
    ]],
    ["a new TTL raises no version", "Decide / SeenStays", [intents, "[...swap.to, ...livesOf(swap)]", "[...swap.to]"]],
    ["a record resets the versions", "Forget / CountsGrow", [
      ledger,
      "  records: participants === null",
      "  versions: Table.empty,\n  records: participants === null"
    ]],
    ["a refused `settle` aborts", "Step / PhasesAreDue", [coordinator, ` && m.phase === "decide"))`, "))"]],
    ["an outcome changes", "Step / TrueOfStep", [
      coordinator,
      `m.outcome === "pending" ? outcome : m.outcome`,
      "outcome"
    ]]
  ])("is not proved if %s", (_, name, edit) => expectFailure("code", name, [edit]))

  test("refuses a changed `versionOf`, which is trusted", () => {
    expect(() => obligationsOf("code", "start", [[intents, ".${present}`", "`"]])).toThrow(
      "versionOf is taken on trust"
    )
  })

  test.each<[string, string, Edit]>([
    ["`blockerOf` has no shortcut", "Prepare", [intents, "  if (ledger.owners.size === 0) return undefined\n", ""]],
    ["all shards prepare at once", "Send", [coordinator, "m.remaining.slice(0, 1)", "m.remaining"]],
    ["`abort` goes to all participants", "Step", [coordinator, "{ ...m, participants }", "m"]]
  ])("stays proved if %s", async (_, action, edit) => {
    expect(await unproved(obligationsOf("code", action, [edit]))).toEqual([])
  })
})
