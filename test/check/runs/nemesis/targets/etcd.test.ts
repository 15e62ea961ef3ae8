// Goal: a reply that is not etcd's fails the operation, and never enters a history as a result.
import { once } from "node:events"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { expect, onTestFinished, test } from "vitest"
import { etcd } from "../../../../../check/runs/nemesis/targets/etcd.ts"
import type { Place } from "../../../../../check/runs/nemesis/targets/Target.ts"

const clientOf = async (reply: unknown) => {
  const server = createServer((_, response) => response.end(JSON.stringify(reply))).listen(0, "127.0.0.1")
  await once(server, "listening")
  onTestFinished(() => void server.close())
  return etcd.connect({ clientPort: (server.address() as AddressInfo).port } as Place, "linearizable")
}

test("a reply without a header is not taken for an absent key or a failed comparison", async () => {
  const client = await clientOf({})
  await expect(client.get("k")).rejects.toThrow("unexpected reply to kv/range: header: Missing key")
  await expect(client.cas("k", null, "v")).rejects.toThrow("unexpected reply to kv/txn: header: Missing key")
})

test("a field that etcd omits has its default value", async () => {
  const client = await clientOf({ header: { revision: "1" } })
  expect([await client.get("k"), await client.cas("k", null, "v")]).toEqual([null, false])
})
