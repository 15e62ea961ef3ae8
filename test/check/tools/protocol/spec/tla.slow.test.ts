// Goal: a Spec answers as TLC would, and says why a step is disabled or cannot be evaluated.
// Method: small modules whose graphs are known; TLC's own search confirms the counts.
import { NodeServices } from "@effect/platform-node"
import { Effect } from "effect"
import { afterAll, beforeAll, describe, expect, test } from "vitest"
import { EvaluationError, findTlc, refusal, tla } from "../../../../../check/tools/protocol/spec/index.ts"
import { normal, numberOf, valueOf } from "../../../../../check/tools/protocol/values/index.ts"
import { runTlc } from "../../../../../check/tools/tlc/Tlc.ts"
import { moduleWriter } from "./modules.ts"
import { hasJava } from "../../../../support/hasJava.ts"

const { directory, write } = moduleWriter()

/** A breadth-first search, as TLC's: one state of each class, and none beyond a constraint. */
const search = async (spec) => {
  const states = new Map()
  const edges = []
  for (let found = await spec.init({ properties: true }), done = 0; found.length > 0;) {
    edges.push(...found)
    for (const { inside, sameAs, to } of found) {
      if (inside && !states.has(-sameAs || to)) states.set(-sameAs || to, to)
    }
    found = (await spec.next([...states.values()].slice(done), { properties: true })).flat()
    done = states.size
  }
  return { states: [...states.values()], edges }
}

const opened = (file, options = {}) => {
  const it = {}
  beforeAll(async () => {
    it.spec = tla(file, options)
    it.first = (await it.spec.init())[0].to
  })
  afterAll(() => it.spec.close())
  it.steps = async (options) => (await it.spec.next([it.first], options))[0]
  it.labels = async (options) => (await it.steps(options)).map(({ label }) => valueOf(label))
  return it
}

describe.skipIf(!hasJava)("Steps (needs Java)", () => {
  const it = opened(write(
    "Steps",
    String.raw`
EXTENDS Naturals, Sequences, TLC
CONSTANTS Node, Nil
VARIABLES x, y
Init == x = 0 /\ y = [a |-> <<Nil, "\"é">>, f |-> [n \in Node |-> 0 .. 1], g |-> [k \in 0 .. 1 |-> TRUE],
                      h |-> [k \in {<<1>>} |-> 0 - 1], s |-> {<<7>>, [k \in {1} |-> 7]}, e |-> [k \in {} |-> 1]]
Set(v) == x' = v /\ UNCHANGED y
Add(n, k) == n \in Node /\ Set(x + k)
Twice == \E k \in 1 .. 2 : x' = x /\ y' = y
Late(k) == /\ \/ k > 100 /\ (\E j \in {1} : \E i \in {1} : \E h \in {1} : h = 2)
              \/ k > 0
           /\ x > k
           /\ Set(k)
After(k) == /\ Set(k)
            /\ k > 0
            /\ x' > 1000
Within(S) == x \in S /\ Set(x)
Inner == TRUE /\ Set(9)
Outer == x' = 9 /\ Inner
Next == Twice \/ Within(Nat) \/ Outer \/ Late(101) \/ After(5) \/ \E n \in Node : Add(n, 1)
`,
    "INIT Init NEXT Next CONSTANTS Node = {n1, n2} Nil = Nil"
  ))

  test("values arrive in the normal form", () => {
    const range = new Set([0, 1])
    const y = {
      a: [null, '"é'],
      f: { n1: range, n2: range },
      g: { 0: true, 1: true },
      h: new Map([[[1], -1]]),
      s: new Set([[7]]),
      e: []
    }
    expect(it.first).toBe(numberOf({ x: 0, y }))
    expect(normal(it.first)).toBe(it.first)
  })

  test("steps have names and arguments, and a step that TLC generates twice is there twice", async () => {
    expect(await it.labels()).toEqual([
      ["Twice"],
      ["Twice"],
      ["Within", "?"],
      ["Outer"],
      ["Add", "n1", 1],
      ["Add", "n2", 1]
    ])
  })

  test("the outermost listed operator names a step", async () => {
    const labels = await it.labels({ names: ["Set", "Inner", "no such name"] })
    expect(labels).toEqual([["Twice"], ["Twice"], ["Set", 0], ["Inner"], ["Set", 1], ["Set", 1]])
  })

  test("concurrent queries each use their own list of action names", async () => {
    const replies = await Promise.all([["Inner"], [], ["Inner"]].map((names) => it.labels({ names })))
    expect(replies.map((labels) => labels[3])).toEqual([["Inner"], ["Outer"], ["Inner"]])
  })

  test("one action's steps are found inside other actions, whatever the listed names", async () => {
    expect(await it.labels({ action: "Set", names: ["Add", "Outer"] }))
      .toEqual([["Set", 0], ["Set", 9], ["Set", 1], ["Set", 1]])
    expect(await it.labels({ action: "Inner" })).toEqual([["Inner"]])
    expect(await it.labels({ action: "Absent" })).toEqual([])
  })

  test("whyNot gives the condition that stops the step, and not a false alternative before it", async () => {
    expect(await it.spec.whyNot(it.first, "Late", [101])).toBe("Steps.tla:12: x > k")
    expect(await it.spec.whyNot(it.first, "After", [])).toBe("Steps.tla:16: x' > 1000")
    expect(await it.spec.whyNot(it.first, "Add", ["n1", 1])).toBeUndefined()
    expect(await refusal(it.spec, it.first, "Late", [3])).toMatch(/Next does not reach Late with these arguments/)
  })

  test("describe lists the actions with their parameters", async () => {
    const { actions, modelValues, variables } = await it.spec.describe()
    expect(variables.toSorted()).toEqual(["x", "y"])
    expect(modelValues.toSorted()).toEqual(["Nil", "n1", "n2"])
    expect(actions).toContainEqual(
      {
        name: "Add",
        parameters: ["n", "k"],
        place: "Steps.tla:8",
        text: String.raw`Add(n, k) == n \in Node /\ Set(x + k)`
      }
    )
  })

  test("a state that no edge led to is refused", async () => {
    await expect(it.spec.next([numberOf({ x: -5 })])).rejects.toThrow("no edge of this specification led to the state")
  })
})

describe.skipIf(!hasJava)("Errors (needs Java)", () => {
  const printed = []
  const it = opened(
    write(
      "Errors",
      String.raw`
EXTENDS Naturals, Sequences, TLC
CONSTANT Node
VARIABLES x, y
Init == x = 0 /\ y = 0
Fails == /\ x' = 1
         /\ y' = Head(<<>>) + x
Asserts == Assert(x > 0, "x is too small") /\ UNCHANGED <<x, y>>
Prints == PrintT(<<"x is", x>>) /\ UNCHANGED <<x, y>>
Level == x' = TLCGet("level") + x /\ y' = y
Both == x' = "n1" /\ y' = y
Forgets == x' = 1
Infinite == x' = Nat /\ y' = y
Field == x' = [n1 |-> 1, other |-> 2] /\ y' = y
Next == Fails \/ Asserts \/ Prints \/ Level \/ Both \/ Forgets \/ Infinite \/ Field
`,
      "INIT Init NEXT Next CONSTANT Node = {n1}"
    ),
    { onPrint: (line) => printed.push(line) }
  )

  test.each([
    ["Fails", /^Errors.tla:7: Attempted to apply Head to the empty sequence/],
    ["Asserts", /^Errors.tla:8: Assert failed: "x is too small"$/],
    ["Level", /^Errors.tla:10: TLCGet\("level"\) has a value only in TLC's own search/],
    ["Both", /^Errors.tla:11: "n1" is both a string and a model value/],
    ["Forgets", /^Errors.tla:12: a step gives no value to y$/],
    ["Infinite", /^Errors.tla:13: .*Nat/]
  ])("%s: one line with the place, and the state", async (action, message) => {
    const error = await it.steps({ action }).catch((error) => error)
    expect(error).toBeInstanceOf(EvaluationError)
    expect(error.message).toMatch(message)
    expect(error.message).not.toContain("\n")
    expect(error.state).toBe(it.first)
  })

  test("Print goes to onPrint with its place, and the other actions are not evaluated", async () => {
    expect(await it.labels({ action: "Prints" })).toEqual([["Prints"]])
    expect(printed).toEqual([`Errors.tla:9: <<"x is", 0>>`])
  })

  test("a record's field may have the name of a model value", async () => {
    expect(valueOf((await it.steps({ action: "Field" }))[0].to).x).toEqual({ n1: 1, other: 2 })
  })
})

describe.skipIf(!hasJava)("The configuration (needs Java)", () => {
  test("invariants, step properties and a refinement's safety part are evaluated, also beyond a constraint", async () => {
    write(
      "Abstract",
      String.raw`
EXTENDS Naturals
VARIABLE n
Start == n = 0
Step == n' > n
Spec == Start /\ [][Step]_n /\ WF_n(Step)`
    )
    await using spec = tla(write(
      "Checked",
      String.raw`
EXTENDS Naturals
VARIABLE x
AXIOM FALSE
Init == x \in {0, 1}
Next == x' = x + 1 \/ (x = 2 /\ x' = 0) \/ (x = 0 /\ x' = 2)
Small == x <= 3
NoJump == x' # x + 2
Below == x < 4
Smooth == [][x' <= x + 1]_x
A == INSTANCE Abstract WITH n <- x
Refines == A!Spec
Ends == <>(x = 3)
`,
      "INIT Init NEXT Next CONSTRAINT Small ACTION_CONSTRAINT NoJump INVARIANT Below PROPERTIES Smooth Refines Ends"
    ))
    const unnamed = "the property at Abstract.tla:6"
    const description = await spec.describe()
    expect(description).toMatchObject({
      invariants: ["Below"],
      stepProperties: ["Start", "Smooth", unnamed],
      unchecked: [unnamed, "Ends"],
      constraint: true,
      symmetry: false,
      view: false,
      checksDeadlock: true
    })
    const brief = ({ edges }) => edges.map(({ inside, to, violates }) => [valueOf(to).x, inside, violates])
    const expected = [
      [0, true, undefined],
      [1, true, "Start"],
      [1, true, undefined],
      [2, false, "Smooth"],
      [2, true, undefined],
      [3, true, undefined],
      [0, true, unnamed],
      [4, false, "Below"]
    ]
    expect(brief(await search(spec))).toEqual(expected)
    expect(brief(await search(spec)), "a second search").toEqual(expected)
    expect((await spec.init()).map(({ violates }) => violates)).toEqual([undefined, undefined])
  })

  test("with SYMMETRY, VIEW and constraints, a search has TLC's counts", async () => {
    await using spec = tla(write(
      "Reduced",
      String.raw`
EXTENDS Naturals, TLC
CONSTANT Node
VARIABLES count, last
Init == count = [n \in Node |-> 0] /\ last = 0
Next == \E n \in Node, k \in 1 .. 2 : count' = [count EXCEPT ![n] = @ + k] /\ last' = k
Small == \A n \in Node : count[n] <= 4
Even == \A n \in Node : count[n] = 0 => count'[n] # 1
Nodes == Permutations(Node)
Counts == count
`,
      `INIT Init NEXT Next CONSTANT Node = {a, b, c} CONSTRAINT Small ACTION_CONSTRAINT Even SYMMETRY Nodes VIEW Counts
CHECK_DEADLOCK FALSE`
    ))
    expect(await spec.describe()).toMatchObject({ symmetry: true, view: true, checksDeadlock: false })
    const { edges, states } = await search(spec)
    const run = runTlc({ jar: await findTlc(), dir: directory, module: "Reduced", workers: 1, brief: true })
    const { distinct, generated } = await Effect.runPromise(Effect.provide(run, NodeServices.layer))
    expect([states.length, edges.length]).toEqual([distinct, generated])
    expect(distinct).toBe(20)
  })

  test("a user's own module Memo keeps its definitions", async () => {
    write("Memo", "\nDifference(S, T) == T")
    await using spec = tla(
      write("OwnMemo", "\nEXTENDS Memo\nVARIABLE x\nInit == x = Difference({1}, {2})\nNext == x' = x")
    )
    expect((await spec.init())[0].to).toBe(numberOf({ x: new Set([2]) }))
  })

  const rest = "\nVARIABLE x\nInit == x = 0\nNext == x' = x"
  test.each([
    ["Assumes", `\nASSUME TRUE\nASSUME 1 = 2${rest}`, undefined, /Assumes.tla:3: the assumption is false$/],
    ["Imports", `\nEXTENDS Absent${rest}`, undefined, /Imports.tla:2: Absent.tla was not found/],
    ["Constant", `\nCONSTANT N${rest}`, undefined, /Constant.tla:2: .*constant parameter N is not assigned a value/],
    ["Syntax", `${rest} /\\ )`, undefined, /Syntax.tla:4: /],
    ["Config", rest, "INIT Init\nNEXT Nxt", /Config.cfg:2: .*Nxt/],
    ["Stepless", rest, "", /Stepless.cfg: .*initial state/]
  ])("%s: every question is rejected with the place and the cause", async (name, body, config, message) => {
    await using spec = tla(write(name, body, config))
    await expect(spec.init()).rejects.toThrow(message)
    await expect(spec.describe()).rejects.toThrow(message)
  })
})

describe.skipIf(!hasJava)("an action after every variable has its next value (needs Java)", () => {
  const it = opened(write(
    "Assigned",
    String.raw`
EXTENDS Naturals
VARIABLES x, y
Init == x = 5 /\ y = 0
Tick == y' \in {1, 2}
Up(k) == x' = x + k
Down == x' = x - 1
Next == Tick /\ x' \in 0 .. 9 /\ x' # 7 /\ (Down \/ \E k \in 1 .. 2 : Up(k)) /\ y' < 3
`
  ))

  test("names the step, and changes no target", async () => {
    const names = ["Up", "Down"]
    const targets = async (options) => (await it.steps(options)).map(({ to }) => to)
    expect(await it.labels({ names })).toEqual([["Down"], ["Up", 1], ["Down"], ["Up", 1]])
    expect(await targets({ names })).toEqual(await targets({}))
    expect(await it.labels({ action: "Down" })).toEqual([["Down"], ["Down"]])
  })
})
