/** Real replicas on virtual time, each of which can be restarted with another version of a machine. */
import * as Context from "effect/Context"
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import * as Result from "effect/Result"
import * as Scope from "effect/Scope"
import { Port } from "../../../../check/runs/simulation/replicas/Port.ts"
import { Choices } from "../../../../check/runs/simulation/replicas/Choices.ts"
import { Host } from "../../../../check/runs/simulation/replicas/Host.ts"
import { Simulator } from "../../../../check/runs/simulation/replicas/Simulator.ts"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"
import type { Answer } from "../../../../src/client/Servers.ts"
import type { Reply } from "../../../../src/kv/Sessions.ts"
import type { StateMachine } from "../../../../src/replica/defineMachine.ts"
import type { Hosted, HostedRequest } from "../../../../src/replica/machine/Hosted.ts"
import { hostedMachine } from "../../../../src/replica/machine/hostedMachine.ts"
import type { HostedGauges } from "../../../../src/replica/machine/hostedMachine.ts"
import { decodeResponse } from "../../../../src/replica/machine/responses.ts"
import { withVersions } from "../../../../src/replica/versions/withVersions.ts"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import { replicate } from "../../../../src/shell/replica/Replica.ts"
import type { RunningReplica } from "../../../../src/shell/replica/Replica.ts"
import { Storage } from "../../../../src/shell/Storage.ts"
import { layerMemory } from "../../../../src/shell/storage/Memory.ts"
import { Transport } from "../../../../src/shell/Transport.ts"
import type { Letter, Mail, Parcel } from "../../../../src/shell/Transport.ts"

export interface Member {
  readonly replica: RunningReplica<Hosted<unknown>, HostedRequest, Reply, HostedGauges>
  readonly inbox: Port<Parcel>
  readonly listeners: ReadonlyArray<(letter: Letter) => void>
  readonly scope: Scope.Closeable
}

export const founders = ["s1", "s2", "s3"]

const configuration = {
  servers: founders,
  electionTimeout: { min: 300, max: 600 },
  heartbeatInterval: 100,
  maxRaftStateBytes: -1,
  settings: servedSettings
}

export class Group {
  /** The servers that run. */
  readonly members = new Map<string, Member>()
  /** The message with which each server has stopped by itself. */
  readonly stopped = new Map<string, string>()
  /** Milliseconds that a letter takes. `Infinity` loses it. */
  letterDelay: (letter: Letter) => number = () => 1
  readonly #disks = new Map<string, Parameters<typeof layerMemory>[0]>()
  readonly #simulator: Simulator

  constructor(simulator: Simulator) {
    this.#simulator = simulator
  }

  /** Starts the server, or restarts it from its disk. */
  start<State, Command, A>(id: string, machine: StateMachine<State, Command, A>): Effect.Effect<void> {
    return Effect.gen({ self: this }, function*() {
      yield* this.stop(id)
      this.stopped.delete(id)
      if (!this.#disks.has(id)) this.#disks.set(id, [])
      const [scope, inbox] = [yield* Scope.make(), new Port<Parcel>()]
      const listeners: Array<(letter: Letter) => void> = []
      const mail = {
        post: (to, text) => this.#post(to, { source: id, text }),
        listen: (listener) => void listeners.push(listener)
      } as Mail["Service"]
      const send = (parcels: ReadonlyArray<Parcel>) => parcels.forEach((one) => this.#send(one))
      const note = (cause: Cause.Cause<unknown>) =>
        Effect.sync(() => {
          this.stopped.set(id, (Cause.squash(cause) as Error).message)
          this.members.delete(id)
        })
      yield* Effect.gen({ self: this }, function*() {
        const storage = Context.get(yield* Layer.build(layerMemory(this.#disks.get(id)!)), Storage)
        const bare = yield* Effect.provideService(
          replicate(hostedMachine(machine), id, configuration),
          Storage,
          storage
        )
        const replica = (yield* withVersions(machine, bare, mail)) as Member["replica"]
        this.members.set(id, { replica, inbox, listeners, scope })
        yield* Effect.forkScoped(Effect.catchCause(bare.failed, note))
      }).pipe(
        Effect.catchCause(note),
        Effect.provideService(Transport, { send, listen: inbox.listen, mail }),
        Effect.provideService(Logger.CurrentLoggers, new Set()),
        Scope.provide(scope)
      )
    })
  }

  stop(id: string): Effect.Effect<void> {
    return Effect.suspend(() => {
      const member = this.members.get(id)
      this.members.delete(id)
      return member === undefined ? Effect.void : Scope.close(member.scope, Exit.void)
    })
  }

  /** Waits for a leader that can read. */
  readonly leader: Effect.Effect<Member["replica"]> = Effect.gen({ self: this }, function*() {
    for (;; yield* Effect.sleep(20)) {
      for (const { replica } of this.members.values()) {
        if ((yield* replica.read("linearizable", () => true)).type === "replied") return replica
      }
    }
  })

  /** Makes this server the leader. */
  lead(id: string): Effect.Effect<void> {
    return Effect.gen({ self: this }, function*() {
      for (let leader; (leader = yield* this.leader).id !== id; yield* Effect.sleep(20)) yield* leader.transfer(id)
    })
  }

  /** Asks the leader until it replies or refuses. */
  ask(request: HostedRequest): Effect.Effect<Answer> {
    return Effect.gen({ self: this }, function*() {
      for (;; yield* Effect.sleep(20)) {
        const answer = yield* (yield* this.leader).ask(request, 1000)
        if (answer.type === "replied" || answer.type === "refused") return answer
      }
    })
  }

  readonly open: Effect.Effect<number> = Effect.map(
    this.ask({ type: "open", timeout: 600_000 }),
    (answer) => (answer as { reply: Reply }).reply.session
  )

  /** The result of a command, given as JSON, or the reason why there is none. */
  submit(command: unknown): Effect.Effect<unknown> {
    return Effect.gen({ self: this }, function*() {
      const operation = JSON.stringify(command)
      const answer = yield* this.ask({ type: "command", session: yield* this.open, seq: 1, first: 1, operation })
      if (answer.type !== "replied" || answer.reply.status !== "OK") return answer
      return Result.merge(decodeResponse({}, answer.reply.response))
    })
  }

  /** After a pause, the group's version and the data at each running server. */
  settled(pauseMs = 1000): Effect.Effect<ReadonlyArray<readonly [version: number | undefined, data: unknown]>> {
    return Effect.andThen(Effect.sleep(pauseMs), () =>
      Effect.forEach(
        this.members.values(),
        ({ replica }) => Effect.map(replica.applied, ({ state }) => [state.program?.version, state.data] as const)
      ))
  }

  #send(parcel: Parcel): void {
    this.#simulator.clock.after(1, () => {
      const member = this.members.get(parcel.message.dest)
      if (member !== undefined) member.inbox.put(parcel)
    })
  }

  #post(to: string, letter: Letter): void {
    const delay = this.letterDelay(letter)
    const deliver = () => this.members.get(to)?.listeners.forEach((listener) => listener(letter))
    if (delay < Infinity) this.#simulator.clock.after(delay, deliver)
  }
}

/** Runs the scenario on three servers that begin with this machine. */
export const onGroup = <State, Command, A>(
  machine: StateMachine<State, Command, A> | ((id: string) => StateMachine<State, Command, A>),
  scenario: (group: Group) => Generator<Effect.Effect<unknown>, void, never>
): void => {
  const simulator = new Simulator(new Choices([]))
  const group = new Group(simulator)
  const program = Effect.gen(function*() {
    for (const id of founders) yield* group.start(id, typeof machine === "function" ? machine(id) : machine)
    yield* Effect.gen(() => scenario(group))
  })
  const ending = simulator.run(program, new Host(simulator, new Chance(1)).context, 120_000)
  if (ending.type !== "done") throw new Error(`the scenario is ${ending.type} at ${simulator.now} ms`)
  Effect.runSync(ending.exit)
}
