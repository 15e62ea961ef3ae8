// Goal: data from before a deleted migration is never served. Method: one server without ports, on a
// directory that has never run the migration, as after a restore.
import { Schema } from "effect"
import { readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { backUp, defineMachine, start } from "../../../../entries/replica.ts"
import { long } from "../../../support/long.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const price = { name: "price", state: Schema.Int, command: Schema.Int, initial: 0, apply: (_, n) => [n, null] }
const version = (n, more = {}) => defineMachine({ ...price, version: n, ...more })
const migration = { previous: version(1), migrate: (euros) => 100 * euros }

/** Starts the machine, submits the commands, and returns the state. */
const run = async (machine, data, ...commands) => {
  await using node = await start(machine, { data, timeout: "1 minute", logLevel: "None" })
  for (const command of commands) await node.submit(command)
  return await node.read((n) => n)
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
])(
  "oldestVersion of %s stops the start and the backup, and previous then migrates the data",
  long,
  async (_, machine) => {
    const data = await oldData()
    const before = contents(data)
    const message = expect.stringMatching(/the data still needs version 1 .* name that machine in previous/)
    await expect(run(machine, data)).rejects.toMatchObject({ _tag: "StartError", message })
    await expect(backUp(machine, { data, file: join(temporaryDirectory(), "backup") })).rejects.toMatchObject({
      message
    })
    expect(contents(data)).toEqual(before)
    expect(await run(version(2, { oldestVersion: 2, ...migration }), data)).toBe(1200)
  }
)

test(
  "without oldestVersion, older data stops the start and the backup, and previous then migrates it",
  long,
  async () => {
    const data = await oldData()
    const before = contents(data)
    const message = expect.stringMatching(/the data has version 1 of price, .* previous .* set oldestVersion to 1/)
    await expect(run(version(2), data)).rejects.toMatchObject({ _tag: "StartError", message })
    await expect(backUp(version(2), { data, file: join(temporaryDirectory(), "backup") }))
      .rejects.toMatchObject({ message })
    expect(contents(data)).toEqual(before)
    expect(await run(version(2, migration), data)).toBe(1200)
  }
)

test("an oldestVersion that includes the data accepts it", async () => {
  expect(await run(version(2, { oldestVersion: 1 }), await oldData())).toBe(12)
})

test.each([{}, { oldestVersion: 2 }])("a new group with %o starts and restarts", long, async (more) => {
  const data = temporaryDirectory()
  expect(await run(version(2, more), data, 5)).toBe(5)
  expect(await run(version(2, more), data)).toBe(5)
})

test.each([0, 3, 1.5, "2", null])("the oldestVersion %o is refused", (oldestVersion) => {
  expect(() => version(2, { oldestVersion })).toThrow("oldestVersion must be a whole number from 1")
})
