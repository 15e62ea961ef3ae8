/** Modules in which TLC reads an operator's argument many times. A patch of its evaluator can make them exponential. */

const r = String.raw

export const tlcConfig = "INIT Init\nNEXT Next\nINVARIANT Inv\nCHECK_DEADLOCK FALSE\n"

/** The text of the module `Work` by its title. Each has about `states` states, and its invariant holds. */
export const tlcModules = (states: number): ReadonlyArray<readonly [title: string, text: string]> =>
  Object.entries({
    "recursion in a guard": r`RECURSIVE IsSpaced(_)
IsSpaced(S) == IF S = {} THEN TRUE ELSE LET e == CHOOSE e \in S : TRUE IN e + 1 \notin S /\ IsSpaced(S \ {e})
Init == n = 0 /\ held = {}
Next == n < N /\ n' = n + 1 /\ held' = {n + 2 * k : k \in 1..20} /\ IsSpaced(held')`,

    "recursion in Init": r`RECURSIVE IsSorted(_)
IsSorted(s) == IF Len(s) < 2 THEN TRUE ELSE s[1] < s[2] /\ IsSorted(Tail(s))
Init == n \in 0..N /\ held = Tail(<<0>> \o [k \in 1..20 |-> n + k]) /\ IsSorted(held)
Next == UNCHANGED <<n, held>>`,

    "recursion that ends in an assignment": r`RECURSIVE Mix(_, _, _)
Mix(k, a, b) == IF k = 0 THEN held' = a ELSE Mix(k - 1, b, (a + 3 * b) % 1000)
Init == n = 0 /\ held = 0
Next == n < N /\ n' = n + 1 /\ Mix(40, n', held)`,

    "fold of a primed set": r`Fold(Op(_, _), first, S) ==
  LET RECURSIVE From(_, _)
      From(rest, result) == IF rest = {} THEN result
                            ELSE LET e == CHOOSE e \in rest : TRUE IN From(rest \ {e}, Op(result, e))
  IN From(S, first)
Init == n = 0 /\ held = {}
Next == /\ n < N /\ n' = n + 1 /\ held' = n..(n + 19)
        /\ Fold(LAMBDA sum, e : sum + e, 0, held') > 0
        /\ Fold(LAMBDA all, e : all /\ e >= n, TRUE, held')`,

    "nested LET": r`Store(v) == LET a == v + v IN LET b == a + a IN b >= a /\ held' = b % 1000
Scale(v) == LET a == v + v IN LET b == (a + a) % 1000 IN b >= 0 /\ Store(a + b)
Shift(v) == LET a == v + v IN LET b == (a + a) % 1000 IN b >= 0 /\ Scale(a + b)
Init == n = 0 /\ held = 0
Next == n < N /\ n' = n + 1 /\ LET a == n' + held IN LET b == a + a IN Shift(a + b)`
  }).map(([title, body]) => [
    title,
    `---- MODULE Work ----\nEXTENDS Naturals, Sequences\nVARIABLES n, held\nN == ${states}\n${body}\nInv == n <= N\n====\n`
  ])
