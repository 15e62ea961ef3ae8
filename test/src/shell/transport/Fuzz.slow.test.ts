// Goal: no bytes of a peer do harm. Method: mutations of valid ones; few here, many in `fuzz.ts`.
import { expect, test } from "vitest"
import { fuzz, fuzzSockets } from "./fuzz.ts"

test("20,000 mutated inputs in memory", () => {
  const { accepted, refused } = fuzz(20_000, 1)
  // The inputs get everywhere.
  expect(accepted.intact).toBeGreaterThan(1000)
  expect(accepted.mutated).toBeGreaterThan(1000)
  for (
    const reason of [
      "a frame of … bytes exceeds the limit of …",
      "not UTF-…",
      "not JSON",
      "malformed frame: no messages",
      "malformed frame: item … of … is not a valid message",
      "malformed frame: no control messages",
      "malformed frame: control message … of … is missing",
      "malformed frame: extra bytes after the control messages",
      "malformed frame: an empty fragment",
      "the peer does not use Lockstep's peer protocol",
      "malformed handshake: no protocol version",
      "malformed handshake: no valid sender",
      "the protocol differs: the caller has version …, s… has version …. Stop all servers, then start the newer release of Lockstep on all of them",
      "configuration mismatch: the caller has cluster …, s… has cluster …",
      "… is not a member of this cluster",
      "both servers have the id s…",
      "the connection is meant for …, but reached s…",
      "configuration mismatch: the caller has shards …, s… has shards …",
      "the peer does not use Lockstep's peer protocol",
      "refused: …"
    ]
  ) expect(refused.get(reason) ?? 0, reason).toBeGreaterThan(0)
})

test("300 connections, while another peer's messages come through", async () => {
  const { accepted, messages } = await fuzzSockets(300, 1)
  expect(accepted).toBeGreaterThan(0)
  expect(messages).toBeGreaterThan(20)
})
