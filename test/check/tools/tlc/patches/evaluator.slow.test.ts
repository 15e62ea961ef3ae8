// Goal: TLC's faults in evaluating initial predicates and actions change no verdict, and their neighbours still work.
import { describe } from "vitest"
import { hasJava } from "../../../../support/hasJava.ts"
import { jars, safe, testCases } from "./cases.ts"

const r = String.raw
const viewed = `${safe}VIEW View\n`

const votes = (guard, inv = "~won") => r`EXTENDS Naturals
VARIABLES voter, won
Ballot(v) == [[n \in 1..3 |-> FALSE] EXCEPT ![v] = TRUE]
Grid(v) == [[n \in Nat |-> [m \in Nat |-> FALSE]] EXCEPT ![v][1] = TRUE]
Init == voter = 2 /\ won = FALSE
Next == ${guard} /\ won' = TRUE /\ UNCHANGED voter
Inv == ${inv}`

const tank = (guard, inv) => r`EXTENDS Naturals
VARIABLES level, pump
Below == [limit \in Nat |-> level < limit]
At(f) == f[3]
Init == level = 0 /\ pump = "off"
Next == level < 6 /\ level' = level + 1 /\ ${guard} /\ pump' = "on"
Inv == ${inv}`

const raise = (step) => r`EXTENDS Naturals
VARIABLE term
Pick(new, gain) == new \in 0..3 /\ gain = 2
Through(F(_), new) == Pick(new, F(0))
Raise(old, new) == ${step}
Init == term = 0
Next == term = 0 /\ Raise(term, term')
Inv == term # 2`

/** Each level of `Drain` reads its argument three times, and a register counts the evaluations of that argument. */
const drains = (init: string, next: string, most: number): string => r`EXTENDS Naturals, TLC
VARIABLES jobs, round
ASSUME TLCSet(1, 0)
Counted(S) == IF TLCSet(1, TLCGet(1) + 1) THEN S ELSE {}
RECURSIVE Drain(_, _)
Drain(S, after) == IF S = {} THEN after ELSE Drain(Counted(S \ {CHOOSE job \in S : TRUE}), after)
Init == ${init}
Next == round = 0 /\ ${next}
Inv == TLCGet(1) <= ${most} /\ (round > 0 => TLCGet(1) >= 8)`

const modules = {
  Counter: r`EXTENDS Naturals
VARIABLE n
Bump(v) == v < 3 /\ v' = v + 1
CanBump == ENABLED Bump(n)
CanGrow == ENABLED (n < 3 /\ n' = n + 1)`,
  Outer: "VARIABLE m\nInner == INSTANCE Counter WITH n <- m\nCanGrow == ENABLED Inner!Bump(m)"
}

const mapped = (inv) => r`VARIABLE log
C == INSTANCE Counter WITH n <- 0
O == INSTANCE Outer WITH m <- 0
Init == log = <<>>
Next == UNCHANGED log
Inv == log = <<>> => ${inv}`

const shared = (next) => r`EXTENDS Naturals
VARIABLES id, missed
Look(table) == id > 0 /\ id' = 0 /\ missed' = (\E k \in 1..3000 : k \notin table)
Sort(table) == id > 0 /\ id' = 0 /\ missed' = ({k \in table : TRUE} # 1..3000)
Both(table) == Sort(table) \/ Look(table)
Init == id \in 1..8 /\ missed = FALSE
Next == ${next}
Inv == ~missed`

describe.skipIf(!hasJava)("Actions in the pinned TLC (needs Java)", () => {
  testCases([
    ["1515: a guard reads an EXCEPT", votes("Ballot(voter)[2]"), safe, "violated"],
    ["1515: a guard reads beside an EXCEPT", votes("Ballot(voter)[1]"), safe, "holds"],
    ["1515: a guard reads a nested EXCEPT", votes("Grid(voter)[2][1]"), safe, "violated"],
    [
      "1515: an EXCEPT in a LET",
      votes(r`LET up == [[n \in 1..3 |-> TRUE] EXCEPT ![voter] = FALSE] IN up[2]`),
      safe,
      "holds"
    ],
    ["1515: ENABLED reads an EXCEPT", votes("FALSE", r`ENABLED (Ballot(voter)[2] /\ won' = TRUE)`), safe, "holds"],
    [
      "1515: Init reads an EXCEPT",
      r`VARIABLES link, n, sent
Init == /\ link = [[e \in {1, 2} \X {1, 2} |-> FALSE] EXCEPT ![<<1, 2>>] = TRUE]
        /\ n = 2
        /\ ((link[<<1, n>>] /\ sent = {1}) \/ sent = {})
Next == UNCHANGED <<link, n, sent>>
Inv == sent = {}`,
      safe,
      "violated"
    ],
    ["an EXCEPT that is compared", votes("Ballot(voter)[2] = TRUE"), safe, "violated"],

    ["1532: a primed function as a guard", tank("Below'[3]", "level < 3"), safe, "holds"],
    ["1532: a primed function as an argument", tank("At(Below')", "level < 3"), safe, "holds"],
    [
      "1532: a primed function in ENABLED",
      tank("level < 2", r`ENABLED (level' = level + 1 /\ Below'[3])`),
      safe,
      "violated"
    ],
    [
      "1532: a function in a variable outside the VIEW",
      r`EXTENDS Naturals
VARIABLES clock, wasLate, hit
Init == clock = 0 /\ hit = FALSE /\ wasLate = [k \in Nat |-> clock = 1]
Next == \/ clock = 0 /\ clock' = 1 /\ UNCHANGED <<wasLate, hit>>
        \/ clock = 1 /\ wasLate[1] /\ hit' = TRUE /\ UNCHANGED <<clock, wasLate>>
View == <<clock, hit>>
Inv == ~hit`,
      viewed,
      "holds"
    ],
    ["an unprimed function as a guard", tank("Below[3]", "level < 3"), safe, "violated"],

    ["798: an argument depends on a primed argument", raise("Pick(new, new - old)"), safe, "violated"],
    ["798: the same through a LET", raise("LET gain == new - old IN Pick(new, gain)"), safe, "violated"],
    ["798: the same through a LAMBDA", raise("Through(LAMBDA k : new - old + k, new)"), safe, "violated"],
    [
      "798: the same in Init",
      r`EXTENDS Naturals
VARIABLE size
Among(v, isLarge) == v \in 1..4 /\ (v = 1 \/ isLarge = TRUE)
Start(v) == Among(v, v > 3)
Init == Start(size)
Next == UNCHANGED size
Inv == size # 4`,
      safe,
      "violated"
    ],
    ["798: an argument is a subscript", raise(r`<<new \in 0..3>>_old`), safe, "violated"],
    [
      "798: ENABLED UNCHANGED reads an argument",
      raise(r`old = 0 /\ ~ENABLED (new = 1 /\ UNCHANGED (old + 1)) /\ new = 2`),
      safe,
      "violated"
    ],
    ["a primed argument", raise(r`new \in 0..3 /\ new - old = 2`), safe, "violated"],
    [
      "a deep recursion evaluates each argument once",
      r`EXTENDS Naturals
VARIABLE n
RECURSIVE Fib(_, _, _), Step(_, _, _)
Fib(k, a, b) == IF k = 0 THEN a ELSE Fib(k - 1, b, (a + b) % 1000)
Step(k, a, b) == IF k = 0 THEN a < 1000 /\ n' = n + 1 ELSE Step(k - 1, b, (a + b) % 1000)
Check(v) == Fib(200, v, 1) < 1000
Init == n = 0
Next == n < 50 /\ Step(200, n, 1) /\ Check(n)
Inv == n < 50`,
      safe,
      "violated"
    ],
    [
      "a recursion on a primed variable evaluates each argument once",
      drains(r`jobs = {} /\ round = 0`, r`jobs' = 1..8 /\ Drain(jobs', round' = 1)`, 8),
      safe,
      "holds"
    ],
    [
      "a recursion in Init evaluates each argument once",
      drains(r`jobs = 1..8 /\ Drain(jobs, round = 1)`, "UNCHANGED <<jobs, round>>", 8),
      safe,
      "holds"
    ],
    [
      "798: an argument is read before and after each of two assignments",
      r`EXTENDS Naturals
VARIABLES a, b
Steps(table) == a' \in 1..2 /\ table[1] = 2 /\ b' \in 1..3 /\ table[2] = 3
Init == a = 0 /\ b = 0
Next == Steps([k \in Nat |-> IF k = 1 THEN a' ELSE b'])
Inv == <<a, b>> # <<2, 3>>`,
      safe,
      "violated"
    ],
    [
      "798: a kept argument is primed later",
      r`EXTENDS Naturals
VARIABLES a, b
Both(sum) == sum = 1 /\ sum' = 7
Start(v) == v \in 0..1 /\ b = 0
Init == Start(a)
Next == a' \in 2..3 /\ b' = 4 /\ Both(a + b)
Inv == a # 3`,
      safe,
      "violated"
    ],
    [
      "798: ENABLED ignores the kept value of an argument",
      raise(r`LET Try(gain) == new = 2 /\ gain = 2 /\ ENABLED (new = 3 /\ gain = 3) IN Try(new - old)`),
      safe,
      "violated"
    ],

    ["817: ENABLED passes on an instance's variable", mapped("C!CanBump"), safe, "holds"],
    ["817: a second instance gets the variable", mapped("O!CanGrow"), safe, "holds"],
    ["ENABLED under INSTANCE", mapped("C!CanGrow"), safe, "holds"],

    [
      "1440: an error in the liveness check of the first state",
      "EXTENDS Naturals\nVARIABLE n\nSpec == n = 0 /\\ [][n' = 1]_n\nProp == <>~ENABLED (n' >= n)\nInv == n = 0",
      "SPECIFICATION Spec PROPERTY Prop INVARIANT Inv",
      /M.tla:5: .*identifier n is either undefined/
    ]
  ], { modules })

  const unsorted = r`{3001 - k : k \in 1..3000}`
  testCases([
    ["1445: workers share an argument", shared(`Sort(${unsorted}) \\/ Look(${unsorted})`), safe, "holds"],
    ["1445: workers share a bound name", shared(r`\E t \in {<<${unsorted}>>} : Both(t[1])`), safe, "holds"],
    ["1445: workers share a lazy set", shared(r`Both(UNION {${unsorted}, 1..2})`), safe, "holds"],
    [
      "1445: workers share a register",
      r`EXTENDS Integers, TLC
VARIABLES id, n
Init == id \in 1..8 /\ n = 1 /\ TLCSet(1, ${unsorted})
Next == id > 0 /\ id' = -id /\ n' \in 1..500
Inv == id < 0 => \E e \in TLCGet(1) : e = n`,
      safe,
      "holds"
    ]
  ], { workers: 2 })
})

const clock = (next) => r`EXTENDS Naturals
VARIABLES clock, fell
Init == clock = 0 /\ fell = <<>>
Next == \/ clock = 0 /\ clock' = 5 /\ fell' = [k \in UNION {{1}, 1..2} |-> clock' < clock]
        \/ clock = 5 /\ ${next} /\ UNCHANGED fell
View == clock
Inv == clock # 1`

/** The EXCEPT is in line 6. */
const seen = (value) => r`EXTENDS Naturals
VARIABLES term, seen
After(v) == v'
Init == term = 0 /\ seen = [term |-> 0]
Next == term < 2 /\ term' = term + 1 /\ seen' = ${value}
Inv == seen.term = term`

const primedAt = /M.tla:6: TLC cannot prime the @ .*: write what it stands for/
const except = (value) => seen(`[[term |-> term] EXCEPT !.term = ${value}]`)

describe.skipIf(!hasJava).each(jars)("Actions in the %s jar (needs Java)", (_, jarOf) => {
  testCases([
    ["1550: a function of an earlier step", clock(r`clock' = 1 /\ fell[1]`), viewed, "holds"],
    ["1550: the same in ENABLED", clock(r`ENABLED (clock' = 1 /\ fell[1]) /\ clock' = 1`), viewed, "holds"],
    [
      "a function whose body is an action",
      r`EXTENDS Naturals
VARIABLE n
Set[k \in 1..3] == n' = k
Via(step) == [k \in {1} |-> step]
Start[k \in Nat] == n = k
Init == Start[0]
Next == (n = 0 /\ Set[2]) \/ (n = 2 /\ ENABLED Set[1] /\ Via(n' = 3)[1])
Inv == n # 3`,
      safe,
      "violated"
    ],
    ["1521: @'", except("@'"), safe, primedAt],
    ["1521: a primed expression with @", except("(@ + 0)'"), safe, primedAt],
    ["1521: UNCHANGED @", except("IF UNCHANGED @ THEN 0 ELSE term'"), safe, primedAt],
    ["1521: a LET primes @", except("LET old == @ IN old'"), safe, primedAt],
    ["1521: an operator primes @", except("After(@)"), safe, /M.tla:\d: TLC cannot prime the @ at line 6/],
    ["an ordinary @", except("@ + 1"), safe, "holds"],
    ["an EXCEPT that is primed as a whole", seen("[[term |-> term] EXCEPT !.term = @ + 0]'"), safe, "holds"],
    ["the @ of a primed function", seen("[[term |-> term]' EXCEPT !.term = @ + 0]"), safe, "holds"]
  ], { jarOf })
})
