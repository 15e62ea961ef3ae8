/** A Redis client at each server, which writes through every failure and notes the writes that were acknowledged. */
import { setTimeout as sleep } from "node:timers/promises"
import { expect, onTestFinished } from "vitest"
import { keyInShard } from "../../../../check/runs/nemesis/keyInShard.ts"
import { until } from "../../../../check/tools/support/until.ts"
import type { ServedCluster } from "../../../support/ServedCluster.ts"
import { firstLine } from "./restoreSteps.ts"
import { shards } from "./sharded.ts"

interface Write {
  readonly server: string
  /** Two new keys in different shards, which one MSET sets to "v". */
  readonly keys: ReadonlyArray<string>
  isAcknowledged: boolean
}

export class RedisWriters {
  readonly #cluster: ServedCluster
  readonly #writes: Array<Write> = []
  readonly #working: Promise<unknown>
  #isOver = false

  constructor(cluster: ServedCluster) {
    this.#cluster = cluster
    onTestFinished(() => void (this.#isOver = true))
    this.#working = Promise.all(cluster.ids.map((id) => this.#work(id)))
  }

  /** Waits until each of these servers has acknowledged ten of the writes that begin from now on. */
  progressAt(ids: ReadonlyArray<string>): Promise<void> {
    const from = this.#writes.length
    const countAt = (id: string): number =>
      this.#writes.slice(from).filter(({ isAcknowledged, server }) => isAcknowledged && server === id).length
    return until(`writes at ${ids.join(", ")}`, () => ids.every((id) => countAt(id) >= 10))
  }

  /** Ends the load. An acknowledged write must have set both keys, and any other write both or neither. */
  async expectEveryWrite(): Promise<void> {
    this.#isOver = true
    await this.#working
    const client = this.#cluster.client()
    onTestFinished(() => client.close())
    for (const { isAcknowledged, keys } of this.#writes) {
      const values = await Promise.all(keys.map((key) => client.get(key)))
      expect(values, keys.join(" ")).toEqual(isAcknowledged || values[0] === "v" ? ["v", "v"] : [null, null])
    }
  }

  async #work(server: string): Promise<void> {
    for (let n = 0; !this.#isOver; n++, await sleep(20)) {
      const keys = [n, n + 2].map((offset) => keyInShard(offset % shards + 1, shards, `${server}-${n}-`))
      const write = { server, keys, isAcknowledged: false }
      this.#writes.push(write)
      const reply = await firstLine(this.#cluster.ports[server]!.clients, `MSET ${keys.join(" v ")} v`)
      write.isAcknowledged = reply === "+OK"
    }
  }
}
