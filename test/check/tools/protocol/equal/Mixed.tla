---- MODULE Mixed ----
\* Next has an operator, an instance, and a disjunct without a name.
VARIABLES count, open
C == INSTANCE Counter WITH n <- count
Init == count = 0 /\ open = FALSE
Open == ~open /\ open' = TRUE /\ UNCHANGED count
Next == \/ Open
        \/ C!Next /\ UNCHANGED open
        \/ open /\ open' = FALSE /\ UNCHANGED count
Spec == Init /\ [][Next]_<<count, open>> /\ WF_open(Open)
====
