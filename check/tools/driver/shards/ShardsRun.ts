/** One run of the student's sharded store: plays the moves on its clients and groups. */
import type { Random } from "../../support/Random.ts"
import type { Call, Calls } from "../service/Calls.ts"
import type { Request } from "../service/Client.ts"
import { Clients, type Message } from "../service/Clients.ts"
import type { Stuck, World } from "../service/Stage.ts"
import type { Timeline } from "../service/Timeline.ts"
import { Controller } from "./Controller.ts"
import { type Goal, goalsOf, missedText } from "./goals.ts"
import { Groups, type Sent } from "./Groups.ts"
import { type Met, situations } from "./met.ts"
import type { ShardsMove } from "./Move.ts"
import { Reference } from "./Reference.ts"
import { schedule } from "./schedule.ts"
import { copyOfEntry } from "./shapes.ts"
import { type Config, type Entry, entryText, groupIds, keys, type Sharded, shardIds, shardOf } from "./Sharded.ts"
import { type Confirmation, isSameMigration, type ShardRequest } from "./Sharded.ts"
import { shownEvents } from "./shown.ts"
import type { Output } from "./Step.ts"
import { whyStuck } from "./stuck.ts"
import { awaited } from "./View.ts"

/** The comment of `Server.tick` states this limit. */
const ticksToAct = 20
/** The rounds of a calm phase without progress. A goal needs up to three actions, each of which may wait for a tick. */
const patience = 4 * ticksToAct

/** Of equal messages, a round delivers the first, so that replies that cause requests cannot multiply. */
const distinct = <A>(messages: ReadonlyArray<A>, keyOf: (message: A) => string): ReadonlyArray<A> =>
  [...Map.groupBy(messages, keyOf).values()].map(([first]) => first!)

export class ShardsRun implements World<ShardsMove> {
  stuck: Stuck | undefined
  readonly #code: Sharded
  readonly #timeline: Timeline
  readonly #met = Object.fromEntries(Object.keys(situations).map((name) => [name, 0])) as Met
  readonly #controller = new Controller()
  readonly #clients: Clients
  readonly #reference: Reference
  readonly #groups: Groups
  /** The goal that the run is stuck at. */
  #missed: Goal | undefined

  constructor(code: Sharded, timeline: Timeline) {
    this.#code = code
    this.#timeline = timeline
    const clients = this.#clients = new Clients(timeline, { kind: "group", ids: groupIds })
    const reference = this.#reference = new Reference(this.#controller, clients.calls)
    this.#groups = new Groups(code, { timeline, controller: this.#controller, clients, reference, met: this.#met })
  }

  get calls(): Calls {
    return this.#clients.calls
  }

  get met(): Met {
    return { ...this.#met, calls: this.calls.finishedCount, migrations: this.#reference.arrivals }
  }

  start(): void {
    const owners = shardIds.map((shard) => `shard ${shard} (key ${keys[shard]}) at g${this.#controller.owner(shard)}`)
    this.#timeline.note("--", `configuration 1 has ${owners.join(", ")}`)
    this.#clients.start((id, { finish, send }) =>
      new this.#code.Client(id, {
        query: () => this.#controller.query()!,
        send: (group, request) => send(group, copyOfEntry("sends", request as ShardRequest, "request")),
        finish
      })
    )
    this.#groups.start()
  }

  schedule(random: Random, number: number): Iterable<ShardsMove> {
    return schedule(this.#controller, this.calls, random, number)
  }

  play(move: ShardsMove): void {
    const groups = this.#groups
    const call = "call" in move ? this.calls.all.find(({ id }) => id === move.call) : undefined
    switch (move.move) {
      case "call":
        return this.#clients.call(move.call, move.client, move.operation, this.#reference.writes)
      case "ask":
        return call && this.#ask(call, move.age, move.commits)
      case "hear": {
        const reply = this.#clients.replies.filter((it) => it.call === call).at(-1 - move.age)
        return reply && this.#clients.receive(reply)
      }
      case "assign":
        return this.#assign(move.owners)
      case "pull":
        return this.#pull(move.group, move.commits)
      case "push": {
        if (!groups.view(move.group).frozen.some(({ shard }) => shard === move.shard)) return
        return this.#tickUntil(move.group, (it) => it.verb === "sends" && it.entry.shard === move.shard)
      }
      case "migration":
      case "confirmation": {
        const own = groups.messages.filter(({ body, to }) =>
          to === move.group && body.type === move.move && body.shard === move.shard
        )
        const num = [...new Set(own.map(({ body }) => body.num))].sort((a, b) => b - a)[move.age]
        const message = own.findLast(({ body }) => body.num === num)
        return message && this.#deliverAndAwait(message, move.commits)
      }
      case "commit":
        return groups.commit(move.group)
      case "compact":
        return groups.compact(move.group)
      case "calm":
        return this.#calm(move.down)
      default:
        return groups.disturb(move.group, move.move)
    }
  }

  shown(last: number, faultAt: number | undefined): ReadonlyArray<number> {
    const [missed, { events }] = [this.#missed, this.#timeline]
    const deletions = this.#groups.steps.filter(({ at, input, method }) =>
      method === "forget" && missed?.goal === "arrival" && isSameMigration(input as Confirmation, missed)
      && events[at]!.change
    )
    const results = [...this.calls.all.flatMap(({ end }) => end ?? []), ...deletions].map(({ at }) => at)
    return shownEvents(events, { last, faultAt, missed, results, proposals: this.#groups.proposed })
  }

  #ask(call: Call, age: number, commits: boolean): void {
    const own = (): ReadonlyArray<Message<Request>> => this.#clients.requests.filter((it) => it.call === call)
    const isNeeded = age === 0 && call.end === undefined && own().at(-1)?.effect.isDelivered !== false
    if (isNeeded) this.#clients.timeout(call.client)
    const request = own().at(-1 - age)
    if (request !== undefined) this.#deliverAndAwait(this.#sentOf(request), commits)
  }

  #sentOf({ body, effect, server }: Message<Request>): Sent<ShardRequest> {
    return { to: server, body: body as ShardRequest, effect }
  }

  #assign(changes: ReadonlyArray<readonly [shard: number, group: number]>): void {
    const before = this.#controller.query()!.owners
    const owners = changes.reduce((all, [shard, group]) => all.with(shard, group), before)
    const moves = shardIds.filter((shard) => owners[shard] !== before[shard])
      .map((shard) => `shard ${shard} from g${before[shard]} to g${owners[shard]}`)
    this.#controller.add(owners)
    this.#timeline.note("--", `configuration ${this.#controller.latest} moves ${moves.join(", and ") || "no shard"}`)
  }

  #tickUntil(group: number, isReached: (output: Output) => boolean): void {
    for (let left = ticksToAct; left > 0; left--) if (this.#groups.tick(group).outputs.some(isReached)) return
  }

  #pull(group: number, commits: boolean): void {
    if (this.#groups.view(group).num < this.#controller.latest) {
      this.#tickUntil(group, (it) => it.verb === "proposes" && it.entry.type === "config")
    }
    if (commits) this.#groups.commit(group)
  }

  /** Returns whether the leader has reacted. */
  #deliver(message: Sent<Exclude<Entry, Config>>): boolean {
    const { body, to } = message
    const [met, view] = [this.#met, this.#groups.view(to)]
    if (body.type === "request") {
      if (view.shards[shardOf(body)] === undefined) met.misrouted++
      else if (body.operation.op !== "get") {
        if ((this.#reference.executor(this.calls.of(body.client, body.seq)!) ?? to) !== to) met.movedRetries++
      }
    } else if (body.type === "confirmation") met.lateConfirmations += Number(body.num < view.num)
    else if (this.#reference.hasArrived(body)) met.lateCopies++
    else if (body.num > view.num) met.earlyCopies++
    return this.#groups.receive(message).outputs.length > 0
  }

  /** A leader may collect messages, and propose them at a tick. */
  #deliverAndAwait(message: Sent<Exclude<Entry, Config>>, commits: boolean): void {
    if (!this.#deliver(message)) this.#tickUntil(message.to, ({ verb }) => verb === "proposes")
    if (commits) this.#groups.commit(message.to)
  }

  /** In each round, the groups tick, the messages of the last round arrive, and a client that has none times out. */
  #calm(down: number | undefined): void {
    const [groups, clients, timeline] = [this.#groups, this.#clients, this.#timeline]
    const up = groupIds.filter((group) => group !== down)
    const from = timeline.now + 1
    const finished = this.calls.finishedCount
    if (down !== undefined) timeline.note(`g${down}`, "is down")
    // Of the earlier messages, only each call's latest request is still in flight.
    const latest = this.calls.all.filter(({ end }) => end === undefined)
      .flatMap((call) => clients.requests.findLast((it) => it.call === call) ?? [])
    let requests: ReadonlyArray<Message<Request>> = latest.filter(({ effect }) => !effect.isDelivered)
    let [sent, replied] = [groups.messages.length, clients.replies.length]
    const seen = new Set<string>()
    let [left, still] = [patience, from]
    for (;;) {
      for (const group of up) groups.commit(group)
      const goals = goalsOf((group) => groups.view(group), this.#controller, this.calls, down)
      if (goals.length === 0) break
      const state = goals.map(missedText).join()
      if (!seen.has(state)) [left, still] = [patience, timeline.now + 1]
      seen.add(state)
      if (left-- === 0) return this.#giveUp(goals[0]!, down, from, still)
      for (const group of up) {
        groups.tick(group)
        groups.commit(group)
      }
      const messages = [...requests.map((it) => this.#sentOf(it)), ...groups.messages.slice(sent)]
      sent = groups.messages.length
      for (const message of distinct(messages, ({ body, to }) => `${to} ${entryText(body)}`)) {
        if (message.to === down) continue
        this.#deliver(message)
        groups.commit(message.to)
      }
      const asked = clients.requests.length
      const replies = clients.replies.slice(replied)
      replied = clients.replies.length
      for (const reply of distinct(replies, ({ body, client }) => `${client} ${body.seq} ${body.ok}`))
        clients.receive(reply)
      for (const call of this.calls.all) {
        const isWaiting = call.end === undefined && !clients.requests.slice(asked).some((it) => it.call === call)
        if (isWaiting) clients.timeout(call.client)
      }
      requests = clients.requests.slice(asked)
    }
    if (down === undefined) return
    if (up.some((group) => this.#isMigrating(group))) this.#met.outages += this.calls.finishedCount - finished
    timeline.note(`g${down}`, "is up again")
  }

  #isMigrating(group: number): boolean {
    const view = this.#groups.view(group)
    return view.frozen.length > 0 || awaited(group, view).length > 0
  }

  #giveUp(goal: Goal, down: number | undefined, from: number, still: number): void {
    const { events, now } = this.#timeline
    const { at, ...fault } = whyStuck(goal, {
      from: still,
      events,
      steps: this.#groups.steps,
      clients: this.#clients,
      isMigrating: "group" in goal && this.#isMigrating(goal.group)
    })
    const although = down === undefined ? "the faults have ended" : `only g${down} is down, and no other fault is left`
    this.#missed = goal
    this.stuck = { from, last: now, at, fault, consequence: `${missedText(goal)}, although ${although}.` }
  }
}
