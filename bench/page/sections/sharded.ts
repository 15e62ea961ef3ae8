/** The sharded store: transactions compared with etcd, groups, and a migration. */
import * as Effect from "effect/Effect"
import { amount } from "../../../check/tools/pages/text.ts"
import { groupRates, pauseOf } from "../../cluster/shards.ts"
import { measureTransactions } from "../../cluster/transactions.ts"
import { compareRates, duration, figure, tableOf } from "./cells.ts"
import { durableWrites, paceOf } from "./Section.ts"
import type { Section } from "./Section.ts"

export const transactions: Section = {
  name: "transactions",
  headline: durableWrites,
  tools: ["etcd", "Go"],
  seconds: 70,
  measure: async (quick) => {
    const rows = await Effect.runPromise(measureTransactions(paceOf(quick, 3)))
    return tableOf(
      ["load", "etcd, writes/s", "Lockstep", "ratio"],
      rows.filter(({ side }) => side === "Lockstep").map(({ clients, rates, written }) => {
        const peer = rows.find((row) =>
          row.side === "etcd" && row.clients === clients && written.startsWith(row.written)
        )!
        return compareRates(`${amount(clients, "client")}, ${written}`, { theirs: peer.rates, ours: rates })
      })
    )
  }
}

export const shards: Section = {
  name: "shards",
  tools: [],
  seconds: 50,
  measure: async (quick) => {
    const megabytes = quick ? 1 : 100
    const rates = await Effect.runPromise(groupRates(quick ? 1 : 2, paceOf(quick).warmUp))
    const { idle, pause, whole } = await Effect.runPromise(pauseOf(megabytes))
    return {
      head: ["measurement", "result"],
      rows: [
        [
          `writes/s of 64 clients with ${rates.map(({ groups }) => groups).join("; ")} groups on three servers`,
          rates.map(({ perSecond }) => figure(perSecond)).join("; ")
        ],
        [`migration of ${megabytes} MB: idle; under writes`, `${duration(idle / 1000)}; ${duration(whole / 1000)}`],
        ["longest write to that shard at the handover", duration(pause / 1000)]
      ]
    }
  }
}
