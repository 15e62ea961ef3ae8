/** The roles of a scenario: two rivals with a minority each, and the swing voters who give either one a majority. */
import type { ServerId } from "../adapter/protocol.ts"
import type { Until } from "../moves/Move.ts"
import { exchange, loseWhere, play } from "../moves/play.ts"
import type { Message, Run } from "../run/Run.ts"

/** A would-be leader and the servers that it can reach. Each method returns whether it has reached its goal. */
export class Side {
  readonly #run: Run
  readonly leader: ServerId
  readonly peers: ReadonlyArray<ServerId>

  constructor(run: Run, leader: ServerId, peers: ReadonlyArray<ServerId>) {
    this.#run = run
    this.leader = leader
    this.peers = peers.filter((peer) => peer !== leader)
  }

  get members(): ReadonlyArray<ServerId> {
    return [this.leader, ...this.peers]
  }

  readonly leads = (): boolean => this.#run.state(this.leader).leader

  campaign(): Promise<boolean> {
    return play(this.#run, { move: "campaign", server: this.leader })
  }

  elect(): Promise<boolean> {
    return play(this.#run, { move: "elect", server: this.leader, voters: this.peers })
  }

  write(count: number): Promise<boolean> {
    return play(this.#run, { move: "write", server: this.leader, count })
  }

  replicate(until: Until): Promise<boolean> {
    return play(this.#run, { move: "replicate", server: this.leader, peers: this.peers, until })
  }

  /** Writes a value, and replicates until the peers know that it is committed. */
  async commit(): Promise<boolean> {
    return await this.write(1) && this.replicate("quiet")
  }

  /** Loses the leader's messages. */
  isolate(): Promise<boolean> {
    return play(this.#run, { move: "isolate", server: this.leader })
  }

  /** Loses the leader's messages, and restarts the leader if the adapter can. */
  async crash(): Promise<void> {
    await this.isolate()
    await play(this.#run, { move: "restart", server: this.leader })
  }
}

export interface Roles {
  readonly first: Side
  readonly second: Side
  readonly swing: ReadonlyArray<ServerId>
}

/** The cluster must have at least three servers. */
export const rolesIn = (run: Run): Roles => {
  const minority = (run.servers.length - 1) >> 1
  const swing = run.servers.slice(2 * minority)
  const side = (parity: number): Side => {
    const own = run.servers.slice(0, 2 * minority).filter((server) => server % 2 === parity)
    return new Side(run, own[0]!, [...own, ...swing])
  }
  return { first: side(1), second: side(0), swing }
}

export const tickEach = async (run: Run, servers: ReadonlyArray<ServerId>, ms: number): Promise<void> => {
  for (const server of servers) await play(run, { move: "tick", server, ms })
}

export const deliverAll = async (run: Run, messages: ReadonlyArray<Message>, keep = false): Promise<void> => {
  for (const message of messages) if (!run.violation) await run.deliver(message, keep)
}

/** Elects the side's leader by all servers, and commits one write on all of them. */
export const establish = async (run: Run, { leader }: Side): Promise<boolean> => {
  const everybody = new Side(run, leader, run.servers)
  return await everybody.elect() && everybody.commit()
}

/** Returns a test of whether the side's leader has entered a later term than its present one. */
export const watchTerm = (run: Run, { leader }: Side): () => boolean => {
  const { term } = run.state(leader)
  return () => run.state(leader).term > term
}

/** Returns a test of whether the side's leader has a later snapshot than its present one. */
export const watchSnapshot = (run: Run, { leader }: Side): () => boolean => {
  const [index] = run.state(leader).snapshot
  return () => run.state(leader).snapshot[0] > index
}

/** Makes the side's leader a candidate whose requests are in flight. Returns whether it has needed pre-votes. */
export const nominate = async (run: Run, side: Side): Promise<boolean> => {
  const stands = watchTerm(run, side)
  await side.campaign()
  const preVote = !stands()
  await exchange(run, side.members, stands)
  return preVote
}

/** Waits until the rivals' voters no longer refuse votes. What they have sent until then is lost. */
export const readyVoters = async (run: Run): Promise<void> => {
  const { first, second } = rolesIn(run)
  const voters = [...new Set([...first.peers, ...second.peers])]
  await tickEach(run, voters, run.traits.stickyMs)
  await loseWhere(run, ({ from }) => voters.includes(from))
}
