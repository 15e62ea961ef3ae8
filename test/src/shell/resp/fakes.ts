/** What a RESP server needs of a cluster, in memory: a map that answers at once, and a leader that has only itself. */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import type { ReadKeys } from "../../../../src/client/Frontend.ts"
import { holdOf } from "../../../../src/client/ReadMode.ts"
import type { InternalReadMode } from "../../../../src/client/ReadMode.ts"
import type { Answer, Values } from "../../../../src/client/Servers.ts"
import { lastingText } from "../../../../src/kv/expiringKeys.ts"
import { tokenFor } from "../../../../src/kv/Locks.ts"
import { executeAt } from "../../../../src/kv/Map.ts"
import type { Data, Operation, Response } from "../../../../src/kv/Map.ts"
import { Advance, apply, InitKV, OpenSession } from "../../../../src/kv/Sessions.ts"
import type { KV } from "../../../../src/kv/Sessions.ts"
import { WrittenBy } from "../../../../src/kv/WatchedKeys.ts"
import { Holds } from "../../../../src/shell/tracking/Holds.ts"
import { TrackedKeys } from "../../../../src/shell/tracking/TrackedKeys.ts"
import { empty } from "../../../../src/kv/Table.ts"
import { Replica, type Status } from "../../../../src/shell/replica/Replica.ts"
import { atFirst, type Client, type Limits, type Surroundings } from "../../../../src/shell/resp/Command.ts"
import { PushPool } from "../../../../src/wire/PushPool.ts"
import { Pushes } from "../../../../src/wire/Pushes.ts"
import { Conversation, type Fork } from "../../../../src/shell/resp/Conversation.ts"
import { ByteBudget } from "../../../../src/shell/Budget.ts"
import { Intake } from "../../../../src/shell/resp/Intake.ts"
import { OptimisticCommands } from "../../../../src/shell/resp/OptimisticCommands.ts"
import { Front } from "../../../../src/client/Frontend.ts"
import type { WholeMap } from "../../../../src/client/Frontend.ts"
import { Gateway, type Refusal } from "../../../../src/client/Gateway.ts"
import type { Bytes } from "../../../../src/wire/Resp.ts"

/** A map. `before` is what happens first, with each operation: it may take its time, or refuse. */
export class MemoryGateway {
  kv: KV = InitKV
  readonly operations: Array<Operation> = []
  readonly service: Gateway["Service"]
  readonly holds = new Holds(new ByteBudget(2 ** 28))
  #onApplied
  /** Each operation is an entry, and the reply to it lists the keys that it has written. */
  readonly #tracked = new TrackedKeys({
    holds: this.holds,
    random: { nextIntUnsafe: () => 1 },
    onApplied: (listener) => this.#onApplied = listener,
    writtenBy: ({ reply }) => reply
  })
  #index = 0

  constructor(before: (operation: Operation) => Effect.Effect<void, Refusal> = () => Effect.void) {
    const execute = (operation: Operation) => Effect.map(before(operation), () => this.execute(operation))
    this.service = Gateway.of({
      execute,
      untrack: (id) => this.holds.release(id),
      read: (keys, _, mode = "linearizable") => holdOf(mode) !== undefined ? Effect.map(before({ op: "get", key: keys[0] }), () => {
        this.holds.open(holdOf(mode))
        return this.#tracked.read(holdOf(mode), keys, 0, this.kv, this.#index)
      }) : Effect.forEach(keys, (key) =>
        Effect.map(execute({ op: "get", key }) as Effect.Effect<string | null, Refusal>, (value) => mode === "ends" ? lastingText(this.kv, this.kv.time, key) : value)),
      free: () => Effect.void
    })
  }

  execute(given: Operation): Response {
    this.operations.push(given)
    const operation = "versions" in given ? this.#tracked.proposed(given, this.#index, [])
      : given.op === "lock" ? { ...given, token: tokenFor(this.#index + 1) } : given
    const now = Advance(this.kv, this.kv.time)
    const { data, ends, response } = executeAt(now.time, now.ends ?? empty, now.data, operation)
    this.kv = { data, time: now.time, sessions: now.sessions, ...ends.size === 0 ? {} : { ends } }
    const before = OpenSession(now, 1, 1).kv
    this.#onApplied(++this.#index, this.kv, { reply: WrittenBy(before, { session: 1, seq: 1, operation }, { status: "OK", response }) })
    return response
  }

  get data(): Data {
    return this.kv.data
  }

  set data(data: Data) {
    this.kv = { ...this.kv, data }
  }

  /** Time passes. */
  pass(milliseconds: number): void {
    this.kv = Advance(this.kv, this.kv.time + milliseconds)
  }
}

export const status: Status = {
  id: "s1",
  role: "leader",
  term: 3,
  leader: "s1",
  commitIndex: 7,
  lastApplied: 7,
  lastIndex: 8,
  snapshotIndex: 2,
  logBytes: 100,
  keys: 1,
  sessions: 0, bytes: 0,
  configuration: { voters: [["s1"]], learners: [] },
  changing: false,
  caughtUp: [],
  matchIndex: {},
  waiting: 0,
  steps: 9,
  saves: 4,
  sent: 5,
  received: 6
}

/** A leader whose entries are committed as they come. `answerInstead`: what it says without taking the request. */
export const memoryReplica = (
  answerInstead: () => Answer | undefined = () => undefined,
  before: Effect.Effect<void> = Effect.void
): Replica["Service"] => {
  let kv: KV = InitKV
  let index = 0
  return Replica.of({
    id: "s1",
    ask: (request) =>
      Effect.map(before, (): Answer => {
        const instead = answerInstead()
        if (instead !== undefined) return instead
        const applied = apply(kv, ++index, { time: 0, request })
        kv = applied.kv
        return { type: "replied", reply: applied.reply }
      }),
    status: Effect.succeed(status),
    snapshot: Effect.succeed(0),
    reconfigure: () => Effect.succeed({ type: "refused", reason: "there is only one" }),
    transfer: () => Effect.succeed({ type: "refused", reason: "there is only one" }),
    removed: Effect.never,
    failed: Effect.never
  })
}

export const testLimits: Limits = { key: 64, value: 256 }

export const testClient = (id = 1): Client => ({
  id,
  address: `127.0.0.1:${50_000 + id}`,
  since: 0,
  role: "administrator",
  isServer: false,
  pushes: new Pushes(new PushPool(new ByteBudget(2 ** 28)), () => {}),
  ...atFirst,
  library: { name: "", version: "" },
  leaving: false
})

/** A server that nobody can connect to, of the whole map that the gateway has. */
export const serverOf = (gateway: MemoryGateway): Surroundings => {
  const replica = memoryReplica()
  const map = Effect.sync((): Answer<WholeMap> => ({ type: "replied", reply: gateway.kv }))
  return testServer(gateway.service, replica, { ...replica, map })
}

/** A server that nobody can connect to. */
export const testServer = (
  gateway = new MemoryGateway().service,
  replica = memoryReplica(),
  front: Front["Service"] = replica,
  now = () => 5000
): Surroundings => ({
  gateway,
  front,
  replica,
  addresses: new Map([["s1", "127.0.0.1:7001"], ["s2", "127.0.0.1:7002"]]),
  limits: testLimits,
  commandTimeout: 1000,
  intake: new Intake(new ByteBudget(2 ** 28)),
  turns: new OptimisticCommands({ gateway, now, commandTimeout: 1000 }),
  scripts: new Map(),
  clients: () => [testClient()],
  maxClients: 10,
  now,
  startedAt: 1000
})

export const layerFakes = (gateway: Gateway["Service"], replica: Replica["Service"]) =>
  Layer.mergeAll(Layer.succeed(Gateway, gateway), Layer.succeed(Front, replica), Layer.succeed(Replica, replica))

/** A client without a socket, who takes all that is written. */
export class Terminal {
  /** All that was written. */
  output: Bytes = ""
  /** In so many pieces. */
  writes = 0
  ended = false
  paused = false
  /** Whether what is written leaves at once. */
  takes = true
  readonly conversation: Conversation

  constructor(server: Surroundings, client = testClient(), fork: Fork = Effect.runFork) {
    this.conversation = new Conversation(client, server, {
      write: (bytes) => {
        this.output += bytes
        this.writes++
        return this.takes
      },
      end: () => this.ended = true,
      pause: () => this.paused = true,
      resume: () => this.paused = false
    }, fork)
  }

  send(bytes: Bytes): void {
    this.conversation.receive(Buffer.from(bytes, "latin1"))
  }

  /** What is written from now on, until nothing more comes of what is sent (in so many turns of the event loop). */
  async hear(bytes: Bytes, turns = 10): Promise<Bytes> {
    const before = this.output.length
    this.send(bytes)
    for (let turn = 0; turn < turns; turn++) await new Promise((resolve) => setImmediate(resolve))
    return this.output.slice(before)
  }
}

/** The read of a front end that never has the values at hand. */
export const slowRead = (answer: (mode: InternalReadMode) => Effect.Effect<Answer<Values>>): ReadKeys =>
  (_keys, mode, _shard, callback) => callback(Effect.suspend(() => answer(mode)))
