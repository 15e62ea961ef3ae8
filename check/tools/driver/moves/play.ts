/** Executes moves. A move watches the servers' states, takes a bounded number of steps, and stops at a violation. */
import { entryAt, lastOf, type ServerId } from "../adapter/protocol.ts"
import type { Message, Run } from "../run/Run.ts"
import { held, isOn, losable, movable } from "./held.ts"
import type { Move } from "./Move.ts"

type MoveOf<Name extends Move["move"]> = Move & { readonly move: Name }

const deliveriesPerServer = 20
const electionAttempts = 4
const replicationRounds = 4

const savedAt = (run: Run, server: ServerId): number => run.state(server).saved ?? lastOf(run.state(server))[0]

/** A slow disk completes its writes on a tick. Returns whether a server has saved more entries. */
const awaitDisks = async (run: Run, servers: ReadonlyArray<ServerId>): Promise<boolean> => {
  let hasSaved = false
  for (const server of servers) {
    const before = savedAt(run, server)
    if (run.violation || before >= lastOf(run.state(server))[0]) continue
    await run.tick(server, run.traits.heartbeatMs)
    hasSaved ||= savedAt(run, server) > before
  }
  return hasSaved
}

/**
 * Delivers the messages among `servers`, oldest first, until `done` holds or none is left, not even behind a slow disk.
 * Where the transport allows it, messages from before the step `since` stay in flight.
 */
export const exchange = async (
  run: Run,
  servers: ReadonlyArray<ServerId>,
  done: () => boolean = () => false,
  since = 0
): Promise<boolean> => {
  const oldest = run.traits.transport === "connections" ? 0 : since
  for (let left = deliveriesPerServer * servers.length; left > 0 && !run.violation && !done(); left--) {
    const message = movable(run).find(({ from, to, step }) =>
      step >= oldest && servers.includes(from) && servers.includes(to)
    )
    if (message !== undefined) await run.deliver(message)
    else if (!await awaitDisks(run, servers)) break
  }
  return done()
}

export const loseWhere = async (run: Run, isLost: (message: Message) => boolean): Promise<void> => {
  for (const message of losable(run).filter(isLost)) if (!run.violation) await run.lose(message)
}

/** Advances a voter's clock until it no longer refuses votes. If the voter campaigns meanwhile, nobody hears it. */
const outwaitLeader = async (run: Run, voter: ServerId): Promise<void> => {
  const since = run.transcript.length
  if (!run.violation) await run.tick(voter, run.traits.stickyMs)
  await loseWhere(run, ({ step }) => step >= since)
}

const release = async (run: Run): Promise<boolean> => {
  const link = held.get(run)
  held.delete(run)
  const waiting = run.inFlight.filter(({ from, to }) => isOn(link, from, to)).slice(0, deliveriesPerServer)
  for (const message of waiting) if (!run.violation) await run.deliver(message)
  return waiting.length > 0
}

/** A server may wait for a call to an outsider, or for a connection that a peer reopens on its own clock. */
const unblock = async (run: Run, server: ServerId, peers: ReadonlyArray<ServerId>): Promise<void> => {
  const inside = (other: ServerId): boolean => other === server || peers.includes(other)
  if (run.traits.transport === "calls") await loseWhere(run, ({ from, to }) => inside(from) !== inside(to))
  for (const peer of peers) if (!run.violation) await run.tick(peer, run.traits.heartbeatMs)
}

const campaign = async (run: Run, server: ServerId): Promise<boolean> => {
  const since = run.transcript.length
  const hasSent = (): boolean => run.inFlight.some(({ from, step }) => from === server && step >= since)
  for (let ticks = 0; ticks < 5 && !run.violation && !hasSent(); ticks++) {
    await run.tick(server, Math.ceil(run.traits.electionTimeoutMs / 2))
  }
  return hasSent()
}

const elect = async (run: Run, { server, voters }: MoveOf<"elect">): Promise<boolean> => {
  const others = voters.filter((voter) => voter !== server)
  const leads = (): boolean =>
    run.state(server).leader && others.every((voter) => run.state(voter).term <= run.state(server).term)
  for (let attempt = 0; attempt < electionAttempts && !run.violation && !leads(); attempt++) {
    const since = run.transcript.length
    if (attempt > 0) await unblock(run, server, others)
    for (const voter of others) {
      const { leader, term } = run.state(voter)
      // Only some libraries refuse votes after their first start, so the first attempt doesn't wait for that.
      const refuses = run.traits.stickyMs > 0 && (leader || attempt % 2 === (term > 0 ? 0 : 1))
      if (refuses) await outwaitLeader(run, voter)
      // A deposed leader may learn the later term only from a request.
      if (attempt > 0 && run.state(server).leader && term > run.state(server).term) await campaign(run, voter)
    }
    const asked = run.state(server).leader || attempt > 1 ? since : run.transcript.length
    await campaign(run, server)
    await exchange(run, [server, ...others], leads, asked)
  }
  return leads()
}

const goalOf = (run: Run, { server, peers, until, index }: MoveOf<"replicate">): () => boolean => {
  const leader = run.state(server)
  const target = index ?? lastOf(leader)[0]
  const stores = (peer: ServerId): boolean =>
    run.state(peer).snapshot[0] >= target
    || savedAt(run, peer) >= target
      && entryAt(run.state(peer), target)?.[0] === (entryAt(run.state(server), target)?.[0] ?? leader.snapshot[1])
  const progress = (): string => peers.map((peer) => [lastOf(run.state(peer)), run.state(peer).commit]).join()
  const before = progress()
  switch (until) {
    case "stored":
      return () => peers.every(stores)
    case "committed":
      return () => run.state(server).commit >= (index ?? Math.min(leader.commit + 1, target))
    case "changed":
      return () => progress() !== before
    case "quiet":
      return () => peers.every((peer) => stores(peer) && run.state(peer).commit >= run.state(server).commit)
  }
}

const replicate = async (run: Run, move: MoveOf<"replicate">): Promise<boolean> => {
  const { server, until } = move
  const peers = move.peers.filter((peer) => peer !== server)
  const reached = goalOf(run, { ...move, peers })
  const since = move.overtake ? run.transcript.length : 0
  const deposed = (): boolean => !run.state(server).leader
  for (let round = 0; round <= replicationRounds && !run.violation && !deposed(); round++) {
    if (round > 2) await unblock(run, server, peers)
    if (round > 0 && !run.violation) await run.tick(server, run.traits.heartbeatMs)
    // A leader may send nothing new while it waits for an earlier reply.
    const oldest = round > 2 ? 0 : since
    await exchange(run, [server, ...peers], () => deposed() || until !== "quiet" && reached(), oldest)
    if (reached()) break
  }
  return reached()
}

const write = async (run: Run, { server, count }: MoveOf<"write">): Promise<boolean> => {
  const [before] = lastOf(run.state(server))
  const appended = (): boolean => lastOf(run.state(server))[0] > before
  for (let written = 0; written < count && !run.violation; written++) await run.propose(server)
  // Some libraries queue a proposal until their next tick.
  if (!run.violation && !appended() && run.state(server).leader) await run.tick(server, run.traits.heartbeatMs)
  return appended()
}

/** Returns whether the move has reached its goal. */
export const play = async (run: Run, move: Move): Promise<boolean> => {
  if (run.violation) return false
  switch (move.move) {
    case "elect":
      return elect(run, move)
    case "replicate":
      return replicate(run, move)
    case "write":
      return write(run, move)
    case "campaign":
      return campaign(run, move.server)
    case "settle":
      await exchange(run, move.servers)
      return true
    case "isolate":
      await loseWhere(run, ({ from, to }) => from === move.server || to === move.server)
      return true
    case "hold":
      held.set(run, move)
      return true
    case "release":
      return release(run)
    case "restart":
      return run.restart(move.server)
    case "compact":
      return run.compact(move.server)
    case "read":
      return run.read(move.server)
    case "transfer":
      return run.transfer(move.server, move.to)
    case "tick":
      return run.tick(move.server, move.ms)
    case "cut":
      return run.cut(move.server, move.peer)
    default: {
      const link = movable(run).filter(({ from, to }) => from === move.from && to === move.to)
      const message = link.at(-1 - move.position) ?? link[0]
      if (message === undefined) return false
      return move.move === "lose" ? run.lose(message) : run.deliver(message, move.move === "duplicate")
    }
  }
}
