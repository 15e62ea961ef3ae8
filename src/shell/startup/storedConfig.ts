/** Finds a shard configuration in a stored log, without a replay. The first `join` creates configuration 1. */
import { decode } from "../../kv/Encoding.ts"
import { mapMachine } from "../../kv/Machine.ts"
import { valueOf } from "../../kv/Map.ts"
import { entryAt, lastIndex } from "../../raft/Server.ts"
import type { Log } from "../../raft/Server.ts"
import type { Config } from "../../shards/Configs.ts"
import { configIn } from "../../shards/Controller.ts"
import { configOfPieces, decodeRequest } from "../../shards/Encoding.ts"
import type { Durable } from "../Storage.ts"

const firstIn = (log: Log, configOf: (command: string) => Config | undefined): Config | undefined => {
  for (let index = log.lastIncludedIndex + 1; index <= lastIndex(log); index++) {
    const { type, value } = entryAt(log, index)
    const config = type === "command" ? configOf(value) : undefined
    if (config !== undefined) return config
  }
  return undefined
}

/** The controller stores configuration 1 under the key "1". The result is `undefined` before the first `join`. */
export const configOfController = ({ log, snapshot }: Durable): Config | undefined => {
  const stored = snapshot?.data.length ? valueOf(mapMachine.fromPieces(snapshot.data).data, "1") : null
  return stored !== null ? configIn(stored) : firstIn(log, (command) => {
    const request = decode(command)?.request
    const operation = request?.type === "command" ? request.operation : undefined
    return operation?.op === "cas" && operation.key === "1" ? configIn(operation.to!) : undefined
  })
}

/** A configuration that the group has reached, or is about to. Configuration 0 is in no log, and does not count. */
export const configOfGroup = ({ log, snapshot }: Durable): Config | undefined => {
  const stored = snapshot?.data.length ? configOfPieces(snapshot.data) : undefined
  return stored !== undefined && stored.num > 0 ? stored : firstIn(log, (command) => {
    const request = decodeRequest(command)?.request
    return request?.type === "reconfigure" ? request.config : undefined
  })
}
