/**
 * The definitions that the list of obligations is derived from by hand, instead of by translation. The proof is
 * refused if one of them changes, until somebody has checked the list against the new text and updated it here.
 */
import { Modules, refuse } from "../tla/index.ts"

const expected = new Modules({
  expected: String.raw`
Spec == Init /\ [][Next]_vars
vars == <<servers, messages, left, ghost>>
Init == /\ servers = Root.servers /\ messages = Root.messages /\ left = Root.left /\ ghost = Root.ghost

\* One server changes, messages are added or dropped, and the ghost records the new server. Stays may be anything.
Take(i, steps) ==
  \E step \in steps :
    LET s == Memo1(Settle, step.server)
    IN /\ servers' = [servers EXCEPT ![i] = s]
       /\ messages' = Filter(Stays, messages, s) \cup {m \in step.sends : Stays(m, servers[m.dest])}
       /\ ghost' = Memo2(Remember, ghost, s)

\* A batch is not empty.
Batches == UNION {[1 .. n -> Value] : n \in 1 .. Together}

Memo1(F(_), a) == F(a)
Memo2(F(_, _), a, b) == F(a, b)
Filter(P(_, _), S, x) == {e \in S : P(e, x)}
Matching(S, fields) == {r \in S : \A name \in DOMAIN fields : r[name] = fields[name]}

\* A property in one of these forms holds if it holds of any one or two servers.
EachWith(P(_, _), f, x) == \A i \in DOMAIN f : P(f[i], x)
Pairwise(P(_, _), f) == \A i, j \in DOMAIN f : P(f[i], f[j])

\* The contract of Replicate is proved with IsBatch and used with AnyBatches, which must be the same messages.
IsBatch(m, s, j, from) ==
  /\ from <= m.prevLogIndex + 1 /\ Len(m.entries) >= 1 /\ m.prevLogIndex + Len(m.entries) <= lastIndex(s.log)
  /\ m = AppendEntries(s, j, m.prevLogIndex + 1, m.prevLogIndex + Len(m.entries))
AnyBatches(s, j) ==
  UNION {{AppendEntries(s, j, from, to) : to \in from .. lastIndex(s.log)} :
         from \in s.nextIndex[j] .. lastIndex(s.log)}
\* Some n must satisfy this, because the solver assumes it of each call.
GoesNoFurther(n, s, j) == s.nextIndex[j] <= n /\ (n = s.nextIndex[j] \/ n <= lastIndex(s.log) + 1)
Replicates(s, j, result) ==
  GoesNoFurther(result.nextIndex, s, j) /\ \A m \in result.sends : IsBatch(m, s, j, s.nextIndex[j])

\* The obligations "world" assume these parts of each step.
Simulated(A, s, c, b, step) ==
  LET x == Explanation(A, s, c, b, step)
      r == step.server
      B == x.after
  IN /\ r.id = s.id /\ x.allowed /\ Is(r, B) /\ Reports(r, A, B)
     /\ \A m \in step.sends : Means(m, About(m, B.log[s.id], b), B)

\* Induction over logs needs a well-founded order.
a \prec b == a \preceq b /\ a # b
`
})

export const checkFrame = (modules: Modules): void => {
  for (const name of expected.namesIn("expected")) {
    if (modules.text(name) === expected.text(name)) continue
    const reason = `the proof relies on the text of ${name}, which has changed; see spec/proof/README.md`
    refuse(reason, modules.placeOf(name))
  }
}
