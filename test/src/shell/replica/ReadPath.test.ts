// Goal: a read is answered from a state that is new enough, or refused; it never hangs, and costs few messages.
// Method: the read path of one server, whose Raft state, clock, disk and incoming messages the test sets.
import * as Effect from "effect/Effect"
import { describe, expect, test } from "vitest"
import type { ReadMode } from "../../../../src/client/ReadMode.ts"
import type { Step } from "../../../../src/raft/Message.ts"
import { figure2 } from "../../../../src/raft/Server.ts"
import type { Server, ServerId } from "../../../../src/raft/Server.ts"
import { reading } from "../../../../src/shell/replica/ReadRouting.ts"
import { Reads } from "../../../../src/shell/replica/Reads.ts"
import type { PreparedReply } from "../../../../src/shell/replica/Requests.ts"
import { readIndexSender } from "../../../../src/shell/replica/ReadIndexMessages.ts"
import type { Letter, Mail } from "../../../../src/shell/Transport.ts"
import { Cluster, serverIds } from "../../../../check/models/scenarios/cluster/Cluster.ts"
import { runCommand } from "../../../../check/models/scenarios/story/Script.ts"

/** In tenths of milliseconds, as the server's clock counts. */
const timeout = 1_000

/** One server of a cluster in which s1 leads term 1, and entry 1 is committed and applied. */
const serverOf = (id: ServerId, { asksLeader = true, size = 3 } = {}) => {
  const cluster = new Cluster(serverIds(size), { ...figure2, lease: 500 })
  const others = serverIds(size).slice(1).join(" ")
  for (const command of [`elect s1 by ${others}`, `replicate s1 to ${others}`]) runCommand(cluster, command)
  /** Messages, heartbeats and calls to the server's loop, since `take` was last called. */
  const done: Array<string> = []
  const afterSave: Array<PreparedReply> = []
  const replies: Record<string, string> = {}
  const env = { now: 10_000, saved: 9, announced: 0, isOver: false }
  const steps = {
    server: { ...cluster.servers.get(id)!, commitIndex: 1, lastApplied: 1 } as Server,
    state: "",
    leader: "s1" as ServerId | null,
    announced: () => env.announced,
    aside: (...told: ReadonlyArray<PreparedReply>) => void afterSave.push(...told),
    take: (_: string, step: Step | undefined, _args?: unknown, _received?: unknown, to?: ReadonlyArray<ServerId>) => {
      if (step === undefined) return false
      steps.server = step.server
      return done.push(`heartbeat to ${to?.join(" ")}`) > 0
    }
  }
  let listener: (letter: Letter) => void = () => {}
  const mail = {
    post: (to, text) => void done.push(`${to} ${text}`),
    listen: (heard) => void (listener = heard)
  } as Mail["Service"]
  const reads = new Reads({
    steps,
    elapsed: () => env.now,
    hastenHeartbeat: () => void done.push("heartbeat soon"),
    patience: timeout / 10,
    saved: () => env.saved,
    asksLeader
  })
  const proceed = (): void => {
    reads.proceed()
    readIndexSender(mail, "life", reads.questions())
  }
  const { read, readThen } = reading({
    steps,
    reads,
    mail,
    life: "life",
    proceed,
    wake: () => void done.push("wake"),
    isOver: () => env.isOver,
    elapsed: () => 0
  })
  return {
    env,
    steps,
    reads,
    replies,
    readThen,
    take: () => done.splice(0),
    hear: (source: ServerId, words: object) => listener({ source, text: JSON.stringify(words) }),
    /** Its reply is the index that it saw, or the leader that it is sent to. */
    read: (name: string, mode: ReadMode = "linearizable") =>
      Effect.runFork(read(mode, (_, index) => index)).addObserver((exit) => {
        const answer = Effect.runSync(exit)
        replies[name] = answer.type === "replied"
          ? `saw ${answer.reply}`
          : answer.type === "notLeader"
          ? `ask ${answer.leader}`
          : answer.type
      }),
    /** A turn of the server's loop, with its save, after these changes of its state. */
    turn: (changes: Partial<Server> = {}) => {
      steps.server = { ...steps.server, ...changes }
      proceed()
      for (const tell of afterSave.splice(0)) tell()
      return replies
    }
  }
}

const vouch = (to: ServerId, round: number) => `${to} {"vouch":[1,${round}]}`
const question = (to: ServerId, round: number, term = 1) => `${to} {"question":"life ${round}","term":${term}}`

describe("A leader", () => {
  test("answers a read that arrives during a round only after the next round", () => {
    const s = serverOf("s1")
    s.read("a")
    s.read("b")
    expect([s.take(), s.reads.size]).toEqual([["heartbeat to s2", vouch("s2", 1)], 2])
    s.hear("s2", { vouched: [1, 1] })
    expect([s.replies, s.take(), s.reads.size]).toEqual([{ a: "saw 1" }, [vouch("s2", 2)], 1])
    s.hear("s2", { vouched: [1, 2] })
    s.hear("s2", { vouched: [1, 2] })
    expect([s.replies, s.take(), s.reads.size]).toEqual([{ a: "saw 1", b: "saw 1" }, [], 0])
  })

  test("of five servers needs two others, and sends a heartbeat unless both have confirmed before", () => {
    const s = serverOf("s1", { size: 5 })
    s.hear("s5", { vouched: [1, 0] })
    s.read("a")
    expect(s.take()).toEqual(["heartbeat to s5 s2", vouch("s5", 1), vouch("s2", 1)])
    s.hear("s5", { vouched: [1, 1] })
    s.hear("s5", { vouched: [1, 1] })
    expect(s.turn()).toEqual({})
    s.hear("s2", { vouched: [1, 1] })
    s.read("b")
    expect([s.replies, s.take().sort()]).toEqual([{ a: "saw 1" }, [vouch("s2", 2), vouch("s5", 2)]])
  })

  test("turns to the server that answered a heartbeat when the one it asked stays silent", () => {
    const s = serverOf("s1")
    s.hear("s2", { vouched: [1, 0] })
    s.read("a")
    expect(s.take()).toEqual([vouch("s2", 1)])
    const round = s.steps.server.round + 1
    expect(s.turn({ round, answered: { s2: round - 1, s3: round } })).toEqual({ a: "saw 1" })
    s.read("b")
    expect(s.take()).toEqual(["heartbeat to s3", vouch("s3", 2)])
  })

  test("is confirmed by a heartbeat that begins in the same tick as the previous one", () => {
    const s = serverOf("s1")
    s.turn({ round: s.env.now })
    s.read("a")
    expect(s.steps.server.round).toBe(s.env.now + 1)
    expect(s.turn({ answered: { s2: s.env.now } })).toEqual({})
    expect(s.turn({ answered: { s2: s.env.now + 1 } })).toEqual({ a: "saw 1" })
  })

  test("names no round more than one tick ahead of its clock, and hastens the next heartbeat instead", () => {
    const s = serverOf("s1")
    const { now } = s.env
    for (const name of ["a", "b", "c"]) {
      s.take()
      s.read(name)
      s.turn({ answered: { s2: s.steps.server.round } })
    }
    expect([s.steps.server.round, s.take()]).toEqual([now + 1, ["heartbeat soon", vouch("s2", 3)]])
    expect(s.replies).toEqual({ a: "saw 1", b: "saw 1" })
    expect(s.turn({ round: now + 10, answered: { s2: now + 10 } })).toHaveProperty("c", "saw 1")
  })

  test("holds reads until an entry of its own term is committed", () => {
    const s = serverOf("s1")
    s.turn({ commitIndex: 0, lastApplied: 0 })
    s.read("a")
    expect([s.turn(), s.take()]).toEqual([{}, []])
    s.turn({ commitIndex: 1 })
    s.hear("s2", { vouched: [1, 1] })
    expect(s.turn()).toEqual({})
    expect(s.turn({ lastApplied: 1 })).toEqual({ a: "saw 1" })
  })

  test("with a lease answers without a message, but not before it has applied what is committed", () => {
    const s = serverOf("s1")
    s.turn({ round: s.env.now, answered: { s2: s.env.now } })
    s.read("a", "lease")
    expect(s.replies).toEqual({ a: "saw 1" })
    s.turn({ lastApplied: 0 })
    s.read("b", "lease")
    s.read("c", "lease")
    expect(s.turn()).toEqual({ a: "saw 1" })
    expect([s.turn({ lastApplied: 1 }), s.take()]).toEqual([{ a: "saw 1", b: "saw 1", c: "saw 1" }, []])
  })

  test("uses its lease for no other mode, and not after it has expired", () => {
    for (const [mode, later] of [["linearizable", 0], ["follower", 0], ["lease", 500]] as const) {
      const s = serverOf("s1")
      s.turn({ round: s.env.now, answered: { s2: s.env.now } })
      s.env.now += later
      s.read("a", mode)
      expect([s.turn(), s.take()], mode).toEqual([{}, ["heartbeat to s2", vouch("s2", 1)]])
    }
  })

  test("shows no entry before it is on its own disk", () => {
    const s = serverOf("s1")
    s.env.saved = 0
    s.read("a", "stale")
    expect(s.replies).toEqual({})
    expect(s.turn()).toEqual({ a: "saw 1" })
    expect(s.reads.ticket("s2", 1)).toBeUndefined()
    s.env.saved = 1
    s.read("b", "stale")
    expect([s.replies["b"], s.reads.ticket("s2", 1)]).toEqual(["saw 1", 1])
  })

  test("that is deposed sends its reads to the new leader, and asks that one for follower reads", () => {
    const s = serverOf("s1")
    s.read("a")
    s.read("b", "follower")
    s.take()
    s.steps.leader = "s3"
    expect([s.turn({ role: "follower", currentTerm: 2 }), s.take()]).toEqual([{ a: "ask s3" }, [question("s3", 2, 2)]])
    s.hear("s3", { answers: "life 2", index: 1 })
    expect(s.replies).toEqual({ a: "ask s3", b: "saw 1" })
  })

  test("that is deposed with no follower reads asks nothing", () => {
    const s = serverOf("s1")
    s.read("a")
    s.take()
    s.steps.leader = "s3"
    expect([s.turn({ role: "follower", currentTerm: 2 }), s.take()]).toEqual([{ a: "ask s3" }, []])
  })

  test("does not count a reply meant for a follower as a confirmation", () => {
    const s = serverOf("s1")
    s.read("a")
    s.hear("s2", { answers: "life 1", index: 1 })
    expect(s.turn()).toEqual({})
  })
})

describe("A leader that gets a follower's ReadIndex request", () => {
  const answer = `s2 {"answers":"q","index":1}`

  test("answers at once, and announces the commit index only if the follower is in step and lacks it", () => {
    const asked = (changes: Partial<Server>, announced: number) => {
      const s = serverOf("s1")
      s.turn(changes)
      s.env.announced = announced
      s.hear("s2", { question: "q", term: 1 })
      return s.take()
    }
    expect(asked({}, 0)).toEqual([answer, "heartbeat to s2", "wake"])
    expect(asked({}, 1)).toEqual([answer])
    expect(asked({ pipelined: ["s3"], nextIndex: { s2: 1, s3: 2 } }, 0)).toEqual([answer])
  })

  test("confirms its leadership first if the request has an earlier term", () => {
    const s = serverOf("s1")
    s.env.announced = 1
    s.hear("s2", { question: "q", term: 0 })
    expect(s.take()).toEqual(["heartbeat to s2", vouch("s2", 1)])
    s.hear("s2", { vouched: [1, 1] })
    expect(s.take()).toEqual([answer])
  })

  test("replies from no round that began before the question arrived, and not from its lease", () => {
    const s = serverOf("s1")
    s.turn({ round: s.env.now, answered: { s2: s.env.now } })
    s.env.announced = 1
    s.read("a")
    s.hear("s2", { question: "q", term: 0 })
    s.hear("s2", { vouched: [1, 1] })
    expect([s.replies, s.take()]).toEqual([{ a: "saw 1" }, ["heartbeat to s2", vouch("s2", 1), vouch("s2", 2)]])
    s.hear("s2", { vouched: [1, 2] })
    expect(s.take()).toEqual([answer])
  })

  test("says nothing if it does not lead, or is stopping", () => {
    const follower = serverOf("s3")
    const stopping = serverOf("s1")
    stopping.env.isOver = true
    for (const s of [follower, stopping]) {
      s.hear("s2", { question: "q", term: 1 })
      expect(s.take()).toEqual([])
    }
  })
})

describe("A follower", () => {
  test("sends reads that only the leader answers there at once", () => {
    const s = serverOf("s2", { asksLeader: false })
    for (const mode of ["linearizable", "lease", "follower", "stale"] as const) s.read(mode, mode)
    expect(s.replies).toEqual({ linearizable: "ask s1", lease: "ask s1", follower: "ask s1", stale: "saw 1" })
  })

  test("retries in a new term, and ignores the reply to its earlier request", () => {
    const s = serverOf("s2")
    s.read("a", "follower")
    s.turn({ currentTerm: 3 })
    expect(s.take()).toEqual([question("s1", 1), question("s1", 2, 3)])
    s.hear("s1", { answers: "life 1", index: 1 })
    s.hear("s1", { answers: "life 2" })
    s.hear("s1", { vouched: [3, 2] })
    expect(s.turn()).toEqual({})
    s.hear("s1", { answers: "life 2", index: 1 })
    s.hear("s1", { answers: "life 2", index: 1 })
    expect(s.replies).toEqual({ a: "saw 1" })
  })

  test("lets the next reads gather once several have shared a round", () => {
    const s = serverOf("s2")
    for (const name of ["a", "b", "c"]) s.read(name, "follower")
    s.hear("s1", { answers: "life 1", index: 1 })
    s.read("d", "follower")
    expect(s.take()).toEqual([question("s1", 1), question("s1", 2)])
    s.hear("s1", { answers: "life 2", index: 1 })
    s.turn()
    s.hear("s1", { answers: "life 3", index: 1 })
    s.take()
    s.read("alone", "follower")
    expect(s.take()).toEqual([question("s1", 4)])
    for (const name of ["e", "f"]) s.read(name, "follower")
    for (const round of [4, 5]) s.hear("s1", { answers: `life ${round}`, index: 1 })
    s.take()
    s.read("g", "follower")
    expect(s.take()).toEqual(["wake"])
    s.reads.proceed(true)
    expect(s.reads.questions()).toHaveLength(1)
  })
})

describe("A read is refused", () => {
  /** "a" waits for entry 2 to be applied, "b" for the leader's reply, "c" for the next round. */
  const waiting = () => {
    const s = serverOf("s2")
    s.read("a", "follower")
    s.hear("s1", { answers: "life 1", index: 2 })
    s.read("b", "follower")
    s.read("c", "follower")
    return s
  }

  test("after the timeout, whatever it waits for, and no sooner", () => {
    const s = waiting()
    s.env.now += timeout
    expect(s.turn()).toEqual({})
    s.env.now += 1
    expect([s.turn(), s.reads.size]).toEqual([{ a: "ask s1", b: "ask s1", c: "ask s1" }, 0])
  })

  test("when no leader is known, unless it is confirmed already", () => {
    const s = waiting()
    s.steps.leader = null
    expect(s.turn()).toEqual({ b: "ask null", c: "ask null" })
    expect(s.turn({ lastApplied: 2 })["a"]).toBe("saw 2")
  })

  test("when the server stops, and so is every later one", () => {
    const s = waiting()
    s.env.isOver = true
    for (const tell of s.reads.end()) tell()
    s.read("d", "stale")
    expect(s.replies).toEqual({ a: "ask s1", b: "ask s1", c: "ask s1", d: "ask s1" })
    expect(s.reads.end()).toEqual([])
  })
})
