// Goal: only a reply to the round in flight, of this incarnation and term, lets a read go on. Method: one server's
// reads in its tenth round, and replies that differ from the right one in a single field.
import { expect, test } from "vitest"
import { Cluster, serverIds } from "../../../../check/models/scenarios/cluster/Cluster.ts"
import { runCommand } from "../../../../check/models/scenarios/story/Script.ts"
import { figure2 } from "../../../../src/raft/Server.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { serveReadIndex } from "../../../../src/shell/replica/ReadIndexMessages.ts"
import { Reads } from "../../../../src/shell/replica/Reads.ts"
import type { Mail } from "../../../../src/shell/Transport.ts"

const life = "s2 0.55"
const round = 10

/** A server of five, in which s1 leads term 1 and entry 1 is applied, with a read that waits in round 10. */
const waitingAt = (id: ServerId) => {
  const cluster = new Cluster(serverIds(5), figure2)
  for (const command of ["elect s1 by s2 s3", "replicate s1 to s2 s3"]) runCommand(cluster, command)
  const server = { ...cluster.servers.get(id)!, commitIndex: 1, lastApplied: 1 }
  const steps = { server, state: "", leader: "s1", aside: () => {}, take: () => false }
  const reads = new Reads({
    steps,
    elapsed: () => 10_000,
    hastenHeartbeat: () => {},
    patience: 100,
    saved: () => 9,
    asksLeader: true
  })
  const proceed = (): void => reads.proceed(true)
  const serve = serveReadIndex({
    mail: {} as Mail["Service"],
    life,
    server: () => server,
    reads,
    proceed,
    index: () => {},
    announce: () => {}
  })
  const hear = (source: ServerId, words: object): void => serve({ source, text: JSON.stringify(words) })
  let seen: number | undefined
  for (let n = 1; n <= round; n++) {
    seen = undefined
    reads.ask({ mode: "follower", see: (_, index) => () => seen = index, refuse: () => () => seen = -1 })
    proceed()
    if (n === round) break
    for (const source of ["s2", "s3"])
      hear(source, id === "s1" ? { vouched: [1, n] } : { answers: `${life} ${n}`, index: 1 })
  }
  return { hear, proceed, seen: () => seen, server }
}

test.each([
  `${life} 9`,
  `${life} 11`,
  `${life} 1`,
  `${life} 100`,
  `${life}5 10`,
  `${life}510`,
  "s2 0.5 10",
  "s3 0.55 10",
  `x${life} 10`
])(
  "a follower ignores the index for the question %j",
  (answers) => {
    const { hear, proceed, seen } = waitingAt("s2")
    hear("s1", { answers, index: 1 })
    proceed()
    expect(seen()).toBeUndefined()
    hear("s1", { answers: `${life} ${round}`, index: 1 })
    expect(seen()).toBe(1)
  }
)

test("a follower replies only once it has applied the index that it was told", () => {
  const { hear, proceed, seen, server } = waitingAt("s2")
  hear("s1", { answers: `${life} ${round}`, index: 3 })
  expect([2, 3].map((lastApplied) => {
    server.lastApplied = lastApplied
    proceed()
    return seen()
  })).toEqual([undefined, 3])
})

test.each<[string, ServerId, ReadonlyArray<number>]>([
  ["an earlier round", "s3", [1, round - 1]],
  ["a later round", "s3", [1, round + 1]],
  ["an earlier term", "s3", [0, round]],
  ["a later term", "s3", [2, round]],
  ["the same server again", "s2", [1, round]],
  ["a server that is no member", "s9", [1, round]]
])("a leader's quorum does not count a confirmation of %s", (_, source, vouched) => {
  const { hear, proceed, seen } = waitingAt("s1")
  hear("s2", { vouched: [1, round] })
  hear(source, { vouched })
  proceed()
  expect(seen()).toBeUndefined()
  hear("s4", { vouched: [1, round] })
  expect(seen()).toBe(1)
})
