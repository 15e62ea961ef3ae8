/**
 * The commands that open and close a watch of a prefix (docs/reference/formats.md#watches).
 *
 * If a client does not read, the server buffers about 200 KiB and three parts for its connection, and stops its
 * watches. They take turns when the client reads again. If the last of them ends for lag instead, the server closes the
 * connection. A `NOLIST` watch does not stop: its pushes wait. A part has at most 80 KiB and one more change.
 */
import type { Answer } from "../../client/Servers.ts"
import { type Bytes, error, integer, readInteger, type RespValue } from "../../wire/Resp.ts"
import { type Client, type Command, ok, type Surroundings, syntaxError } from "./Command.ts"
import { ConnectionWatches } from "./ConnectionWatches.ts"
import { shardProblem, told } from "./SessionCommands.ts"

const watchesOf = new WeakMap<Client, ConnectionWatches>()

const badId = error("ERR id is not a whole number")

const errorOf = (answer: Answer<never>, server: Surroundings): Bytes => {
  if (answer.type === "busy" && answer.locked !== true) return "BUSY the watch has fallen too far behind"
  // Any replica serves a watch, so watchers are not sent to the leader.
  if (answer.type === "notLeader") return `NOTLEADER ${answer.reason ?? "the server has no contact with a leader"}`
  const reply = told(answer, () => ok, server)
  return reply.type === "error" ? reply.text : "NOTLEADER"
}

const watch = ([, word, prefix, ...rest]: ReadonlyArray<Bytes>, client: Client, server: Surroundings): RespValue => {
  const { front } = server
  if (front.watch === undefined) return error("ERR this server offers no watches")
  const id = readInteger(word!)
  if (id === undefined) return badId
  const option = ["ONCE", "NOLIST"].find((name) => name === rest.at(-1)?.toUpperCase())
  const [shard, ...more] = option === undefined ? rest : rest.slice(0, -1)
  if (more.length > 0 || (shard !== undefined && readInteger(shard) === undefined)) return syntaxError
  const problem = shardProblem(shard, server, "say which one to watch")
  if (problem !== undefined) return problem
  const watches = watchesOf.getOrInsertComputed(
    client,
    () => new ConnectionWatches(client, (answer) => errorOf(answer, server))
  )
  if (watches.has(id)) return error("ERR this connection already has a watch with that id")
  const request = {
    prefix: prefix!,
    shard: shard === undefined ? undefined : Number(shard),
    lists: option !== "NOLIST"
  }
  watches.open(id, front.watch, request, option === "ONCE")
  return ok
}

export const watchCommands: Readonly<Record<string, Command>> = {
  "LOCKSTEP.WATCH": {
    arity: -3,
    keys: [2, 2, 1],
    role: "read-only",
    summary: "LOCKSTEP.WATCH id prefix [shard] [ONCE|NOLIST]: pushes the keys under a prefix, and then their changes.",
    example: ["1", "k"],
    run: watch
  },
  "LOCKSTEP.UNWATCH": {
    arity: 2,
    role: "read-only",
    summary: "LOCKSTEP.UNWATCH id: ends a watch of this connection.",
    example: ["1"],
    run: ([, word], client) => {
      const id = readInteger(word!)
      return id === undefined ? badId : integer(watchesOf.get(client)?.close(id) === true ? 1 : 0)
    }
  }
}
