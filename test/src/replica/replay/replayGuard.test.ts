// Goal: no change of code rewrites acknowledged commands. Method: one server without ports, restarted with other code.
import { Effect, HashMap, Logger, Schema } from "effect"
import { copyFileSync, cpSync, globSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test, vi } from "vitest"
import { until } from "../../../../check/tools/support/until.ts"
import { backUp, defineMachine, open, start } from "../../../../entries/replica.ts"
import { long } from "../../../support/long.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const sum = { name: "sum", state: Schema.Int, command: Schema.Int, initial: 0 }
const adding = (version, amount, more = {}) =>
  defineMachine({ ...sum, version, apply: (total, n) => [total + amount(n), amount(n)], ...more })
/** A version without `previous` that reads the data of version 1. */
const successor = (amount, more = {}) => adding(2, amount, { oldestVersion: 1, ...more })
const [plain, limited, broken] = [(n) => n, (n) => n > 50 ? 0 : n, (n) => n.missing.field]
const withDefault = Schema.Int.pipe(Schema.withDecodingDefaultKey(Effect.succeed(0)))

/** Starts the machine, submits the commands, and returns the state. */
const run = async (machine, data, commands = [], atEnd = () => {}) => {
  await using node = await start(machine, { data, timeout: "1 minute", logLevel: "None" })
  for (const command of commands) await node.submit(command).catch(() => {})
  await atEnd(node)
  return await node.read((state) => state)
}
/** Fills `image` with what a crash right after the last reply leaves. */
const crash = async (node, data, image) => {
  await node.read(() => {})
  // The running server may rename a temporary file at any moment, and a start deletes those that remain.
  for (const name of filesIn(data)) if (!name.endsWith(".new")) copyFileSync(join(data, name), join(image, name))
}
const crashed = async (machine, data, commands) => {
  const image = temporaryDirectory()
  await run(machine, data, commands, (node) => crash(node, data, image))
  return image
}
const written = (machine, ...commands) => crashed(machine, temporaryDirectory(), commands)
const filesIn = (data) =>
  readdirSync(data, { withFileTypes: true }).filter((each) => each.isFile()).map(({ name }) => name)
/** After a crash, even a refused start clears the lock, and ends the log with an empty frame. */
const contents = (data) =>
  filesIn(data).filter((name) => name !== "lock-journal").map((name) => {
    const bytes = readFileSync(join(data, name))
    return [name, bytes.toString("latin1", 0, bytes.findLastIndex(Boolean) + 1).replace(/[^]{12}\[\]$/, "")]
  })
const compacted = (node) => until("the snapshot after the migration", node.canDeletePrevious)

test.each([
  ["a new limit", adding(1, plain), successor(limited), 70],
  ["a new limit in the same version", adding(1, plain), adding(1, limited), 70],
  ["a fixed bug", adding(1, broken), successor(plain), 0],
  ["another result", adding(1, plain), successor(plain, { apply: (total, n) => [total + n, 1] }), 70],
  ["a changed previous", adding(1, plain), adding(2, plain, { previous: adding(1, limited) }), 70]
])("%s stops the start and the backup, and the data stays", long, async (_, old, changed, total) => {
  const data = await written(old, 70)
  const before = contents(data)
  const message = expect.stringMatching(/entry \d+ now has another outcome than version 1 of sum/)
  await expect(run(changed, data)).rejects.toMatchObject({ _tag: "StartError", message })
  await expect(backUp(changed, { data, file: join(temporaryDirectory(), "backup") })).rejects.toMatchObject({ message })
  expect(contents(data)).toEqual(before)
  expect(await run(old, data)).toBe(total)
})

test("a clean close leaves no entry for a changed rule to rewrite", async () => {
  const data = temporaryDirectory()
  await run(adding(1, plain), data, [70])
  expect(await run(successor(limited), data, [5])).toBe(75)
})

test("close ends if the state cannot be encoded, and the log keeps its entries", long, async () => {
  const [data, unfit] = [temporaryDirectory(), adding(1, (n) => n / 2)]
  await run(unfit, data, [1])
  expect(await run(unfit, data)).toBe(0.5)
})

test("a directory of Lockstep 0.3.0 opens whole, and gets results in place of its fingerprints", long, async () => {
  // That release wrote `releasedData` with this machine, for the commands 70 and 5.
  const totals = (amount) => adding(1, plain, { apply: (total, n) => [total + amount(n), total + amount(n)] })
  const data = temporaryDirectory()
  cpSync(new URL("releasedData", import.meta.url), data, { recursive: true })
  const image = await crashed(totals(plain), data, [])
  expect(await run(totals(plain), data)).toBe(75)
  await expect(run(totals(limited), image)).rejects.toThrow("another outcome")
})

test("a higher version without previous says what it assumes", async () => {
  const [data, lines] = [await written(adding(1, plain), 70), []]
  const logger = Logger.make(({ message }) => lines.push(String(message)))
  await Effect.runPromise(Effect.provide(Effect.scoped(open(successor(plain), { data })), Logger.layer([logger])))
  expect(lines).toContainEqual(expect.stringContaining("assumes that its apply gives the states of version 1"))
})

test("a group that has moved without previous starts without oldestVersion, also after a crash", long, async () => {
  const [data, image] = [await written(adding(1, plain), 70), temporaryDirectory()]
  await run(successor(plain), data, [], async (node) => {
    await compacted(node)
    await crash(node, data, image)
  })
  expect(await run(adding(2, plain), image)).toBe(70)
})

test("a log without outcomes gets them at its next replay", long, async () => {
  const data = await written(adding(1, plain), 70)
  for (const file of globSync(`${data}/outcomes-*`)) rmSync(file)
  await expect(run(successor(limited), await crashed(adding(1, plain), data, []))).rejects.toThrow("another outcome")
})

test("a version without previous may add fields, and change a rule by context.version", long, async () => {
  const list = (version, fields, item) =>
    defineMachine({
      ...sum,
      version,
      oldestVersion: 1,
      state: Schema.Array(Schema.Struct({ n: Schema.Int, ...fields })),
      initial: [],
      apply: (items, n, context) => [[...items, item(n, context)], item(n, context)]
    })
  const data = await written(list(1, {}, (n) => ({ n })), 70)
  const next = list(2, { fee: withDefault }, (n, { version }) => ({ n: version > 1 ? limited(n) : n, fee: 0 }))
  expect(await run(next, data)).toEqual([{ n: 70, fee: 0 }])
})

test("previous applies the old commands, and the first new command gets the new rule", async () => {
  const data = await written(adding(1, plain), 70)
  const migrate = vi.fn((total) => 100 * total)
  expect(await run(adding(2, limited, { previous: adding(1, plain), migrate }), data, [80, 5], compacted)).toBe(7005)
  expect(migrate).toHaveBeenCalledTimes(2)
  expect(await run(adding(2, limited), data)).toBe(7005)
})

test("a renamed field is refused by its name, and a migration renames it and makes it a HashMap", long, async () => {
  const counts = Schema.Record(Schema.String, Schema.Int)
  const apply = ({ old }, n) => [{ old: { ...old, [n]: n } }, null]
  const previous = defineMachine({
    ...sum,
    version: 1,
    state: Schema.Struct({ old: counts }),
    initial: { old: {} },
    apply
  })
  const data = await written(previous, 7)
  const next = { ...sum, version: 2, oldestVersion: 1, apply: (state) => [state, null] }
  await expect(run(defineMachine({ ...next, state: Schema.Struct({ all: withDefault }), initial: { all: 0 } }), data))
    .rejects.toThrow(/state\.old: the Schema has no such field; to add, rename, convert or drop a field/)
  const migrating = defineMachine({
    ...next,
    state: Schema.Struct({ all: Schema.HashMap(Schema.String, Schema.Int) }),
    initial: { all: HashMap.empty() },
    previous,
    migrate: ({ old }) => ({ all: HashMap.fromIterable(Object.entries(old)) })
  })
  expect([...(await run(migrating, data, [], compacted)).all]).toEqual([["7", 7]])
})

test("a start without a previous that the data still needs is refused, and a rollback is not", long, async () => {
  const data = await written(adding(1, plain), 70)
  await expect(run(adding(2, plain, { previous: adding(1, plain), migrate: broken }), data, [1]))
    .rejects.toThrow("migrate of version 2 threw")
  await expect(run(adding(2, plain), data)).rejects.toThrow("still needs version 1")
  expect(await run(adding(1, plain), data)).toBe(71)
  writeFileSync(join(data, "migrations"), "[2")
  await expect(run(adding(2, plain), data)).rejects.toThrow("migrations: expected an array of versions")
})

test(
  "previous must reach back to the group's version, so that a skipped deployment skips no migration",
  long,
  async () => {
    const data = await written(adding(1, plain), 5)
    const third = adding(3, plain, { previous: adding(2, plain) })
    await expect(run(third, data)).rejects.toThrow("still needs version 1")
    const second = successor(plain, { apply: (total, n, { version }) => [total + n, version > 1 || n] })
    await run(second, data, [], (node) => until("version 2", () => node.submit(0)))
    expect(await run({ ...third, previous: second }, data)).toBe(5)
  }
)

test.each([
  [{ migrate: plain }, "migrate requires previous"],
  [{ previous: adding(2, plain) }, "with a version below 2"],
  [{ previous: adding(1, plain, { name: "other" }) }, "previous must be the machine sum"],
  [{ previous: adding(1, plain), migrate: async () => 0 }, "migrate must be a synchronous function"]
])("the invalid definition %# of previous or migrate is refused", (more, reason) => {
  expect(() => adding(2, plain, more)).toThrow(reason)
})
