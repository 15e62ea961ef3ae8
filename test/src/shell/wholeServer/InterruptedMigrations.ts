/** Migrations of shard 2 between leaders of different releases, which the restarts of a `RollingUpgrade` interrupt. */
import * as Effect from "effect/Effect"
import { expect } from "vitest"
import { keyInShard } from "../../../../check/runs/nemesis/keyInShard.ts"
import { isSettled, ShardAdmin } from "../../../../check/runs/nemesis/ShardAdmin.ts"
import { until } from "../../../../check/tools/support/until.ts"
import type { Client } from "../../../../entries/client.ts"
import type { ServedCluster } from "../../../support/ServedCluster.ts"
import type { Release, RollingUpgrade, Stop } from "./RollingUpgrade.ts"
import { shards } from "./sharded.ts"

const shard = 2

/** These keys give the shard 2 MiB, which are eight chunks. */
const keys = Array.from({ length: 64 }, (_, n) => keyInShard(shard, shards, `large${n}-`))
const valueOf = (key: string): string => key.padEnd(2 ** 15, "x")

export class InterruptedMigrations {
  readonly #admin: ShardAdmin
  readonly #upgrade: RollingUpgrade
  readonly #client: Client
  /** The next release of each server that exited during a migration. */
  readonly #interruptions: Array<Release> = []

  constructor({ ids, ports }: ServedCluster, upgrade: RollingUpgrade, client: Client) {
    this.#admin = new ShardAdmin(new Map(ids.map((id) => [id, ports[id]!.http])), shards)
    this.#upgrade = upgrade
    this.#client = client
  }

  async fill(): Promise<void> {
    await Promise.all(keys.map((key) => this.#client.put(key, valueOf(key))))
  }

  /** Moves the shard to group 2, and stops the server on the way back. That server leads the source or the target. */
  async interrupt({ id, number, peer, stop, to }: Stop): Promise<void> {
    const leaders = number % 2 === 0 ? [id, peer] : [peer, id]
    for (const [n, leader] of leaders.entries())
      await this.#upgrade.oldCommand("admin", "transfer", leader, "--group", `${n + 1}`)
    await Effect.runPromise(this.#admin.change({ type: "move", shard, group: 2 }))
    await Effect.runPromise(this.#admin.settled)

    const before = await this.#bytesOfTarget()
    const config = await Effect.runPromise(this.#admin.change({ type: "move", shard, group: 1 }))
    await until("the first chunk at the target", async () => await this.#bytesOfTarget() > before + 2 ** 17, 10)
    await stop()
    const statuses = await Effect.runPromise(this.#admin.statuses)
    if (statuses.some((status) => !isSettled(status, config))) this.#interruptions.push(to)
  }

  /** Both an upgrade and a rollback have interrupted a migration, and the shard is complete. */
  async expectComplete(): Promise<void> {
    expect(new Set(this.#interruptions)).toEqual(new Set(["old", "new"]))
    await Effect.runPromise(this.#admin.settled)
    for (const key of keys) expect(await this.#client.get(key) === valueOf(key), key).toBe(true)
  }

  /** The size of group 1 includes the chunks that have arrived. */
  async #bytesOfTarget(): Promise<number> {
    let sizes: ReadonlyArray<number> = []
    await until("a status", async () => {
      sizes = (await Effect.runPromise(this.#admin.statuses)).map(({ groups }) => groups[1]!.bytes)
      return sizes.length > 0
    })
    return Math.max(...sizes)
  }
}
