// Goal: a subscriber hears of keys that change back, wherever it is connected. Method: real servers. The subscriber's
// server is stopped during the writes, so it gets them all at once.
import * as net from "node:net"
import { expect, onTestFinished, test } from "vitest"
import { runningCluster } from "../wholeServer/EditableCluster.ts"

const three = ["s1", "s2", "s3"]

test.for([
  { kind: "a follower", fields: {}, group: undefined, members: three },
  { kind: "a follower with shards", fields: { groups: { 1: three } }, group: 1, members: three },
  {
    kind: "a server without the shard",
    fields: { groups: { 1: ["s1"] }, controller: three },
    group: 1,
    members: ["s1"]
  }
])("a subscriber at $kind hears each change", async ({ fields, group, members }) => {
  const cluster = await runningCluster(three, fields)
  const leader = await cluster.leader(members, group)
  const id = leader === "s3" ? "s2" : "s3"
  const write = async (command) => expect(await cluster.ask(leader, ...command.split(" "))).toMatch(/^[+:]/)
  await write("SET mode on")

  let heard = ""
  const socket = net.connect(Number(cluster.addressesOf(id).clients.split(":")[1]), "127.0.0.1").setEncoding("latin1")
  onTestFinished(() => void socket.destroy())
  socket.on("data", (text) => heard += text).write("SUBSCRIBE __keyspace@0__:mode __keyspace@0__:lock\r\n")
  await cluster.until(id, "to confirm the subscription", () => heard.includes(":2\r\n"))

  cluster.processOf(id).stop()
  for (const command of ["SET mode off", "SET lock held", "SET mode on", "DEL lock"]) await write(command)
  cluster.processOf(id).goOn()
  const events = () => Array.from(heard.matchAll(/:(\w+)\r\n\$3\r\n(set|del)/g), ([, key, event]) => `${key} ${event}`)
  await cluster.until(id, "to send the events", () => events().length >= 4 || socket.closed)
  expect(events().toSorted((a, b) => a[0].localeCompare(b[0]))).toEqual([
    "lock set",
    "lock del",
    "mode set",
    "mode set"
  ])
})
