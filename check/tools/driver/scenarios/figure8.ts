/** Figure 8 of the paper: a leader copies an entry of its earlier term to a majority, and a rival overwrites it. */
import { lastOf } from "../adapter/protocol.ts"
import { play } from "../moves/play.ts"
import type { Message, Run } from "../run/Run.ts"
import { establish, rolesIn, type Side, tickEach } from "./Side.ts"

const heartbeats = 4
/** Some leaders step back by one entry for each refusal, which takes two more deliveries for each old entry. */
const deliveries = 60

/**
 * Copies the log up to `index` and no further: a peer that has reached the index gets no more messages, because the
 * next one may carry the leader's no-op. Returns whether every peer has the entry.
 */
const copyOldEntry = async (run: Run, side: Side, index: number, term: number): Promise<boolean> => {
  const { leader, peers } = side
  const lacks = (peer: number): boolean => {
    const [lastIndex, lastTerm] = lastOf(run.state(peer))
    return lastIndex < index || lastTerm < term
  }
  const next = (): Message | undefined =>
    run.deliverable.find(({ from, to }) => to === leader && peers.includes(from))
      ?? run.deliverable.find(({ from, to }) => from === leader && peers.includes(to) && lacks(to))
  const backlog = lastOf(run.state(leader))[0] - index
  let ticks = 0
  for (let left = deliveries + 2 * backlog; left > 0 && !run.violation && run.state(leader).commit < index; left--) {
    const message = next()
    if (message !== undefined) await run.deliver(message)
    else if (ticks++ < heartbeats) await tickEach(run, side.members, run.traits.heartbeatMs)
    else break
  }
  return !peers.some(lacks)
}

/**
 * A leader that opens its term with a no-op can commit an old entry by itself only if a message is too small for both.
 * So the old entries, `backlog` of them, must fill one message.
 */
export const figure8 = async (run: Run, backlog = 3): Promise<boolean> => {
  const { first, second } = rolesIn(run)
  if (!await establish(run, first)) return false
  const [common, term] = [lastOf(run.state(first.leader))[0], run.state(first.leader).term]
  await first.write(backlog)
  await first.crash()

  if (!await second.elect()) return false
  await second.write(1)
  await second.crash()

  if (!await first.elect()) return false
  const copied = await copyOldEntry(run, first, common + 1, term)
  // Some libraries apply on their next tick.
  await play(run, { move: "tick", server: first.leader, ms: run.traits.heartbeatMs })
  await first.isolate()

  if (await second.elect()) await second.commit()
  return copied
}
