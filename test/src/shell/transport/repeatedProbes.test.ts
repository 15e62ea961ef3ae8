// Goal: copies of a large probe do not pile up on a slow link. Method: a send queue whose peer acknowledges on demand.
import { expect, test } from "vitest"
import { fragmentBytes } from "../../../../src/shell/transport/Fragments.ts"
import { SendQueue } from "../../../../src/shell/transport/SendQueue.ts"
import { append } from "./transports.ts"

test("a large probe is not queued while its copy waits or is unacknowledged, and is sent again afterwards", () => {
  const queue = new SendQueue(() => {})
  const probe = append("s1", "s2", 1, 8 * fragmentBytes)
  const repeat = () => queue.add(probe)
  const send = (frames = Infinity) => {
    let sent = 0
    while (sent < frames && queue.next() !== undefined) sent++
    return sent
  }
  queue.connected(new Set(["parts"]))
  repeat()
  repeat()
  const first = send(3)
  repeat()
  const fragments = first + send()
  repeat()
  expect([send(), queue.messages]).toEqual([0, 1])

  for (let n = 0; n < fragments; n++) queue.taken()
  repeat()
  expect([send(3), queue.messages]).toEqual([3, 2])

  // A new connection has lost the copy in flight.
  queue.connected(new Set(["parts"]))
  repeat()
  expect([send(), queue.messages]).toEqual([fragments, 3])
})
