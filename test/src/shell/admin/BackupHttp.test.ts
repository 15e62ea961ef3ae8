// Goal: a server's backup routes report correctly which state they send, because the command chooses its source by
// that. Method: the routes without a socket, over a fake replica.
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as HttpRouter from "effect/http/HttpRouter"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import { checkBackup, storedPieces } from "../../../../src/shell/backup/BackupFile.ts"
import { backupRoute, momentRoutes, ownLog } from "../../../../src/shell/admin/BackupHttp.ts"
import { ShardedGroups } from "../../../../src/shell/admin/ShardedGroups.ts"
import { Replica } from "../../../../src/shell/replica/Replica.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { memoryReplica, status } from "../resp/fakes.ts"

const date = expect.any(String)
const url = (path: string): string => `http://localhost${path}`

const backupIn = async (response: Response) => {
  const directory = temporaryDirectory()
  const file = join(directory, "backup")
  writeFileSync(file, await response.bytes())
  return { ...await Effect.runPromise(checkBackup(file)), text: [...storedPieces(file)()].join("") }
}

test.each([
  [true, { index: 7, term: status.term, text: "0 0 0 " }],
  [false, { index: 9, term: 6, lastTerm: 4, unconfirmed: true, epoch: 50, text: "restored 50 1 0 0 0 " }]
])(
  "an unsharded server sends the confirmed state, or else its whole log (confirmed: %s)",
  async (isConfirmed, expected) => {
    const state = { ...mapMachine.init, restored: { epoch: 50, offset: 1 } }
    const replica = Replica.of({
      ...memoryReplica(),
      // The server believes that it leads.
      kept: Effect.succeed({ state, index: 9, term: 6, lastTerm: 4, leader: status.id }),
      // Only a read that a quorum confirms may count.
      read: (mode, look) =>
        Effect.succeed(
          isConfirmed || mode === "stale" || mode === "lease"
            ? { type: "replied", reply: look(mapMachine.init, 7, 0) }
            : { type: "notLeader", leader: null }
        )
    })
    const route = backupRoute({ ...replica, kept: replica.kept, read: replica.read }, mapMachine, { cluster: "c" })
    const { dispose, handler } = HttpRouter.toWebHandler(route, { disableLogger: true })
    onTestFinished(dispose)
    const response = await handler(new Request(url("/backup")))
    expect(await backupIn(response)).toEqual({ cluster: "c", date, ...expected })
  }
)

test("a sharded server runs each step of a cut, and sends a group's state of that cut or its whole log", async () => {
  const step = (name: string) => (...args: ReadonlyArray<unknown>) =>
    Effect.succeed(name === "hold" ? undefined : `${name} ${args}`)
  const groups = {
    sharing: { shards: 4, hashTags: true },
    wholeLogs: new Map([["2", Effect.succeed({ index: 9, term: 6, lastTerm: 4, pieces: () => ["log"] })]]),
    moments: {
      hold: step("hold"),
      take: step("take"),
      release: step("release"),
      hand: (id: string, group: string) =>
        id === "a" ? { index: 7, term: 3, pieces: () => [`cut of ${group}`] } : undefined
    }
  } as unknown as ShardedGroups["Service"]
  const routes = Layer.provide(momentRoutes("c"), Layer.succeed(ShardedGroups, groups))
  const { dispose, handler } = HttpRouter.toWebHandler(routes, { disableLogger: true })
  onTestFinished(dispose)
  const get = (path: string) => handler(new Request(url(`/backup/${path}`)))
  const post = async (name: string) => {
    const body = JSON.stringify({ id: "a", groups: ["1", "2"] })
    return (await handler(
      new Request(url(`/backup/${name}`), { method: "POST", headers: { "content-type": "application/json" }, body })
    )).json()
  }
  expect([await post("hold"), await post("take"), await post("release")])
    .toEqual([{ done: true }, { done: false, reason: "take a,1,2" }, { done: false, reason: "release a,1,2" }])
  const about = { cluster: "c", date, shards: 4, hashTags: true }
  expect(await backupIn(await get("a/1"))).toEqual({ ...about, index: 7, term: 3, text: "cut of 1" })
  expect(await backupIn(await get(`${ownLog}/2`))).toEqual({
    ...about,
    index: 9,
    term: 6,
    lastTerm: 4,
    unconfirmed: true,
    text: "log"
  })
  expect([(await get("b/2")).status, (await get(`${ownLog}/1`)).status]).toEqual([404, 404])
})
