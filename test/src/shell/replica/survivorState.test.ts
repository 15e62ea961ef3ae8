// Goal: a server's backup is the confirmed state, or else its whole log, marked as unconfirmed. Method: a follower that
// knows its leader, and has applied one of two entries, with each reply to its read.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import type { Answer } from "../../../../src/client/Servers.ts"
import { figure2, InitServer, replaceAfter } from "../../../../src/raft/Server.ts"
import { blank } from "../../../../src/shell/admin/AwaitingAdmission.ts"
import { backupState, kept } from "../../../../src/shell/replica/survivorState.ts"
import { runVirtually } from "../../../check/runs/simulation/replicas/virtualTime.ts"
import { counter } from "./Counter.ts"

const first = InitServer("s1", ["s1", "s2", "s3"], figure2)
const entries = ["3", "4"].map((value) => ({ term: 1, type: "command", value }) as const)
const server = { ...first, commitIndex: 1, lastApplied: 1, log: replaceAfter(first.log, 0, entries) }

const wholeLog = { state: 7, index: 2, term: 1 }

test.each<[string, string, Answer<never> | undefined, object]>([
  ["a quorum confirms", "s2", undefined, { state: 3, index: 1, term: 1, isUnconfirmed: false }],
  ["the leader is gone", "s2", { type: "notLeader", leader: "s2" }, { ...wholeLog, isUnconfirmed: true, lastTerm: 1 }],
  ["the server has led, and is cut off", "s1", { type: "busy" }, { ...wholeLog, isUnconfirmed: true, lastTerm: 1 }]
])("%s", async (_, leader, failure, expected) => {
  expect(
    await Effect.runPromise(backupState<number>({
      kept: Effect.sync(() => kept(counter, server, { state: 3, index: 1, term: 1, leader })),
      read: (_, look) => Effect.succeed(failure ?? { type: "replied", reply: look(3, 1, 0) }),
      status: Effect.succeed({ ...blank, id: "s1", term: 1 })
    }))
  ).toEqual(expected)
})

test("a leader whose read gets no reply offers its whole log as unconfirmed, with the term of the last entry", () => {
  const log = replaceAfter(server.log, 2, [{ term: 2, type: "command", value: "10" }])
  expect(runVirtually(backupState<number>({
    kept: Effect.sync(() => kept(counter, { log }, { state: 3, index: 1, term: 5, leader: "s1" })),
    read: () => Effect.never,
    status: Effect.succeed({ ...blank, id: "s1", term: 5 })
  }))).toEqual({ state: 17, index: 3, term: 5, isUnconfirmed: true, lastTerm: 2 })
})
