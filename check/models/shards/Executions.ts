/**
 * Random executions of shard migration on the served code: log entries, snapshots and chunks. Any request may reach any
 * group at any time, and repeatedly. Chunks are lost, duplicated and delayed, leaders are deposed without noticing, and
 * servers restart from snapshots. An unsharded store that receives the same requests in the same order gives the
 * expected replies. The groups start as `init` creates them: with an epoch, and with a ledger in each shard.
 */
import { isDeepStrictEqual } from "node:util"
import { restoredEntry } from "../../../src/kv/Epochs.ts"
import { apply } from "../../../src/kv/Sessions.ts"
import type { Request } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import { change, InitConfig } from "../../../src/shards/Configs.ts"
import type { Config, GroupId, Shard, Wish } from "../../../src/shards/Configs.ts"
import { BeginShardEpoch } from "../../../src/shards/Epochs.ts"
import { departuresOf, InitShard } from "../../../src/shards/Group.ts"
import type { Content, Departure, Piece } from "../../../src/shards/Group.ts"
import { EmptyLedger } from "../../../src/shards/Ledger.ts"
import { groupMachine } from "../../../src/shards/Machine.ts"
import type { GroupReply, GroupRequest, GroupState } from "../../../src/shards/Machine.ts"
import { Copy } from "../../../src/shards/MigrationChunks.ts"
import { sizesOf } from "../../../src/shards/Sizes.ts"
import { Random } from "../../tools/support/Random.ts"

const groups = 3
const shards = 3
const servers = 2

/** Session ids begin above the epoch. */
const epoch = 100

const newShard: Content = { ...BeginShardEpoch(InitShard, epoch), ledger: EmptyLedger }

/** The first configuration creates the shards, each with a ledger. */
const reconfiguration = (config: Config): GroupRequest =>
  config.num === 1 ? { type: "reconfigure", config, converted: true } : { type: "reconfigure", config }

/** Units of a piece: few, so that a shard has many. */
const pieceSize = 12

/** A violation of a named property. */
export class Violation extends Error {
  constructor(name: string, detail: string) {
    super(detail)
    this.name = name
  }
}

interface Server {
  state: GroupState
  applied: number
}

/** A leader, for as long as it believes to be one. */
interface Leader {
  readonly term: number
  /** By shard and configuration: the copy, and its pieces, for they may have to be sent again. */
  readonly copies: Map<string, { readonly copy: Copy; readonly pieces: Array<Piece> }>
}

class Group {
  readonly #random: Random
  readonly #machine: ReturnType<typeof groupMachine>
  readonly #log: Array<string> = [restoredEntry(epoch)]
  readonly #servers: ReadonlyArray<Server>
  readonly i: GroupId
  leaders: ReadonlyArray<Leader> = [{ term: 1, copies: new Map() }]
  #leading = 0

  constructor(i: GroupId, random: Random) {
    this.i = i
    this.#random = random
    this.#machine = groupMachine(i, shards)
    this.#servers = Array.from({ length: servers }, () => ({ state: this.#machine.init, applied: 0 }))
    for (const server of this.#servers) this.#catchUp(server)
  }

  /** As the leader has it. */
  get state(): GroupState {
    return this.#servers[this.#leading]!.state
  }

  ask(request: GroupRequest, elapsed: number): GroupReply {
    this.#log.push(this.#machine.encode(request, elapsed, this.state))
    return this.#catchUp(this.#servers[this.#leading]!)!
  }

  configure(config: Config): void {
    this.ask(reconfiguration(config), 0)
  }

  /** Applies what the log has; the reply to its last entry. */
  #catchUp(server: Server): GroupReply | undefined {
    let reply: GroupReply | undefined
    while (server.applied < this.#log.length) {
      const entry = { type: "command", term: 1, value: this.#log[server.applied++]! } as const
      const done = this.#machine.apply(server.state, server.applied, entry)
      server.state = done.state
      reply = done.reply
    }
    return reply
  }

  /** The other server leads, from what the log has. The last leader doesn't hear of it. */
  lead(): void {
    this.#leading = (this.#leading + 1) % servers
    this.#catchUp(this.#servers[this.#leading]!)
    this.leaders = [...this.leaders, { term: this.leaders.length + 1, copies: new Map() }]
  }

  restart(): void {
    const server = this.#random.of(this.#servers)
    server.state = this.#machine.fromPieces([...this.#machine.piecesOf(server.state, 1 + this.#random.below(50))])
  }

  /** What must hold whatever happens. */
  check(): void {
    for (const server of this.#servers) this.#catchUp(server)
    const [one, ...others] = this.#servers
    if (!others.every(({ state }) => isDeepStrictEqual(state, one!.state)))
      throw new Violation("SameLogSameState", `group ${this.i}`)
    const { bytes, sizes } = this.state
    if (!isDeepStrictEqual({ bytes, sizes }, sizesOf(this.state)))
      throw new Violation("BytesCounted", `group ${this.i}: ${bytes}`)
  }

  /** A piece that this leader may send: the next one, or one that it has sent. */
  offer(leader: Leader, departure: Departure): Piece | undefined {
    const name = `${departure.shard} ${departure.num}`
    const known = leader.copies.getOrInsertComputed(name, () => ({
      copy: new Copy(leader.term, pieceSize),
      pieces: []
    }))
    const next = this.#random.percent(70) ? known.copy.next(departure) : undefined
    if (next !== undefined) known.pieces.push(next)
    return next ?? (known.pieces.length > 0 ? this.#random.of(known.pieces) : undefined)
  }
}

interface Sent {
  readonly from: GroupId
  readonly dest: GroupId
  readonly piece: Piece
}

/** How often something has happened that an execution should have. */
export type Richness = Record<"moves" | "answers" | "ahead" | "restarts" | "leaders", number>

class Execution {
  readonly #random: Random
  readonly #groups: ReadonlyArray<Group>
  readonly #configs: Array<Config> = [InitConfig(shards)]
  /** What each shard amounts to in the single map. */
  readonly #promised: Array<Content> = Array.from({ length: shards }, () => newShard)
  readonly #mail: Array<Sent> = []
  readonly #asked: Array<{ readonly shard: Shard; readonly request: Request }> = []
  readonly rich: Richness

  constructor(seed: number, rich: Richness) {
    this.#random = new Random(seed)
    this.#groups = Array.from({ length: groups }, (_, n) => new Group(n + 1, this.#random))
    this.rich = rich
  }

  run(steps: number): void {
    for (let n = 0; n < steps; n++) this.#step()
    for (const group of this.#groups) group.check()
    this.#settle()
  }

  #step(): void {
    const random = this.#random
    const group = random.of(this.#groups)
    const what = random.below(100)
    if (what < 45) this.#ask(group)
    else if (what < 47) this.#wish()
    else if (what < 55) this.#configure(group)
    else if (what < 75) this.#send(group, random.of(group.leaders))
    else if (what < 95) this.#deliver()
    else if (what < 98) {
      group.restart()
      this.rich.restarts++
    } else {
      group.lead()
      this.rich.leaders++
    }
  }

  #request(): { readonly shard: Shard; readonly request: Request } {
    const random = this.#random
    if (this.#asked.length > 0 && random.percent(20)) return random.of(this.#asked)
    const shard = 1 + random.below(shards)
    if (random.percent(15)) return { shard, request: { type: "open", timeout: random.of([50, 5000]) } }
    const [key, value] = [`${shard}${random.of(["k", "é", "l"])}`, random.of(["x", "yy", "\ud800"])]
    const operation = random.of(
      [
        { op: "append", key, value },
        { op: "put", key, value },
        { op: "delete", key },
        { op: "get", key },
        { op: "cas", key, from: value, to: null }
      ] as const
    )
    const seq = 1 + random.below(8)
    return {
      shard,
      request: {
        type: "command",
        session: epoch + 1 + random.below(4),
        seq,
        first: Math.max(1, seq - random.below(3)),
        operation
      }
    }
  }

  #ask(any: Group): void {
    const asked = this.#request()
    const group = this.#random.percent(70)
      ? this.#groups.find(({ state }) => Table.get(state.shards, asked.shard) !== undefined) ?? any
      : any
    this.#asked.push(asked)
    const { request, shard } = asked
    const reply = group.ask({ type: "serve", shard, request }, this.#random.below(10))
    if (reply.status === "WRONG_GROUP" || reply.status === "LOCKED") return
    if (reply.status === "OK") this.rich.answers++
    const { kv: { time }, ledger } = Table.get(group.state.shards, shard)!
    const before = this.#promised[shard - 1]!
    const promised = apply(before.kv, before.opened + 1, { time, request })
    if (ledger === undefined) throw new Violation("ArrivesAsItWas", `shard ${shard} has no ledger at group ${group.i}`)
    // An unsharded store has no ledger, so migrations must keep the one that the latest request has left.
    this.#promised[shard - 1] = { opened: before.opened + (request.type === "open" ? 1 : 0), kv: promised.kv, ledger }
    if (!isDeepStrictEqual(reply, promised.reply)) {
      throw new Violation(
        "OneMap",
        `group ${group.i} answers ${JSON.stringify(request)} with ${JSON.stringify(reply)}, not ${
          JSON.stringify(promised.reply)
        }`
      )
    }
  }

  #wish(): void {
    const random = this.#random
    const group = 1 + random.below(groups)
    const wish = random.of<Wish>([
      { type: "join", groups: [group] },
      { type: "join", groups: [group] },
      { type: "leave", groups: [group] },
      { type: "move", shard: 1 + random.below(shards), group }
    ])
    const next = change(this.#configs.at(-1)!, wish)
    if (next !== undefined) this.#configs.push(next)
  }

  #next(group: Group): Config | undefined {
    return this.#configs[group.state.config.num + 1]
  }

  #configure(group: Group): void {
    const next = this.#next(group)
    if (next !== undefined) group.configure(next)
  }

  #send(group: Group, leader: Leader): void {
    const departures = departuresOf(group.state, group.i, this.#next(group) ?? group.state.config)
    if (departures.length === 0) return
    const departure = this.#random.of(departures)
    const piece = group.offer(leader, departure)
    if (piece !== undefined) this.#mail.push({ from: group.i, dest: departure.dest, piece })
  }

  #deliver(): void {
    if (this.#mail.length === 0) return
    // The latest are the likeliest; what is taken may come again.
    const back = Math.min(this.#random.below(this.#mail.length), this.#random.below(20))
    this.#install(this.#mail.at(-1 - back)!)
  }

  #install({ dest, from, piece }: Sent): void {
    const target = this.#groups[dest - 1]!
    const { shard } = piece
    const had = Table.get(target.state.shards, shard)
    const reply = target.ask({ type: "install", piece }, this.#random.below(10))
    const has = Table.get(target.state.shards, shard)
    if (reply.status === "EXPECTS" && piece.num > target.state.config.num) this.rich.ahead++
    if (had === undefined && has !== undefined) {
      this.rich.moves++
      if (!isDeepStrictEqual(has, this.#promised[shard - 1]))
        throw new Violation("ArrivesAsItWas", `shard ${shard} at group ${dest}`)
    }
    if (reply.status === "ARRIVED") this.#groups[from - 1]!.ask({ type: "forget", arrival: reply }, 0)
  }

  /** Nothing is lost any more: what is to move gets there. */
  #settle(): void {
    const last = this.#configs.at(-1)!
    for (let round = 0; round < 10 * this.#configs.length; round++) {
      for (const group of this.#groups) {
        this.#configure(group)
        if (this.#random.percent(10)) group.restart()
        group.lead()
        for (const departure of group.state.leaving) {
          const copy = new Copy(group.leaders.length, pieceSize)
          for (let piece; (piece = copy.next({ ...departure, frozen: true })) !== undefined;) {
            this.#install({ from: group.i, dest: departure.dest, piece })
          }
        }
      }
    }
    for (const { i, state } of this.#groups) {
      if (state.config.num !== last.num || state.leaving.length > 0)
        throw new Violation("EndsSettled", `group ${i} is in ${state.config.num} of ${last.num}`)
    }
    for (const [n, promised] of this.#promised.entries()) {
      const content = this.#groups.map(({ state }) => Table.get(state.shards, n + 1)).filter((one) => one !== undefined)
      const isThere = last.holder[n] === null
        ? content.length === 0
        : content.length === 1 && isDeepStrictEqual(content[0], promised)
      if (!isThere) throw new Violation("EndsSettled", `shard ${n + 1} isn't as it was`)
    }
  }
}

/** Runs with these seeds; the first violation, with its seed. Anything else that is thrown is thrown on. */
export const execute = (
  seeds: Iterable<number>,
  rich: Richness = noRichness()
): { readonly seed: number; readonly violation: Violation } | undefined => {
  for (const seed of seeds) {
    try {
      new Execution(seed, rich).run(400)
    } catch (violation) {
      if (violation instanceof Violation) return { seed, violation }
      throw violation
    }
  }
  return undefined
}

export const noRichness = (): Richness => ({ moves: 0, answers: 0, ahead: 0, restarts: 0, leaders: 0 })
