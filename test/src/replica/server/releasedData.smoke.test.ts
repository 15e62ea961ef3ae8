// Goal: data from before migrations and recorded outcomes opens whole, and can be migrated. Method: commit 6e7e7c7e wrote
// `releasedData` with `v1`, for the amounts 1 to 20. Its snapshot has the first commands, and its log has the rest.
import * as HashMap from "effect/HashMap"
import * as Schema from "effect/Schema"
import { cpSync } from "node:fs"
import { expect, it } from "vitest"
import { until } from "../../../../check/tools/support/until.ts"
import { defineMachine, start } from "../../../../entries/replica.ts"
import { Site } from "./Site.ts"

const v1 = defineMachine({
  name: "bank",
  version: 1,
  state: Schema.Struct({ accounts: Schema.Record(Schema.String, Schema.BigInt), dates: Schema.Array(Schema.Date) }),
  command: Schema.Struct({ to: Schema.String, amount: Schema.BigInt, at: Schema.Date }),
  result: Schema.BigInt,
  initial: { accounts: {}, dates: [] },
  apply: ({ accounts, dates }, { amount, at, to }) => {
    if (amount === 19n) throw new Error("a bug")
    const balance = (accounts[to] ?? 0n) + amount
    return [{ accounts: { ...accounts, [to]: balance }, dates: [...dates, at] }, balance]
  }
})

const v2 = defineMachine({
  name: "bank",
  version: 2,
  state: Schema.HashMap(Schema.String, Schema.BigInt),
  command: v1.command,
  initial: HashMap.empty(),
  apply: (balances, { amount, to }) => [HashMap.modify(balances, to, (balance) => balance + amount), null]
})

const v2FromV1 = defineMachine({
  ...v2,
  previous: v1,
  migrate: ({ accounts }) => HashMap.fromIterable(Object.entries(accounts))
})

it.each([
  ["opens whole, and is then migrated", true],
  ["is migrated at its first start", false]
])("released data %s", async (_, opensFirst) => {
  const site = await Site.make()
  const options = { data: site.path("data"), cluster: site.file("c.json", ["s1"]), timeout: "1 hour" } as const
  cpSync(new URL("releasedData", import.meta.url), options.data, { recursive: true })
  if (opensFirst) {
    await using old = await start(v1, options)
    const dates = Array.from({ length: 20 }, (__, n) => new Date(n + 1)).toSpliced(18, 1)
    expect(await old.read((state) => state)).toEqual({ accounts: { ada: 81n, grace: 110n }, dates })
  }
  await using migrating = await start(v2FromV1, options)
  await until("the migration", () => migrating.canDeletePrevious())
  await migrating.submit({ to: "ada", amount: 19n, at: new Date(0) })
  await migrating.close()
  await using node = await start(v2, options)
  expect(await node.read(Object.fromEntries)).toEqual({ ada: 100n, grace: 110n })
})
