// Goal: a leader takes a request for a retry, and gives it another request's reply, only if it is the same request.
// Method: requests that differ in one field, with numbers whose digits run together.
import { expect, test } from "vitest"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import type { Request } from "../../../../src/kv/Sessions.ts"
import type { Machine } from "../../../../src/raft/Machine.ts"
import { groupMachine } from "../../../../src/shards/Machine.ts"
import type { GroupRequest } from "../../../../src/shards/Machine.ts"

const numbers = [1, 11, 2]
const open: Request = { type: "open", timeout: 60_000 }
const get = (session: number, seq: number, key = "k"): Request => ({
  type: "command",
  session,
  seq,
  first: 1,
  operation: { op: "get", key }
})
const commands = numbers.flatMap((session) => numbers.map((seq) => get(session, seq)))
const group = groupMachine(1, 2)
const serve = (shard: number, request: Request): GroupRequest => ({ type: "serve", shard, request })

const after = <State, Req, Reply>(machine: Machine<State, Req, Reply>, requests: ReadonlyArray<Req>): State =>
  requests.reduce(
    (state, request, n) =>
      machine.apply(state, n + 1, { term: 1, type: "command", value: machine.encode(request, 0, state) }).state,
    machine.init
  )

test("different requests have different ids, and a request for a session has none", () => {
  expect(new Set(commands.map(mapMachine.once!.idOf)).size).toBe(commands.length)
  const swap = { op: "swap", from: [], to: [] } as const
  const requests = numbers.flatMap((shard): ReadonlyArray<GroupRequest> => [
    ...commands.map((command) => serve(shard, command)),
    ...["1:1:1", "1:1:2"].flatMap((id) =>
      (["prepare", "decide"] as const).map((type) =>
        ({ type: "transact", shard, request: { type, id, swap } }) as unknown as GroupRequest
      )
    )
  ])
  expect(new Set(requests.map(group.once!.idOf)).size).toBe(requests.length)
  expect([mapMachine.once!.idOf(open), group.once!.idOf(serve(1, open))]).toEqual([undefined, undefined])
})

test("a stored reply belongs to one command of one session of one shard", () => {
  const expected = commands.map((_, n) => n === 2 ? { status: "OK", session: 1, seq: 2, response: null } : undefined)
  const state = after(mapMachine, [open, open, get(1, 2)])
  expect(commands.map((command) => mapMachine.once!.replyIn(state, command))).toEqual(expected)
  const sharded = after(group, [
    { type: "reconfigure", config: { num: 1, groups: [1], holder: [1, 1] } },
    ...[1, 1, 2].map((shard) => serve(shard, open)),
    serve(2, get(1, 2))
  ])
  expect([1, 2].map((shard) => commands.map((command) => group.once!.replyIn(sharded, serve(shard, command)))))
    .toEqual([commands.map(() => undefined), expected])
})
