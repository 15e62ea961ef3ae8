// Goal: the faults of TLC that Lockstep patches change no verdict.
// Method: a false invariant that each of the faults makes true. Every way to start TLC checks it.
import { describe, expect, test } from "vitest"
import { tla, tlc } from "../../../../../entries/protocol.ts"
import { moduleWriter } from "../../protocol/spec/modules.ts"
import { currentJar, pinnedJar } from "../../protocol/spec/jars.ts"
import { hasJava } from "../../../../support/hasJava.ts"

const { write } = moduleWriter()

write(
  "Queue",
  String.raw`
EXTENDS Sequences
VARIABLES gone, head, queue
Drop == gone' = 1 /\ head' = 2 /\ queue' = SelectSeq(queue, LAMBDA item : item # gone') /\ queue' = <<2>>
CanDrop == ENABLED Drop`
)

const module = write(
  "Faults",
  String.raw`
EXTENDS Integers, Sequences, TLC
VARIABLES grid, copy, head, line
Q == INSTANCE Queue WITH gone <- head, head <- grid, queue <- line
Cells == {1} \X (1 .. 2)
Init == /\ grid = [[c \in Cells |-> 0] EXCEPT ![<<1, 1>>] = (<<1, 1>> :> 7)]
        /\ copy = [grid EXCEPT ![<<1, 2>>] = 8]
        /\ head = LET f[i \in 1 .. 2] == IF i = 1 THEN 0 ELSE f[i - 1] IN Head([f EXCEPT ![1] = 9])
        /\ line = <<1, 2>>
Next == UNCHANGED <<grid, copy, head, line>>
Last == 2147483647
First == -Last - 1
EndsHold == (Last - 1) .. Last \subseteq {Last - 1, Last} /\ {k + 0 : k \in First .. First + 1} = {First, First + 1}
Wrong == DOMAIN copy # Cells \/ head # 9 \/ ~Q!CanDrop \/ ~EndsHold`,
  "INIT Init NEXT Next INVARIANT Wrong"
)

describe.skipIf(!hasJava)("The pinned TLC (needs Java)", () => {
  test.each([false, true])("the oracle finds the violation (resident: %s)", async (resident) => {
    await using spec = tla(module, { jar: await pinnedJar(), resident })
    expect(await spec.init({ properties: true })).toMatchObject([{ violates: "Wrong" }])
    expect((await spec.describe()).versionNote).toMatch(/^TLC 2.18 of 20 March 2023 \(pinned\), with patches/)
  })

  test.each([false, true])("tlc finds the violation, and names the version (brief: %s)", async (brief) => {
    const { notes, property, verdict } = await tlc(module, { jar: await pinnedJar(), brief })
    expect([verdict, property]).toEqual(["violated", "Wrong"])
    expect(notes!.at(-1)).toMatch(/^TLC 2.18 of 20 March 2023 \(pinned\), with patches/)
  })
})

describe.skipIf(!hasJava)("A temporal property in the pinned TLC (needs Java)", () => {
  test.each([
    [String.raw`\A p \in {3, 9} : (p \in 1..3) ~> (x = p)`, "holds"],
    [String.raw`<>(1 < 2) /\ <>(x = 3) /\ ((x = 0) ~> (1 < 2)) /\ [](x = 1 => <>(1 < 2 \/ x = 9))`, "holds"],
    [String.raw`\A p \in {3, 9} : (p \in 1..9) ~> (x = p)`, "violated"],
    ["(x = 1) ~> (1 > 2)", "violated"],
    [String.raw`<>(1 < 2) /\ <>(x = 9)`, "violated"],
    [String.raw`(<>(1 > 2) \/ <>(x = 9)) /\ ((1 > 2) ~> (x = 8))`, "violated"],
    // The manual says that this jar lacks the false alarm of tlaplus issue 1348.
    ["(x = 1) => <>[](x = 3)", "holds"]
  ])("%s: %s", async (property, verdict) => {
    const counter = write(
      "Counter",
      String.raw`
EXTENDS Naturals
VARIABLE x
Next == x' = IF x < 3 THEN x + 1 ELSE x
Spec == x \in {0, 1} /\ [][Next]_x /\ WF_x(Next)
Live == ${property}`,
      "SPECIFICATION Spec PROPERTY Live"
    )
    expect(await tlc(counter, { jar: await pinnedJar() })).toMatchObject({ verdict })
  })
})

const empties = write(
  "Empties",
  String.raw`
EXTENDS Integers, FiniteSets, Sequences
VARIABLE x
Init == x = 0
Next == x' = x
Sets == {{}, 3 .. 1, {1}, {2}, 1 .. 2}
ASSUME \A A, B, C, D \in Sets : ([A -> B] = [C -> D]) = ({f : f \in [A -> B]} = {f : f \in [C -> D]})
ASSUME [{} -> Nat] = [{} -> Int] /\ [Nat -> {}] = [{1} -> {}] /\ [{1} -> [Nat -> {}]] = [{2} -> [a : Nat, b : {}]]
ASSUME [{1} -> Nat] = [{1} -> Nat] /\ [{1} -> Nat] # [{2} -> Nat] /\ [{1} -> [{1} -> Nat]] = [{1} -> [{1} -> Nat]]
ASSUME SUBSET [{} -> {1}] = SUBSET [{} -> {2}] /\ [{} -> {1}] \in {[{} -> {2}]}
ASSUME IsFiniteSet([{} -> Nat]) /\ IsFiniteSet([Nat -> {}]) /\ ~IsFiniteSet([{1} -> Nat])
ASSUME Cardinality({[k \in 2 .. 1 |-> k], [k \in 3 .. 2 |-> k], <<>>}) = 1 /\ <<>> = [k \in 1 .. -1 |-> k]`
)

const flips = (property: string): string =>
  write(
    "Flips",
    String.raw`
EXTENDS Naturals
VARIABLE up
Flip == up' = ~up
Spec == up = FALSE /\ [][Flip]_up /\ WF_up(Flip)
Fair(n) == \A k \in 1 .. n : SF_up(Flip)
Stays == ${property}`,
    "SPECIFICATION Spec PROPERTY Stays"
  )

// $CURRENT_TLA2TOOLS_JAR adds the second jar.
describe.skipIf(!hasJava).each(currentJar ? ["pinned", "current"] : ["pinned"])("The %s jar (needs Java)", (name) => {
  const jarOf = async () => name === "pinned" ? pinnedJar() : currentJar

  test("compares sets of functions, and functions, with empty parts", async () => {
    const jar = await jarOf()
    expect(await tlc(empties, { jar })).toMatchObject({ title: "no deadlock, the assumptions", verdict: "holds" })
    await using spec = tla(empties, { jar })
    expect(await spec.init()).toHaveLength(1)
  })

  test.each([
    "Fair(31) => <>[]up",
    "Fair(36) => <>[]up",
    "(Fair(36) => <>[]up) /\\ []<>up"
  ])("leaves %s undecided", async (property) => {
    expect(await tlc(flips(property), { jar: await jarOf() }))
      .toMatchObject({ verdict: "undecided", title: expect.stringContaining("too large for TLC") })
  })

  // At one report a minute, the fourth would come after the time limit.
  test.each([{}, { walks: 1e9 }])("reports its counts every few seconds: %j", async (options) => {
    const endless = write("Endless", "\nEXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == x' \\in x .. x + 999")
    const stop = new AbortController()
    let reports = 0
    const onProgress = () => void (++reports === 4 && stop.abort())
    const limits = { onProgress, signal: stop.signal, timeoutMs: 170_000 }
    expect(await tlc(endless, { ...options, ...limits, jar: await jarOf() })).toMatchObject({ limit: "signal" })
  })
})
