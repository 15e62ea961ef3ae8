// `cover` and `follow` on real modules: the example's two-phase commit, and a mailbox with a bag of records.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, beforeAll, describe, expect, test } from "vitest"
import { cover } from "../../../../../check/tools/protocol/cover/index.ts"
import { textOf } from "../../../../../check/tools/protocol/finding/index.ts"
import { follow } from "../../../../../check/tools/protocol/follow/index.ts"
import { tla } from "../../../../../check/tools/protocol/spec/index.ts"
import { moduleWriter } from "../spec/modules.ts"
import { hasJava } from "../../../../support/hasJava.ts"

const { directory, write } = moduleWriter()
const participants = ["p1", "p2", "p3"]

class Transaction {
  phase = new Map(participants.map((p) => [p, "active"]))
  decision = "pending"
  yes = new Set()
  counted = []

  constructor(quorum) {
    this.quorum = quorum
  }

  async vote(p, isYes) {
    if (this.phase.get(p) !== "active") throw new Error("too late to vote")
    this.phase.set(p, isYes ? "prepared" : "aborted")
    if (isYes) this.yes.add(p)
  }

  async count(p) {
    if (this.decision === "pending" && this.yes.has(p) && !this.counted.includes(p)) this.counted.push(p)
  }

  async decide(decision) {
    if (this.decision === "pending" && (decision === "abort" || this.counted.length >= this.quorum))
      this.decision = decision
  }

  async learn(p, decision) {
    if (this.decision !== decision) throw new Error("no such decision")
    this.phase.set(p, decision === "commit" ? "committed" : "aborted")
  }
}

const actions = {
  VoteYes: (it, p) => it.vote(p, true),
  VoteNo: (it, p) => it.vote(p, false),
  Count: (it, p) => it.count(p),
  Decide: (it, decision) => it.decide(decision),
  Learn: (it, p, decision) => it.learn(p, decision)
}
const driver = (quorum) => ({
  start: () => new Transaction(quorum),
  actions,
  observe: ({ counted, decision, phase }) => ({ counted, decision, phase }),
  refuses: Object.keys(actions)
})

describe.skipIf(!hasJava)("two-phase commit (needs Java)", () => {
  let spec
  beforeAll(() => {
    const config = join(directory, "Three.cfg")
    writeFileSync(config, `SPECIFICATION Spec CONSTANT Participant = {${participants}} INVARIANT Atomicity`)
    spec = tla(new URL("../../../../../examples/protocols/two-phase-commit/TwoPhaseCommit.tla", import.meta.url), {
      config
    })
  })
  afterAll(() => spec.close())

  test("each of the 17 calls is tested in each state, as an edge or as a refusal", async () => {
    const { counts, verdict } = await cover(spec, driver(3))
    expect(verdict).toBe("holds")
    expect(counts["edges taken"] + counts["refusals tested"]).toBe(17 * counts.states)
  })

  test("a commit on two of three votes is shown with the false condition, after the fewest steps", async () => {
    const finding = await cover(spec, driver(2))
    expect(textOf(finding)).toMatch(/takes Decide\("commit"\).*TwoPhaseCommit.tla:\d+: .*counted = Participant/s)
    expect(finding.behaviour).toHaveLength(5)
  })

  test("the coordinator's log is a behaviour, but not without one of its lines", async () => {
    const log = [...participants.map((p) => ({ action: "Count", args: [p] })), {
      action: "Decide",
      state: { decision: "commit" }
    }]
    const options = { unlogged: ["VoteYes", "VoteNo"] }
    expect(await follow(spec, log, options)).toMatchObject({
      verdict: "holds",
      title: expect.stringContaining("Atomicity")
    })
    expect(textOf(await follow(spec, log.slice(1), options))).toMatch(
      /^violated: line 3 .*decision: specification "abort", log "commit"/s
    )
  })
})

describe.skipIf(!hasJava)("a bag of records, nested actions and a constraint (needs Java)", () => {
  let spec
  beforeAll(() => {
    spec = tla(write(
      "Mailbox",
      String.raw`
EXTENDS Bags, Naturals
VARIABLES bag, sent, last
Init == bag = EmptyBag /\ sent = 0 /\ last = 0
Send == bag' = bag (+) SetToBag({[n |-> sent + 1]}) /\ sent' = sent + 1 /\ UNCHANGED last
Accept(m) == m.n > last /\ last' = m.n
Discard(m) == m.n <= last /\ UNCHANGED last
Receive(m) == (Accept(m) \/ Discard(m)) /\ bag' = bag (-) SetToBag({m}) /\ UNCHANGED sent
Next == Send \/ \E m \in DOMAIN bag : Receive(m)
Small == sent <= 3
NoGap == [][last' <= last + 2]_last`,
      "INIT Init NEXT Next CONSTRAINT Small PROPERTY NoGap"
    ))
  })
  afterAll(() => spec.close())

  const mailbox = (lastAfter) => ({
    start: () => ({ queue: [], sent: 0, last: 0 }),
    actions: {
      Send: (it) => it.queue.push(++it.sent),
      Receive: (it, { n }) => {
        if (!it.queue.includes(n)) throw new Error("no such message")
        Object.assign(it, { queue: it.queue.filter((other) => other !== n), last: lastAfter(it.last, n) })
      }
    },
    observe: ({ last, queue }) => ({ last, bag: new Map(queue.map((n) => [{ n }, 1])) }),
    refuses: ["Receive"]
  })
  const sends = (length) => Array.from({ length }, () => ({ action: "Send" }))

  test("cover passes records as arguments, and stays within the constraint", async () => {
    // A state is the number sent, and a subset of those messages.
    expect(await cover(spec, mailbox(Math.max))).toMatchObject({ verdict: "holds", counts: { states: 1 + 2 + 4 + 8 } })
  })

  test("cover finds a mailbox that accepts an old message", async () => {
    const text = textOf(await cover(spec, mailbox((_, n) => n)))
    expect(text).toMatch(/^violated: Receive\(\{n: 1\}\) leads to another state.*last: specification 2, code 1/s)
  })

  test("a log may name inner actions, write a bag as pairs, and go beyond the constraint", async () => {
    const bag = [3, 4, 5].map((n) => [{ n }, 1])
    const log = [...sends(5), { action: "Accept", args: [{ n: 2 }] }, { action: "Discard", state: { bag } }]
    expect(await follow(spec, log)).toMatchObject({ verdict: "holds", counts: { lines: 7 } })
  })

  test("a line with a disabled inner action gets the false condition", async () => {
    const text = textOf(await follow(spec, [...sends(1), { action: "Discard", args: [{ n: 1 }] }]))
    expect(text).toMatch(/^violated: line 2 .*Mailbox.tla:7: m.n <= last/s)
  })

  test.each([
    [{ last: 2 }, "holds"],
    [{ last: 3 }, "violated"],
    [{}, "undecided"]
  ])("a step property is judged on the steps that fit the line: %j %s", async (state, verdict) => {
    expect((await follow(spec, [...sends(3), { action: "Receive", state }])).verdict).toBe(verdict)
  })
})
