-------------------------------- MODULE Memo --------------------------------
(* What TLC needn't evaluate again for arguments that it has met. All this  *)
(* is said in full here; TLC as this project runs it takes the same from    *)
(* check/tools/tlc/Memo.java, which remembers. An operator handed to  *)
(* it must depend on nothing but its arguments and constants, or it says so.*)
(* The cache pays because arguments repeat: the model three-terms has over  *)
(* a million steps, but only about a thousand server states. Inside an      *)
(* INSTANCE, constants have other values, so Memo.java bypasses the cache.  *)

Memo1(F(_), a) == F(a)

Memo2(F(_, _), a, b) == F(a, b)

\* Whether P holds of all that f has; and with x.
Each(P(_), f) == \A i \in DOMAIN f : P(f[i])
EachWith(P(_, _), f, x) == \A i \in DOMAIN f : P(f[i], x)

\* Whether P holds of any two that f has, in either order.
Pairwise(P(_, _), f) == \A i, j \in DOMAIN f : P(f[i], f[j])

\* Whether P holds of all that f has, with what g has in the same place.
Pointwise(P(_, _), f, g) == \A i \in DOMAIN f : P(f[i], g[i])

\* Those in S of which P holds, with x.
Filter(P(_, _), S, x) == {e \in S : P(e, x)}

\* The records in S that have these fields.
Matching(S, fields) == {r \in S : \A name \in DOMAIN fields : r[name] = fields[name]}

\* What is in S and not in T.
Difference(S, T) == S \ T

\* For a VIEW of several variables: v itself. Memo.java has a number for each value in it, from which it is quickly told apart, and
\* prints which.
Numbered(v) == v
=============================================================================
