/** Clients that reset their connection while their cross-shard MSET is in flight. */
import { setImmediate as turn } from "node:timers/promises"
import { encodeCommand } from "../../../../src/wire/Resp.ts"
import { keyInShard } from "../../../../check/runs/nemesis/keyInShard.ts"
import { askBy } from "../resp/redis/Redis.ts"
import type { ServedCluster } from "../../../support/ServedCluster.ts"
import { dial, redisAt, shards, valuesIn } from "./sharded.ts"

export interface Outcomes {
  /** MSETs that wrote both keys, neither key, and only one. */
  readonly whole: number
  readonly absent: number
  readonly torn: number
}

/** Interrupts so many MSETs before their reply, at moments that are spread over the duration of an MSET. */
export const interruptMsets = async (cluster: ServedCluster, count: number): Promise<Outcomes> => {
  const ask = await redisAt(cluster, "s1")
  const pairs: Array<ReadonlyArray<string>> = []
  const msetOf = (keys: ReadonlyArray<string>): ReadonlyArray<string> => ["MSET", ...keys.flatMap((key) => [key, "1"])]
  for (let attempt = 0; pairs.length < count; attempt++) {
    const keysOf = (name: string): ReadonlyArray<string> => [1, 4].map((shard) => keyInShard(shard, shards, `${name}.`))
    const [keys, socket] = [keysOf(`interrupted${attempt}`), await dial(cluster, "s1")]
    const began = performance.now()
    await askBy(socket)(msetOf(keysOf("timed")))
    const resetAt = performance.now() + (performance.now() - began) * (attempt % 10) / 10
    const received = socket.bytesRead
    socket.write(encodeCommand(msetOf(keys)), "latin1")
    while (performance.now() < resetAt && socket.bytesRead === received) await turn()
    if (socket.bytesRead === received) pairs.push(keys)
    socket.resetAndDestroy()
  }
  const written: Array<number> = []
  for (const keys of pairs) written.push(valuesIn(await ask(["MGET", ...keys])).filter(Boolean).length)
  const having = (keys: number): number => written.filter((n) => n === keys).length
  return { whole: having(2), absent: having(0), torn: having(1) }
}
