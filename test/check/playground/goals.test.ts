import { describe, expect, it } from "vitest"
import { challengeIds, challengeOf } from "./challenges.ts"

const exchange = (call: string, from: string, to: string) =>
  `deliver ${call}Request ${from}->${to}; deliver ${call}Response ${to}->${from}`
const vote = (from: string, to: string) => exchange("RequestVote", from, to)
const append = (from: string, to: string) => exchange("AppendEntries", from, to)
const onlyS3 = "change s1 to s3; replicate s1 to s2 s3; finish-change s1; replicate s1 to s3; finish-change s1"
const withoutS1 = "partition s1; elect s2 by s3; replicate s2 to s3"

/** A challenge, what happens, and the commands from its start. */
const nearMisses = [
  [
    "01c-no-leader",
    "a server has led",
    `elect s1 by s2; timeout s2; timeout s2; ${vote("s2", "s1")}; ${vote("s2", "s3")}`
  ],
  ["01c-no-leader", "s3 stays in term 0", "timeout s1; timeout s1; timeout s1; deliver RequestVoteRequest s1->s2"],
  [
    "02b-two-servers-down",
    "the second server crashes after the commit",
    "restart s3; restart s4; heartbeat s1; replicate s1 to s3; crash s4"
  ],
  [
    "02b-two-servers-down",
    "a third server crashes before the commit",
    `restart s3; heartbeat s1; ${
      append("s1", "s3")
    }; deliver AppendEntriesRequest s1->s3; crash s2; deliver AppendEntriesResponse s3->s1`
  ],
  ["03b-forgotten-vote", "the leaders have different terms", "elect s1 by s2; restart s2; timeout s3; elect s3 by s2"],
  ["04b-two-leaders", "s2 and s3 lead, and s1 follows", `timeout s2; ${vote("s2", "s1")}; timeout s3; elect s3 by s1`],
  ["04b-two-leaders", "s1 is down", "crash s1; elect s2 by s3"],
  ["04b-two-leaders", "s1 is the second leader", `timeout s2; ${vote("s2", "s1")}; elect s1 by s3`],
  ["04c-lost-write", "x is in a snapshot and on a crashed server", "replicate s1 to s2; crash s2; snapshot s1"],
  [
    "05b-longest-log",
    "the new leader has x, and lacks a later entry",
    "heartbeat s2; replicate s2 to s1; elect s1 by s3; elect s3 by s2; replicate s3 to s2; deliver AppendEntriesRequest s1->s2; deliver AppendEntriesResponse s2->s1; elect s1 by s2"
  ],
  [
    "06b-overwrite-a-majority",
    "three servers still store x",
    "drop all; restart s5; timeout s5; elect s5 by s2 s3; replicate s5 to s2"
  ],
  [
    "06c-commit-by-counting",
    "x is committed after the election",
    "restart s5; timeout s5; elect s5 by s2 s3; deliver AppendEntriesResponse s4->s1"
  ],
  [
    "07b-force-a-snapshot",
    "the chunk is still in flight",
    `propose s1 x; drop to s3; replicate s1 to s2; snapshot s1; heartbeat s1; ${append("s1", "s3")}`
  ],
  [
    "08d-depose-a-leader",
    "s1 has crashed",
    "crash s1; restart s1; elect s2 by s3; replicate s2 to s3 s1; heartbeat s2; deliver AppendEntriesRequest s2->s1"
  ],
  ["08d-depose-a-leader", "s1 has restarted", "restart s1; elect s2 by s3; replicate s2 to s3 s1"],
  [
    "08e-depose-with-pre-vote",
    "s1 has crashed",
    "crash s1; restart s1; elect s2 by s1; replicate s2 to s3 s1; heartbeat s2; deliver AppendEntriesRequest s2->s1"
  ],
  [
    "08e-depose-with-pre-vote",
    "one server times out",
    "timeout s3; deliver PreVoteRequest s3->s1; deliver PreVoteRequest s3->s2"
  ],
  ["09b-replace-all-servers", "s3 is the only member", `${onlyS3}; timeout s3`],
  ["09b-replace-all-servers", "s4 is only a learner", `${onlyS3}; timeout s3; change s3 to s3 learners s4`],
  [
    "09c-split-the-cluster",
    "the leaders have different terms",
    "replicate s1 to s4 s5; elect s4 by s1 s5; timeout s2; elect s2 by s3"
  ],
  ["10b-stale-read", "the read returns the latest write", `${withoutS1}; read s1`],
  [
    "10b-stale-read",
    "the write is committed after the read",
    `${withoutS1}; propose s2 y; read s1; replicate s2 to s3`
  ],
  [
    "10b-stale-read",
    "the missed write has no reply",
    `${withoutS1}; propose s2 y; deliver AppendEntriesRequest s2->s3; crash s2; restart s2; elect s3 by s2; replicate s3 to s2; read s1`
  ],
  [
    "10b-stale-read",
    "only a session is opened",
    `${withoutS1}; client 1 open at s2; replicate s2 to s3; read s1; read s1 k`
  ],
  [
    "10e-long-lease",
    "the lease ends before the commit",
    `tick s2; tick s3; tick s1; tick s2; tick s3; tick s3; lose-contact s3; deliver s2->s3 RequestVoteRequest; deliver s3->s2 RequestVoteResponse; deliver s2->s3 AppendEntriesRequest; tick s1; deliver s3->s2 AppendEntriesResponse`
  ],
  [
    "11b-apply-twice",
    "the client reads xyx",
    `client 2 append k "y" at s2; client 1 again 1 at s2; replicate s2 to s3; client 2 get k at s2; replicate s2 to s3`
  ],
  [
    "11b-apply-twice",
    "another client appends the second x",
    `client 2 append k "x" at s2; replicate s2 to s3; client 2 get k at s2; replicate s2 to s3`
  ],
  [
    "12c-old-value",
    "the chunks arrive again before the write",
    "install g2 shard 1 config 2 chunk 1; install g2 shard 1 config 2 chunk 2; call c1; serve g2 shard 1 c1 101:2"
  ],
  ["13i-old-reply", "a majority stores x", "replicate s1 to s4 s5; deliver AppendEntriesResponse s2->s1"],
  [
    "13i-old-reply",
    "another leader counts an old reply",
    "replicate s1 to s2 s3 s4 s5; elect s2 by s4 s5; propose s2 d e f; deliver AppendEntriesRequest s2->s1; timeout s3; elect s3 by s4 s5; replicate s3 to s2 s4 s5; elect s2 by s4 s5; replicate s2 to s4; deliver AppendEntriesResponse s1->s2"
  ],
  ["14c-blue-then-red", "red is read first", "read s1 colour; read s2 colour"],
  [
    "15b-lost-update",
    "Anna reads after the write of Bob",
    "pass 12; take Bob; read Bob; write Bob; read Anna; write Anna"
  ]
]

const otherSolutions = [
  ["02b-two-servers-down", "s5 restarts", "restart s5; heartbeat s1; replicate s1 to s5"],
  [
    "02b-two-servers-down",
    "one of the two stores x",
    "crash s2; restart s3; restart s4; heartbeat s1; replicate s1 to s3"
  ],
  ["04b-two-leaders", "s3 is elected", "elect s3 by s2"],
  [
    "04c-lost-write",
    "a snapshot without x covers its index",
    "drop all; elect s2 by s3; replicate s2 to s3; snapshot s2; replicate s2 to s1"
  ],
  [
    "08d-depose-a-leader",
    "a follower has crashed",
    "crash s2; restart s2; timeout s2; deliver RequestVoteRequest s2->s1"
  ],
  [
    "10b-stale-read",
    "the read misses a put",
    `${withoutS1}; client 1 open at s2; replicate s2 to s3; client 1 put k "y" at s2; replicate s2 to s3; read s1 k`
  ]
]

const solves = (id: string, commands: string): boolean => {
  const { after, isSolvedAt } = challengeOf(id)
  return isSolvedAt(after(commands.split("; ")))
}

describe("the goal of a challenge", () => {
  it("has a near miss in this file", () => {
    expect(new Set(nearMisses.map(([id]) => id))).toEqual(new Set(challengeIds))
  })

  it.each(nearMisses)("%s is not reached if %s", (id, _, commands) => {
    expect(solves(id, commands)).toBe(false)
  })

  it.each(otherSolutions)("%s is also reached if %s", (id, _, commands) => {
    expect(solves(id, commands)).toBe(true)
  })
})
