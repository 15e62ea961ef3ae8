---- MODULE Counter ----
EXTENDS Naturals
VARIABLE n
Add(k) == n + k <= 2 /\ n' = n + k
Next == \E k \in {1, 2} : Add(k)
====
