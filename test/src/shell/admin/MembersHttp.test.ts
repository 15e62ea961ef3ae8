// Goal: a leader makes a membership change only for a valid request. Method: its routes, over a fake replica that
// accepts every change.
import * as Effect from "effect/Effect"
import * as HttpRouter from "effect/http/HttpRouter"
import { expect, onTestFinished, test } from "vitest"
import { membersRoutes } from "../../../../src/shell/admin/MembersHttp.ts"
import type { Wish } from "../../../../src/shell/replica/MembershipStatus.ts"
import { Replica } from "../../../../src/shell/replica/Replica.ts"
import { memoryReplica, status } from "../resp/fakes.ts"

const json = "application/json"
const at = (port: number) => ({ host: "127.0.0.1", port })
const s1 = '{"peers":"127.0.0.1:1","clients":"127.0.0.1:2"}'
const s2 = '{"peers":"127.0.0.1:3","clients":"127.0.0.1:4"}'

/** Posts it; what is answered, and the wishes that the replica had. */
const post = async (path: string, body: string, type = json, changes: Partial<typeof status> = {}) => {
  const wishes: Array<Wish | string | undefined> = []
  const { configuration } = status
  const replica = Replica.of({
    ...memoryReplica(),
    status: Effect.succeed({ ...status, ...changes }),
    reconfigure: (wish) =>
      Effect.sync(() => {
        wishes.push(wish)
        return { type: "done", configuration }
      }),
    transfer: (to) =>
      Effect.sync(() => {
        wishes.push(to)
        return { type: "notLeader", leader: "s2" }
      })
  })
  const routes = membersRoutes(new Map([["s1", { peers: at(1), clients: at(2) }]]), replica, true)
  const { dispose, handler } = HttpRouter.toWebHandler(routes, { disableLogger: true })
  onTestFinished(() => dispose())
  const response = await handler(
    new Request(`http://127.0.0.1${path}`, { method: "POST", body, headers: { "content-type": type } })
  )
  return { code: response.status, answer: await response.json() as unknown, wishes }
}

test("a change gets the addresses that the request omits from the cluster file", async () => {
  const wish = { voters: ["s1"], learners: ["s2"], places: { s2 } }
  expect(await post("/members", JSON.stringify(wish))).toMatchObject({
    code: 200,
    wishes: [{ ...wish, places: { s1, s2 } }]
  })
})

test("a change has the quorum check unless it is forced", async () => {
  const wish = { voters: ["s1"], learners: [] }
  expect((await post("/members", JSON.stringify(wish))).wishes).toMatchObject([{ guarded: true }])
  expect((await post("/members", JSON.stringify({ ...wish, force: true }))).wishes).toMatchObject([{ guarded: false }])
})

test("a change that starts from another configuration than the current one is refused as outdated", async () => {
  const from = { voters: [["s1", "s2"]], learners: [] }
  expect(await post("/members", JSON.stringify({ voters: ["s1"], learners: [], from })))
    .toMatchObject({ code: 409, answer: { type: "outdated", configuration: { voters: [["s1"]] } }, wishes: [] })
})

test("a transfer without a name is refused while every successor replays, and one with a name is not", async () => {
  const configuration = { voters: [["s1", "s2", "s3"]], learners: [] }
  const transfer = (body: string, ...replayingFollowers: ReadonlyArray<string>) =>
    post("/transfer", body, json, { configuration, replayingFollowers })
  expect(await transfer("{}", "s2", "s3")).toEqual({
    code: 409,
    answer: { type: "refused", reason: "every successor is replaying the log (s2, s3): retry later, or name one" },
    wishes: []
  })
  expect((await transfer("{}", "s2")).wishes).toEqual([undefined])
  expect((await transfer('{"to":"s2"}', "s2", "s3")).wishes).toEqual(["s2"])
})

test("a server that is not the leader names the leader", async () => {
  expect(await post("/transfer", "{}")).toEqual({
    code: 421,
    answer: { type: "notLeader", leader: "s2" },
    wishes: [undefined]
  })
})

test.each<readonly [body: string, reason: RegExp, type: string]>([
  ['{"voters":["s1"],"learners":[]}', /^expected application\/json$/, "text/plain"],
  ["{", /^not an admin request: /, json],
  ['{"voters":["s1"]}', /^not an admin request: .*learners/, json],
  ['{"voters":["all"],"learners":[]}', /expected an id like s1/, json],
  ['{"voters":["s1"],"learners":[],"places":{"s1":"here"}}', /expected a place/, json],
  [
    JSON.stringify({ voters: ["s1"], learners: [], places: { s1: '{"peers":"127.0.0.1:1"}' } }),
    /^s1 needs an address for clients$/,
    json
  ],
  ['{"voters":["s1","s3"],"learners":[]}', /^the address of s3 is unknown$/, json]
])("the request %s is refused, and changes nothing", async (body, reason, type) => {
  expect(await post("/members", body, type)).toEqual({
    code: 409,
    answer: { type: "refused", reason: expect.stringMatching(reason) },
    wishes: []
  })
})
