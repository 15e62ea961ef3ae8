/** A snapshot arrives after the follower has applied later entries, and another after it has a later snapshot. */
import type { ServerId } from "../adapter/protocol.ts"
import { play } from "../moves/play.ts"
import type { Message, Run } from "../run/Run.ts"
import { deliverAll, establish, Side, tickEach } from "./Side.ts"

const [leader, follower] = [1, 2]
/** A leader may need some rejections before it sends a snapshot. */
const rounds = 4

const onLink = (run: Run, sender: ServerId, receiver: ServerId): ReadonlyArray<Message> =>
  run.inFlight.filter(({ from, to }) => from === sender && to === receiver)

/** Commits a write on all servers, ahead of the messages in flight. */
const overtake = async (run: Run): Promise<void> => {
  await play(run, { move: "write", server: leader, count: 1 })
  await play(run, { move: "replicate", server: leader, peers: run.servers, until: "quiet", overtake: true })
}

/** Lets the follower install a snapshot, and returns the copies that are still in flight: retries or duplicates. */
const installOneCopy = async (run: Run): Promise<ReadonlyArray<Message>> => {
  const [before] = run.state(follower).snapshot
  for (let round = 0; round < rounds; round++) {
    await tickEach(run, [leader, leader], run.traits.heartbeatMs)
    for (const message of onLink(run, leader, follower)) {
      await deliverAll(run, [message], run.traits.transport === "datagrams")
      if (run.state(follower).snapshot[0] > before) {
        return onLink(run, leader, follower).filter(({ text }) => text === message.text)
      }
    }
    await deliverAll(run, onLink(run, follower, leader))
  }
  return []
}

export const lateSnapshot = async (run: Run): Promise<boolean> => {
  const everybody = new Side(run, leader, run.servers)
  const majority = new Side(run, leader, run.servers.slice(2))
  if (!await establish(run, everybody) || !run.traits.compact || run.traits.transport === "connections") return false

  // The leader sends a snapshot in place of entries that are only delayed.
  await majority.commit()
  const entries = onLink(run, leader, follower)
  await play(run, { move: "compact", server: leader })
  await tickEach(run, [leader], run.traits.heartbeatMs)
  await deliverAll(run, entries)
  await deliverAll(run, onLink(run, follower, leader))
  await overtake(run)
  await everybody.commit()

  // The next entries are lost, so the follower needs a snapshot.
  await majority.commit()
  await play(run, { move: "compact", server: leader })
  await play(run, { move: "isolate", server: follower })
  const copies = await installOneCopy(run)
  const [installed] = run.state(follower).snapshot
  await deliverAll(run, onLink(run, follower, leader))
  await overtake(run)
  await play(run, { move: "compact", server: follower })
  const isLate = run.state(follower).snapshot[0] > installed && copies.some((copy) => run.inFlight.includes(copy))
  await everybody.commit()
  return isLate
}
