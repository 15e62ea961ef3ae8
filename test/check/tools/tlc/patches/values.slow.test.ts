// Goal: TLC's faults in sets, functions, numbers and bags change no verdict, and their neighbours still work.
import { describe } from "vitest"
import { hasJava } from "../../../../support/hasJava.ts"
import { safe, testCases } from "./cases.ts"

const r = String.raw

/** The invariant is in line 6. TLC evaluates it in the search, where n is 1. */
const once = (modules, fact) =>
  `EXTENDS ${modules}\nVARIABLE n\nInit == n = 0\nNext == n = 0 /\\ n' = 1\nInv == n = 1 => ${fact}`
const fact = (title, modules, text, expected = "holds") => [title, once(modules, `(${text})`), safe, expected]

const splits = (choice, inv = "~split") => r`VARIABLES waiting, split
Init == waiting = {} /\ split = FALSE
Next == ${choice} : yes \cup no = waiting /\ split' = TRUE /\ UNCHANGED waiting
Inv == ${inv}`

/** TLC keeps 16,384 queued states in memory. */
const queued = (value, isWrong) => r`EXTENDS Naturals
VARIABLES id, pairs, ordered
Init == pairs = {1, 2} \X {1, 2} /\ ordered = ${value} /\ id \in 1..17000
Next == id > 0 /\ ${isWrong} /\ id' = 0 /\ UNCHANGED <<pairs, ordered>>
View == <<id, pairs>>
Inv == id > 0`

const longTuple = /M.tla:6: .*cannot bind 2 names to the tuple <<1, \d, \d>>: bind one name, and index it/
const overflow = /M.tla:6: .*Overflow when computing the sum of a bag's counts: use smaller/
const big = r`[m \in {1, 2, 3} |-> 2000000000 + n]`

describe.skipIf(!hasJava)("Values in the pinned TLC (needs Java)", () => {
  testCases([
    ["1e5cb06dd: two subsets of {} in an action", splits(r`\E yes, no \in SUBSET waiting`), safe, "violated"],
    [
      "1e5cb06dd: two subsets of {} in an invariant",
      splits(r`FALSE /\ \E yes, no \in {}`, r`\A p, q \in SUBSET waiting : p \cap q # {}`),
      safe,
      "violated"
    ],
    fact("1e5cb06dd: nested loops over one value", "Naturals", r`LET S == SUBSET (2..n) IN S \X S = {<<{}, {}>>}`),
    ["nested subsets of {}", splits(r`\E yes \in SUBSET waiting : \E no \in SUBSET waiting`), safe, "violated"],
    fact("SUBSET before a difference", "FiniteSets", r`Cardinality(SUBSET {1, 2} \ {{}}) = 3`),
    fact("SUBSET before a product", "Naturals", r`{} \in SUBSET {1} \X {2}`, /M.tla:6: Precedence conflict/),

    fact("52a6ba2d8: a negative dividend", "Naturals", r`(0 - n) \div 3 >= 0`, "violated"),
    fact("52a6ba2d8: quotient and remainder agree", "Naturals", r`\A a \in (0 - 7)..7 : a = 3 * (a \div 3) + (a % 3)`),
    fact("division with Integers", "Integers", r`(-n) \div 3 = -1 /\ 7 \div 2 = 3`),
    fact("division by zero", "Naturals", r`1 \div (n - 1) = 0`, /second argument of \\div is 0/),

    fact(
      "ec64e6925: a filter for pairs",
      "Naturals",
      r`{<<a, b>> \in {<<n, 2>>, <<n, 2, 3>>} : a = 1} # {}`,
      longTuple
    ),
    fact("ed8c8f1c6: a function of pairs", "Naturals", r`DOMAIN [<<a, b>> \in {<<n, 0, 0>>} |-> a] # {}`, longTuple),
    fact(
      "ed8c8f1c6: a second argument",
      "Naturals",
      r`[k \in {1}, <<a, b>> \in {n} \X {0} \X {0} |-> a] # <<>>`,
      longTuple
    ),
    fact(
      "tuples of the right length",
      "Naturals",
      r`/\ {<<a, b>> \in {<<1, n>>, <<2, n>>} : a = b} = {<<1, 1>>}
                 /\ (CHOOSE <<a, b>> \in {<<n, 2>>} : TRUE) = <<1, 2>>
                 /\ [<<a, b>> \in {<<n, 2>>} |-> b] = [p \in {n} \X {2} |-> 2]`
    ),
    fact(
      "181330706: a tuple after two bound names",
      "Naturals",
      r`[p, q \in {n, 2}, <<a, b>> \in {<<5, 6>>} |-> p + b] = [t \in {1, 2} \X {1, 2} \X {<<5, 6>>} |-> t[1] + 6]`
    ),

    fact("a121004b2: BagIn with a count of 0", "Naturals, Bags", r`BagIn("ack", [m \in {"ack"} |-> n - 1])`),
    fact("341472c7e: BagCardinality", "Integers, Bags", `BagCardinality(${big}) > 0`, overflow),
    fact("341472c7e: (+)", "Integers, Bags", `CopiesIn(1, ${big} (+) ${big}) > 0`, overflow),
    fact("341472c7e: BagUnion", "Integers, Bags", `CopiesIn(1, BagUnion({${big}, <<2000000000>>})) > 0`, overflow),
    fact("341472c7e: BagOfAll", "Integers, Bags", `CopiesIn(0, BagOfAll(LAMBDA m : m * 0, ${big})) > 0`, overflow),
    fact(
      "ordinary bags",
      "Naturals, Bags",
      r`LET b == SetToBag({1}) (+) SetToBag({1, 2})
                 IN BagIn(n, b) /\ ~BagIn(3, b) /\ ~BagIn("a", EmptyBag) /\ BagCardinality(BagUnion({b, <<1>>})) = 4`
    ),

    fact("35a6e0e9a: Seq({})", "Naturals, Sequences, FiniteSets", "IsFiniteSet(Seq(2..n))"),
    fact("35a6e0e9a: records", "Naturals, FiniteSets", "IsFiniteSet([to : 2..n, term : Nat])"),
    fact("35a6e0e9a: a product", "Naturals, FiniteSets", r`IsFiniteSet(Nat \X (2..n))`),
    fact(
      "infinite sets",
      "Naturals, Sequences, FiniteSets",
      r`~IsFiniteSet(Seq({n})) /\ ~IsFiniteSet([to : Nat \ {n}]) /\ ~IsFiniteSet(Nat \X {n}) /\ ~IsFiniteSet(Seq(Nat))`
    ),

    [
      "1487: a filtered set outside the VIEW goes to disk",
      queued(r`{p \in pairs : p[1] < p[2]}`, r`<<2, 1>> \in ordered`),
      `${safe}VIEW View\n`,
      "holds"
    ],
    [
      "1487: a function outside the VIEW goes to disk",
      queued(r`[p \in pairs |-> p[1] < p[2]]`, "ordered[2, 1]"),
      `${safe}VIEW View\n`,
      "holds"
    ]
  ])
})
