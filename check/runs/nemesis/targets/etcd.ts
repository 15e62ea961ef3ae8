/** The target for etcd 3.4 or newer, through its JSON gateway. A serializable read uses one server's local state. */
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import { createHash } from "node:crypto"
import { checkJson, mismatchText } from "../../../tools/support/checkJson.ts"
import type { Place, Target } from "./Target.ts"

const token = "lockstep"
const peerUrl = ({ dialPort }: Place) => `http://127.0.0.1:${dialPort}`

/** Servers know each other by a hash of their addresses, and begin what they ask each other with it. */
const memberId = (server: Place): string =>
  createHash("sha1").update(peerUrl(server) + token).digest().readBigUInt64BE().toString(16)

/** The gateway writes 64-bit numbers as strings, and omits a field that has its default value. */
const text = Schema.optionalKey(Schema.String)
/** The fields that are read of any reply. */
const Reply = Schema.Struct({
  header: Schema.Struct({ member_id: text }),
  leader: text,
  raftIndex: text,
  raftTerm: text,
  kvs: Schema.optionalKey(Schema.NonEmptyArray(Schema.Struct({ value: text }))),
  succeeded: Schema.optionalKey(Schema.Boolean),
  deleted: text
})

const post = async (port: number, path: string, body: unknown, signal?: AbortSignal): Promise<typeof Reply.Type> => {
  const answer = await fetch(`http://127.0.0.1:${port}/v3/${path}`, {
    method: "POST",
    body: JSON.stringify(body),
    ...signal === undefined ? {} : { signal }
  })
  if (!answer.ok) throw new Error(await answer.text())
  return Result.getOrThrowWith(
    checkJson(Reply, await answer.json()),
    (mismatch) => new Error(`unexpected reply to ${path}: ${mismatchText(mismatch)}`)
  )
}

const toBytes = (text: string) => Buffer.from(text).toString("base64")

export const etcd: Target = {
  name: "etcd",
  command: (server, servers) => {
    const [clients, peers] = [server.clientPort, server.peerPort].map((port) => `http://127.0.0.1:${port}`) as [
      string,
      string
    ]
    const flags = {
      "name": server.id,
      "data-dir": server.data,
      "listen-client-urls": clients,
      "advertise-client-urls": clients,
      "listen-peer-urls": peers,
      "initial-advertise-peer-urls": peerUrl(server),
      "initial-cluster": servers.map((one) => `${one.id}=${peerUrl(one)}`).join(","),
      "initial-cluster-token": token,
      "heartbeat-interval": "40",
      "election-timeout": "400"
    }
    return ["etcd", ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`)]
  },
  status: async ({ clientPort }, signal) => {
    const { header, leader, raftIndex, raftTerm } = await post(clientPort, "maintenance/status", {}, signal)
    return {
      role: leader === header.member_id ? "leader" : "follower",
      term: Number(raftTerm),
      leader: leader === undefined || leader === "0" ? null : leader,
      commitIndex: Number(raftIndex)
    }
  },
  connect: ({ clientPort }, reads) => ({
    get: async (key) => {
      const { kvs } = await post(clientPort, "kv/range", { key: toBytes(key), serializable: reads === "serializable" })
      return kvs === undefined ? null : Buffer.from(kvs[0].value ?? "", "base64").toString()
    },
    put: (key, value) => post(clientPort, "kv/put", { key: toBytes(key), value: toBytes(value) }),
    cas: async (key, from, to) => {
      const isThere = from === null ? { target: "VERSION", version: 0 } : { target: "VALUE", value: toBytes(from) }
      const { succeeded = false } = await post(clientPort, "kv/txn", {
        compare: [{ key: toBytes(key), result: "EQUAL", ...isThere }],
        success: [{ requestPut: { key: toBytes(key), value: toBytes(to) } }]
      })
      return succeeded
    },
    delete: async (key) => {
      const { deleted = "0" } = await post(clientPort, "kv/deleterange", { key: toBytes(key) })
      return deleted !== "0"
    }
  }),
  callerOf: (bytes, servers) => {
    const id = /X-Server-From: ([0-9a-f]+)/.exec(bytes.toString("latin1"))?.[1]
    return id === undefined ? undefined : servers.find((server) => memberId(server) === id)?.id
  }
}
