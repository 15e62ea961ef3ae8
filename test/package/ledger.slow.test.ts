// Goal: rolling upgrades of a user's machine lose no acknowledged transfer, and bad ones are reported. Method: the
// ledger example runs from the installed package on three processes, which restart while clients send transfers.
import { cpSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { setTimeout } from "node:timers/promises"
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from "vitest"
import { freePorts } from "../../check/tools/support/freePorts.ts"
import { until } from "../../check/tools/support/until.ts"
import type { Receipt } from "../../examples/replica/ledger/transfers.ts"
import packageJson from "../../package.json" with { type: "json" }
import { clone, endAll, folder, output, project, start } from "./Project.ts"
import type { Running } from "./Project.ts"

/** The state of versions 2 and 3 as JSON. */
interface State {
  readonly balances: { readonly values: ReadonlyArray<readonly [string, number]> }
  readonly receipts: { readonly values: ReadonlyArray<readonly [number, Receipt]> }
}

const here = folder()
const user = join(here, "user")
const ids = ["s1", "s2", "s3"]
const accounts = ["ada", "grace", "alan"]
const ports = new Map<string, number>()
const servers = new Map<string, Running>()
const acknowledged: Array<{ readonly id: string; readonly receipt: Receipt }> = []
/** The errors with which running servers have replied to transfers. */
const failures: Array<string> = []

beforeAll(async () => {
  output(clone(join(here, "clone")), "npm", "pack", "--pack-destination", here)
  project(user, join(here, `lockstep-${packageJson.version}.tgz`))
  cpSync(join(user, "node_modules/lockstep/examples/replica/ledger"), user, { recursive: true })
  const free = await freePorts(2 * ids.length)
  for (const id of ids) ports.set(id, free.pop()!)
  const peers = Object.fromEntries(ids.map((id) => [id, { peers: `127.0.0.1:${free.pop()}` }]))
  const cluster = { cluster: "bank", servers: peers, electionTimeout: { min: 1000, max: 2000 } }
  writeFileSync(join(user, "lockstep.json"), JSON.stringify(cluster))
})
afterEach(async () => {
  await Promise.all(Array.from(servers.values(), (server) => server.end("SIGKILL")))
  rmSync(join(user, "data"), { recursive: true, force: true })
  acknowledged.length = 0
})
afterAll(() => {
  endAll()
  rmSync(here, { recursive: true })
})

/** The reply of a server; `undefined` if the server is down or the call fails. */
const call = <A>(id: string, route: string, body: object = {}): Promise<A | undefined> =>
  fetch(`http://127.0.0.1:${ports.get(id)}/${route}`, { method: "POST", body: JSON.stringify(body) })
    .then(async (response) => {
      if (response.ok) return await response.json() as A
      if (route === "transfer") failures.push(`${id}: ${await response.text()}`)
    })
    .catch(() => undefined)

const serve = (id: string, deployment: string): Promise<void> => {
  servers.set(id, start(user, process.execPath, "server.ts", deployment, id, String(ports.get(id))))
  return servers.get(id)!.says("runs version")
}

const sendTransfers = async (id: string, signal: AbortSignal): Promise<void> => {
  for (let n = 0; !signal.aborted; n++) {
    const transfer = { from: accounts[n % 3], to: accounts[(n + 1) % 3], amount: 1 + n % 7 }
    const receipt = await call<Receipt | null>(id, "transfer", transfer)
    if (receipt) acknowledged.push({ id, receipt })
    else await setTimeout(20)
  }
}

/** Waits until every server has acknowledged further transfers. */
const progress = (): Promise<void> => {
  const { length } = acknowledged
  const isServing = (server: string): boolean =>
    acknowledged.slice(length).filter(({ id }) => id === server).length > 20
  return until("transfers at every server", () => ids.every(isServing))
}

const restart = async (id: string, signal: "SIGKILL" | "SIGTERM", deployment: string): Promise<void> => {
  const { status, stderr } = await servers.get(id)!.end(signal)
  expect(status, stderr).toBe(signal === "SIGTERM" ? 0 : null)
  await serve(id, deployment)
  await progress()
}

const canDeletePrevious = async (): Promise<boolean> => await call("s1", "can-delete-previous") === true

const expectNoLoss = async (id: string): Promise<void> => {
  let state: State | undefined
  await until(`the state at ${id}`, async () => (state = await call<State>(id, "state")) !== undefined)
  const receipts = new Map(state!.receipts.values)
  for (const { receipt } of acknowledged) expect(receipts.get(receipt.index)).toEqual(receipt)
  const expected = Object.fromEntries(accounts.map((name) => [name, 1_000_000]))
  for (const { amount, fee, from, to } of receipts.values()) {
    expected[from]! -= amount + fee
    expected[to]! += amount
  }
  expect(Object.fromEntries(state!.balances.values)).toEqual(expected)
}

/** Writes a deployment that changes these fields of the second one. */
const deploymentWith = (name: string, fields: string): string => {
  const lines = [
    `import * as HashMap from "effect/HashMap"`,
    `import { defineMachine } from "lockstep/replica"`,
    `import { book } from "./v2.ts"`,
    `import { ledger as good } from "./v2FromV1.ts"`,
    `export * from "./v2FromV1.ts"`,
    `export const ledger = defineMachine({ ...good, ${fields} })`
  ]
  writeFileSync(join(user, name), lines.join("\n"))
  return `./${name}`
}

const expectRefusal = async (deployment: string, reason: string): Promise<void> => {
  for (const id of ids) await restart(id, "SIGKILL", deployment)
  for (const id of ids) {
    await until(`the reason at ${id}`, async () => {
      const status = await call<{ problems: Array<{ text: string }> }>(id, "status")
      return status?.problems.some(({ text }) => text.includes(reason)) === true
    })
    expect(await call(id, "status")).toMatchObject({ version: 1 })
    expect(await call(id, "balance/ada")).toEqual(expect.any(Number))
  }
  await progress()
  expect(failures).toEqual([])
}

test("three bad deployments are reported, and a migrate that throws or is random costs no write", async () => {
  await Promise.all(ids.map((id) => serve(id, "./v1.ts")))
  const load = new AbortController()
  onTestFinished(() => load.abort())
  const clients = [...ids, ...ids].map((id) => sendTransfers(id, load.signal))
  await progress()
  failures.length = 0

  await expectRefusal(
    deploymentWith("throws.ts", `migrate: () => { throw new Error("no account") }`),
    "threw: no account"
  )
  const random = "migrate: (old) => ({ ...good.migrate(old), balances: HashMap.make([crypto.randomUUID(), 1]) })"
  await expectRefusal(deploymentWith("random.ts", random), "migrate gives different states")
  for (const id of ids) await restart(id, "SIGKILL", "./v2FromV1.ts")
  await until("the end of version 1", canDeletePrevious)
  expect(failures).toEqual([])

  // The log has no large transfer yet, so the start cannot notice the new rule.
  const withFee = "version: 3, oldestVersion: 2, previous: undefined, migrate: undefined, "
    + "apply: (state, transfer, { index }) => book(state, { ...transfer, index, fee: transfer.amount > 100 ? 1 : 0 })"
  await restart("s3", "SIGTERM", deploymentWith("withFee.ts", withFee))
  await call("s1", "transfer", { from: "ada", to: "grace", amount: 500 })
  const { stderr } = await servers.get("s3")!.ended
  expect(stderr).toMatch(/has no previous, and assumes.*the state of s3 differs from that of a majority/s)
  const { length } = acknowledged
  await until("transfers without s3", () => acknowledged.length > length + 20)
  load.abort()
  await Promise.all(clients)

  for (const id of ["s1", "s2"]) await expectNoLoss(id)
})

test("the ledger keeps every acknowledged transfer through two rolling upgrades", async () => {
  await Promise.all(ids.map((id) => serve(id, "./v1.ts")))
  const load = new AbortController()
  onTestFinished(() => load.abort())
  const clients = [...ids, ...ids].map((id) => sendTransfers(id, load.signal))
  await progress()

  await restart("s1", "SIGTERM", "./v2FromV1.ts")
  await restart("s2", "SIGKILL", "./v2FromV1.ts")
  expect(await call("s1", "can-delete-previous")).toBe(false)
  await expect(restart("s2", "SIGKILL", "./v3.ts")).rejects.toThrow("still needs version 1")
  await serve("s2", "./v2FromV1.ts")
  await restart("s3", "SIGKILL", "./v2FromV1.ts")
  await until("the end of version 1", canDeletePrevious)
  for (const name of ["v1.ts", "v2FromV1.ts"]) rmSync(join(user, name))

  await restart("s1", "SIGKILL", "./v3.ts")
  await restart("s2", "SIGTERM", "./v3.ts")
  expect(acknowledged.filter(({ receipt }) => receipt.fee > 0)).toEqual([])
  await restart("s3", "SIGTERM", "./v3.ts")
  await until("the end of version 2", canDeletePrevious)
  await Promise.all(ids.map((id) => restart(id, "SIGKILL", "./v3.ts")))
  load.abort()
  await Promise.all(clients)

  for (const id of ids) await expectNoLoss(id)
  // The rule has changed once, at one index.
  const inOrder = acknowledged.map(({ receipt }) => receipt).sort((a, b) => a.index - b.index)
  expect(inOrder.map(({ fee }) => fee).join("")).toMatch(/^0+1+$/)
})
