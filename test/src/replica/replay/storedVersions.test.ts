// Goal: data from before a deleted migration is never served in silence. Method: one server without ports, on a
// directory that has never run the migration, as after a restore.
import { Effect, Logger, Schema } from "effect"
import { readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { backUp, defineMachine, open } from "../../../../entries/replica.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const price = { name: "price", state: Schema.Int, command: Schema.Int, initial: 0, apply: (_, n) => [n, null] }
const version = (n, more = {}) => defineMachine({ ...price, version: n, ...more })
const migration = { previous: version(1), migrate: (euros) => 100 * euros }

/** Starts the machine, submits the commands, and returns the state with the warnings about `oldestVersion`. */
const run = async (machine, data, ...commands) => {
  const logged = []
  const state = await Effect.gen(function*() {
    const node = yield* open(machine, { data, timeout: "1 minute" })
    yield* Effect.forEach(commands, node.submit)
    return yield* node.read((n) => n)
  }).pipe(
    Effect.scoped,
    Effect.provideService(Logger.CurrentLoggers, new Set([Logger.make(({ message }) => logged.push(String(message)))])),
    Effect.runPromise
  )
  return { state, warnings: logged.filter((line) => line.includes("oldestVersion")) }
}
const oldData = async () => {
  const data = temporaryDirectory()
  await run(version(1), data, 12)
  return data
}
const contents = (data) =>
  readdirSync(data, { withFileTypes: true }).filter((each) => each.isFile())
    .map(({ name }) => [name, readFileSync(join(data, name), "base64")])

test.each([
  ["the machine", version(2, { oldestVersion: 2 })],
  ["its previous", version(3, { previous: version(2, { oldestVersion: 2 }) })]
])("oldestVersion of %s stops the start and the backup, and previous then migrates the data", async (_, machine) => {
  const data = await oldData()
  const before = contents(data)
  const message = expect.stringMatching(/oldestVersion is 2, but .* version 1 .* name that machine in previous/)
  await expect(run(machine, data)).rejects.toMatchObject({ _tag: "StartError", message })
  await expect(backUp(machine, { data, file: join(temporaryDirectory(), "backup") })).rejects.toMatchObject({ message })
  expect(contents(data)).toEqual(before)
  expect(await run(version(2, { oldestVersion: 2, ...migration }), data)).toEqual({ state: 1200, warnings: [] })
})

test("without oldestVersion, older data is served with a warning", async () => {
  expect(await run(version(2), await oldData()))
    .toEqual({ state: 12, warnings: [expect.stringContaining("reads data of version 1 without a migration")] })
})

test("previous migrates data that has been served without it", async () => {
  const data = await oldData()
  /** The command 0 changes nothing, and tells the group's version. */
  const apply = (old, n, context) => n === 0 ? [old, context.version] : [n, null]
  await Effect.gen(function*() {
    const node = yield* open(version(2, { apply }), { data, timeout: "1 minute" })
    while ((yield* node.submit(0)) < 2) yield* Effect.sleep(20)
  }).pipe(Effect.scoped, Effect.provideService(Logger.CurrentLoggers, new Set()), Effect.runPromise)
  const restored = version(2, { ...migration, apply, previous: version(1, { apply }) })
  expect((await run(restored, data)).state).toBe(1200)
})

test("an oldestVersion that includes the data ends the warning", async () => {
  expect(await run(version(2, { oldestVersion: 1 }), await oldData())).toEqual({ state: 12, warnings: [] })
})

test.each([{}, { oldestVersion: 2 }])("a new group with %o starts and restarts without a warning", async (more) => {
  const data = temporaryDirectory()
  expect(await run(version(2, more), data, 5)).toEqual({ state: 5, warnings: [] })
  expect(await run(version(2, more), data)).toEqual({ state: 5, warnings: [] })
})

test.each([0, 3, 1.5, "2", null])("the oldestVersion %o is refused", (oldestVersion) => {
  expect(() => version(2, { oldestVersion })).toThrow("oldestVersion must be a whole number from 1")
})
