/** A random execution of Raft, on a network that loses, reorders and duplicates messages. */
import * as Raft from "../../../src/raft/index.ts"
import { unixMs } from "./Draw.ts"
import type { Draw } from "./Draw.ts"
import { probeLog, probeMembers, probeMessage, probeReads, probeUnsaved } from "./raftProbes.ts"
import { raftRules } from "./raftRules.ts"
import type { RaftRules } from "./raftRules.ts"
import { inventing } from "./Rules.ts"
import type { Caller } from "./Rules.ts"

const steps = 400

export class RaftExecution {
  readonly #rules: RaftRules
  /** The same rules, for arguments that a real server may never pass. */
  readonly #invented: RaftRules
  readonly #draw: Draw
  readonly #ids: ReadonlyArray<Raft.ServerId>
  readonly #servers = new Map<Raft.ServerId, Raft.Server>()
  readonly #inFlight: Array<Raft.Message> = []
  readonly #sent: Array<Raft.Message> = []
  #isolated: Raft.ServerId | undefined
  #clock = unixMs
  #addresses = 0

  constructor(caller: Caller, draw: Draw, servers: number, settings: Raft.Settings) {
    this.#rules = raftRules(caller, settings)
    this.#invented = raftRules(inventing(caller), settings)
    this.#draw = draw
    this.#ids = Array.from({ length: servers }, (_, n) => `s${n + 1}`)
    const voters = this.#ids.slice(0, draw.of([servers, draw.between(1, servers)]))
    for (const id of this.#ids) {
      this.#servers.set(id, this.#rules.InitServer(id, voters.includes(id) ? voters : Raft.NoConfiguration, settings))
    }
  }

  run(): void {
    const draw = this.#draw
    for (let n = 0; n < steps; n++) {
      if (draw.percent(2)) this.#isolated = draw.of([...this.#ids, undefined])
      const pending = this.#inFlight.length
      draw.weighted(
        [
          Math.min(6 * pending, 30),
          () => this.#deliver(this.#inFlight.splice(draw.of([0, draw.below(pending)]), 1)[0]!)
        ],
        [Math.min(this.#sent.length, 1), () => this.#deliver(draw.of(this.#sent.slice(-draw.of([10, 100]))))],
        [10, () => this.#act(this.#anyServer())]
      )
      this.#probe(this.#anyServer())
    }
  }

  /** A leader is preferred, because most rules are a leader's. */
  #anyServer(): Raft.Server {
    const all = [...this.#servers.values()]
    const leaders = all.filter(({ role }) => role === "leader")
    return this.#draw.of(leaders.length > 0 && this.#draw.boolean() ? leaders : all)
  }

  #take(s: Raft.Server, step: Raft.Step | undefined): void {
    if (step === undefined) return
    if (this.#draw.percent(step.server.log === s.log ? 5 : 40)) probeUnsaved(this.#invented, this.#draw, s, step)
    this.#servers.set(s.id, step.server)
    this.#sent.push(...step.sends)
    this.#inFlight.push(...step.sends.filter((m) => m.source !== this.#isolated && m.dest !== this.#isolated))
  }

  #deliver(m: Raft.Message): void {
    const s = this.#servers.get(m.dest)!
    this.#take(s, this.#rules.Handle(s, m))
  }

  #act(s: Raft.Server): void {
    const [rules, draw] = [this.#rules, this.#draw]
    const hasLeader = [...this.#servers.values()].some(({ id, role }) => role === "leader" && id !== this.#isolated)
    const index = draw.near(s.lastApplied)
    const step = draw.weighted(
      [hasLeader ? 1 : 15, () => rules.Timeout(s)],
      [hasLeader ? 2 : 15, () => rules.LeaderContactLost(s)],
      [8, () => rules.ClientRequest(s, [draw.of(["x", "a long value"]), ...draw.list(2, () => draw.of(["", "yy"]))])],
      [6, () => this.#invented.HeartbeatTimeout(s, this.#clock += draw.between(-1, 3))],
      [1 + 3 * Math.min(5, s.commitIndex - s.lastApplied), () => rules.Apply(s)],
      [4, () => this.#invented.TakeSnapshot(s, index, ["p", "q", "r"].slice(index % 3))],
      [3, () => this.#changeMembers(s)],
      [4, () => rules.FinishChange(s)],
      [2, () => rules.TransferLeadership(s, draw.of(this.#ids))],
      [1, () => rules.CheckQuorum(s)],
      [1, () => rules.Restart(s)]
    )
    this.#take(s, step)
  }

  #changeMembers(s: Raft.Server): Raft.Step | undefined {
    const draw = this.#draw
    const voters = draw.boolean() ? draw.subset(this.#ids) : Raft.Voters(Raft.InForce(s))
    const learners = draw.subset(this.#ids.filter((id) => !voters.includes(id)))
    // The operator takes the members whose addresses change, so each address is new.
    const places = voters.length > 0 && draw.percent(25) ? { [voters[0]!]: `host${this.#addresses++}` } : undefined
    return this.#rules.ChangeMembers(s, voters, learners, places)
  }

  #probe(s: Raft.Server): void {
    const [rules, draw] = [this.#invented, this.#draw]
    const other = this.#servers.get(draw.of(this.#ids.filter((id) => id !== s.id)))!
    draw.weighted(
      [14, () => probeMessage(rules, draw, s, other)],
      [2, () => probeReads(rules, draw, s, this.#ids)],
      [2, () => probeLog(rules, draw, s)],
      [1, () => probeMembers(rules, draw, s, this.#ids)]
    )
  }
}
