/** A deposed leader begins a read, and then receives an earlier read again, with the confirmations of that one. */
import type { ServerId } from "../adapter/protocol.ts"
import { play } from "../moves/play.ts"
import type { Message, Run } from "../run/Run.ts"
import { deliverAll, establish, rolesIn, tickEach } from "./Side.ts"

/** Runs an action, and returns the new messages in flight. Some libraries send only at their next tick. */
const sentBy = async (run: Run, server: ServerId, action: () => Promise<unknown>): Promise<ReadonlyArray<Message>> => {
  const since = run.transcript.length
  const sent = (): ReadonlyArray<Message> => run.inFlight.filter(({ from, step }) => from === server && step >= since)
  if (!run.violation) await action()
  if (sent().length === 0) await tickEach(run, [server], run.traits.heartbeatMs)
  return sent()
}

export const repeatedRead = async (run: Run): Promise<boolean> => {
  const { first, second } = rolesIn(run)
  const { leader } = first
  if (run.traits.reads === undefined || !await establish(run, first)) return false
  await play(run, { move: "settle", servers: run.servers })
  const duplicates = run.traits.transport === "datagrams"
  const toLeader = (): ReadonlyArray<Message> => run.inFlight.filter(({ to }) => to === leader)

  // A follower forwards a read, or else the leader gets one. The messages to the leader stay in flight.
  const forwarded = await sentBy(run, second.leader, () => run.read(second.leader))
  const ask = (): Promise<unknown> => forwarded.length > 0 ? deliverAll(run, forwarded, duplicates) : run.read(leader)
  await deliverAll(run, await sentBy(run, leader, ask))
  // With duplicates, the first read can end, and its confirmations arrive a second time.
  if (duplicates) await deliverAll(run, toLeader().filter((message) => !forwarded.includes(message)), true)
  const old = toLeader()

  if (!await second.elect() || !await second.commit()) return false
  // Without acknowledgments, only a read tells a client of the write.
  await sentBy(run, second.leader, () => run.read(second.leader))
  await play(run, { move: "settle", servers: second.members })

  const isUnaware = first.leads() && old.some((message) => run.inFlight.includes(message))
  if (!run.violation) await run.read(leader)
  await deliverAll(run, old)
  await tickEach(run, [leader], 1)

  // The followers that still trust the old leader read too, although they are no majority with it.
  const minority = first.members.filter((server) => !second.members.includes(server))
  for (const server of minority.slice(1)) await sentBy(run, server, () => run.read(server))
  await play(run, { move: "settle", servers: minority })
  return isUnaware
}
