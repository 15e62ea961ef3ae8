/** A random execution of replica groups, with commands, reads, transactions, restores and migrations. */
import * as Table from "../../../src/kv/Table.ts"
import type { Config, GroupId, Shard } from "../../../src/shards/Configs.ts"
import type { GroupEpoch } from "../../../src/shards/Epochs.ts"
import { InitShard } from "../../../src/shards/Group.ts"
import type { Content, Departure, Group } from "../../../src/shards/Group.ts"
import type { TransactionRequest } from "../../../src/shards/Intents.ts"
import { partName } from "../../../src/shards/KeyListing.ts"
import { transactionId } from "../../../src/shards/Ledger.ts"
import { partsOf } from "../../../src/shards/ShardDiff.ts"
import { anyChange } from "./coordinators.ts"
import type { Draw } from "./Draw.ts"
import { anyEpoch, anyKey, requestFor, slotFor, swapFor, timeFor } from "./requests.ts"
import type { Caller } from "./Rules.ts"
import { shardRules } from "./shardRules.ts"
import type { Chunk, ShardRules } from "./shardRules.ts"
import { allKeys, userKeys } from "./storeValues.ts"

const steps = 300

const readKinds = ["values", "ends", "stale", "version", "versioned", "versioned-ends"] as const

/** A session holds either replies to commands or votes, as a client's sessions do. */
const sessionsFor = (use: "commands" | "votes", { kv }: Content): ReadonlyArray<number> =>
  Table.keys(kv.sessions).filter((id) => id % 2 === (use === "commands" ? 1 : 0))

export class ShardsExecution {
  readonly #rules: ShardRules
  readonly #draw: Draw
  readonly #shards: number
  readonly #ids: ReadonlyArray<GroupId>
  readonly #groups = new Map<GroupId, Group>()
  readonly #configs: Array<Config>
  /** How each migration continues, by its shard and configuration. */
  readonly #copies = new Map<string, Pick<Chunk, "copy" | "offset" | "before">>()
  readonly #sent: Array<{ readonly source: GroupId; readonly dest: GroupId; readonly chunk: Chunk }> = []

  constructor(caller: Caller, draw: Draw, groups: number, shards: number) {
    const rules = this.#rules = shardRules(caller, shards)
    this.#draw = draw
    this.#shards = shards
    this.#ids = Array.from({ length: groups }, (_, n) => n + 1)
    const empty = rules.InitGroup(shards)
    const first = rules.change(empty.config, { type: "join", groups: this.#ids.slice(draw.below(2)) })!
    this.#configs = [empty.config, first]
    const hasLedgers = draw.percent(75)
    for (const i of this.#ids) {
      const g = this.#reconfigured(draw.percent(25) ? { ...empty, epoch: anyEpoch(draw) } : empty, i, first)
      this.#groups.set(i, hasLedgers ? rules.withLedgers(g) : g)
    }
  }

  run(): void {
    const draw = this.#draw
    // One shard gets most requests, so that they conflict.
    const busy = draw.between(1, this.#shards)
    for (let n = 0; n < steps; n++) {
      const shard = draw.percent(80) ? busy : draw.between(1, this.#shards)
      const any = draw.of(this.#ids)
      const holder = this.#ids.find((i) => this.#contentOf(i, shard) !== undefined) ?? any
      const content = this.#contentOf(holder, shard)
      const ifHeld = (weight: number): number => content === undefined ? 0 : weight
      draw.weighted(
        [5, () => this.#serve(any, shard)],
        [ifHeld(30), () => this.#serve(holder, shard)],
        [ifHeld(15), () => this.#read(shard, content!)],
        [ifHeld(25), () => this.#store(holder, shard, this.#transact(shard, content!))],
        [ifHeld(1), () => this.#store(holder, shard, this.#restore(content!))],
        [4, () => this.#addConfig()],
        [7, () => this.#reconfigure(any)],
        [18, () => this.#migrate(any)]
      )
    }
  }

  #contentOf(i: GroupId, shard: Shard): Content | undefined {
    return Table.get(this.#groups.get(i)!.shards, shard)
  }

  #store(i: GroupId, shard: Shard, content: Content): void {
    const g = this.#groups.get(i)!
    this.#groups.set(i, { ...g, shards: Table.set(g.shards, shard, content) })
  }

  #serve(i: GroupId, shard: Shard): void {
    const g = this.#groups.get(i)!
    const content = this.#contentOf(i, shard) ?? InitShard
    const request = requestFor(this.#draw, content.kv, sessionsFor("commands", content))
    this.#rules.Look(g, i, shard)
    this.#groups.set(i, this.#rules.Serve(g, i, { shard, time: timeFor(this.#draw, content.kv), request }).group)
  }

  #read(shard: Shard, content: Content): void {
    const draw = this.#draw
    const { ends = Table.empty, time: now } = content.kv
    const time = draw.near(draw.of([now, ...Table.entries<string, number>(ends).map(([, end]) => end)]))
    if (draw.percent(20)) this.#rules.Read(content, time, [partName(shard, 0, allKeys.length)], "scan")
    else this.#rules.Read(content, time, [...new Set(draw.list(3, () => anyKey(draw)))], draw.of(readKinds))
  }

  #transact(shard: Shard, content: Content): Content {
    const draw = this.#draw
    const { kv, ledger } = content
    if (ledger === undefined) return content
    const slot = slotFor(draw, kv, sessionsFor("votes", content))
    const id = transactionId(shard, slot)
    const keys = draw.of([userKeys, [draw.of(userKeys)]])
    const swap = swapFor(draw, kv, () => draw.of(keys))
    const [intents, records] = [Table.keys(ledger.intents), Table.keys(ledger.records)]
    const request = draw.weighted<TransactionRequest>(
      [5, () => ({ type: "prepare", id, slot, swap, timeoutMs: 5000 })],
      [4, () => ({ type: "decide", id, swap, participants: [shard + 1] })],
      [4, () => ({ type: draw.of(["settle", "forget"] as const), id: draw.of([id, ...intents, ...records]) })],
      [1 + 6 * intents.length, () => ({ type: draw.of(["commit", "abort"] as const), id: draw.of([id, ...intents]) })],
      [1, () => ({ type: "convert" })]
    )
    return { ...content, ...this.#rules.Transact({ kv, ledger }, timeFor(draw, kv), request).store }
  }

  #restore(content: Content): Content {
    return this.#rules.Restored(this.#rules.BeginShardEpoch(content, anyEpoch(this.#draw)))
  }

  #addConfig(): void {
    const next = this.#rules.change(this.#configs.at(-1)!, anyChange(this.#draw, this.#ids, this.#shards))
    if (next !== undefined) this.#configs.push(next)
  }

  #reconfigured(g: Group & GroupEpoch, i: GroupId, config: Config): Group {
    return this.#rules.keepingEpoch(g, this.#rules.Reconfigure(g, i, config).group)
  }

  #reconfigure(i: GroupId): void {
    const [rules, draw] = [this.#rules, this.#draw]
    const g = this.#groups.get(i)!
    const [other, owner] = [draw.of(this.#configs), draw.of([null, 1, 2])]
    rules.Claim(owner, 1)
    rules.MayTake(g, i, other, owner, 1)
    rules.Skip(g, draw.between(1, this.#ids.length + 1), other)
    rules.answersFor(other.num, draw.near(other.num))
    this.#groups.set(i, this.#reconfigured(g, i, draw.percent(75) ? this.#configs[g.config.num + 1] ?? other : other))
  }

  /** A new leader sometimes starts the copy again. */
  #nextChunk({ content, frozen, num, shard }: Departure): Chunk {
    const key = `${shard} ${num}`
    const first = { copy: this.#sent.length + 1, offset: 0, before: InitShard }
    const next = this.#draw.percent(20) ? first : this.#copies.get(key) ?? first
    this.#copies.set(key, { copy: next.copy, offset: next.offset + 1, before: content })
    const [whole] = partsOf(next.before, content, Infinity)
    return { ...next, shard, num, done: frozen, change: whole!.change }
  }

  /** Sends a chunk if a shard departs, and delivers the latest chunk or an old one. */
  #migrate(i: GroupId): void {
    const [rules, draw] = [this.#rules, this.#draw]
    const g = this.#groups.get(i)!
    const departures = rules.departuresOf(g, i, this.#configs[g.config.num + 1] ?? g.config)
    if (departures.length > 0) {
      const departure = draw.of(departures)
      this.#sent.push({ source: i, dest: departure.dest, chunk: this.#nextChunk(departure) })
    }
    if (this.#sent.length === 0) return
    const { chunk, dest, source } = departures.length > 0 && draw.percent(90) ? this.#sent.at(-1)! : draw.of(this.#sent)
    const { copy, done, num, shard } = chunk
    this.#groups.set(dest, rules.Install(this.#groups.get(dest)!, dest, chunk).group)
    rules.replyTo(g, i, { shard, num, copy, done })
    if (rules.replyTo(this.#groups.get(dest)!, dest, { shard, num, copy, done }).status !== "ARRIVED") return
    this.#groups.set(source, rules.Forget(this.#groups.get(source)!, shard, num).group)
  }
}
