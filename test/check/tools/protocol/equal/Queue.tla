---- MODULE Queue ----
\* Workers take jobs from a set. The tests of equal and skeleton use it.
EXTENDS Naturals, Sequences, FiniteSets, TLC
CONSTANTS Worker, Nil
VARIABLES jobs, held, done, urgent
vars == <<jobs, held, done, urgent>>
Init == jobs = {} /\ held = [w \in Worker |-> Nil] /\ done = <<>> /\ urgent \in BOOLEAN
Submit(n) == jobs' = jobs \cup {[size |-> n, urgent |-> urgent]} /\ UNCHANGED <<held, done, urgent>>
Take(w, job) == /\ held[w] = Nil
                /\ held' = [held EXCEPT ![w] = job]
                /\ jobs' = jobs \ {job}
                /\ UNCHANGED <<done, urgent>>
Finish(w) == /\ held[w] # Nil
             /\ done' = Append(done, held[w].size)
             /\ held' = [held EXCEPT ![w] = Nil]
             /\ UNCHANGED <<jobs, urgent>>
Next == \/ \E n \in 1..2 : Submit(n)
        \/ \E w \in Worker : Finish(w) \/ \E job \in jobs : Take(w, job)
Spec == Init /\ [][Next]_vars
Small == Len(done) <= 1
Workers == Permutations(Worker)
Few == Cardinality(jobs) <= 2
OnlyGrows == [][Len(done') >= Len(done)]_vars
NeverDone == [][done' = done]_vars
====
