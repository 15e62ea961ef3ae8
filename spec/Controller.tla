----------------------------- MODULE Controller -----------------------------
(* One admin request at the controller, as a pure state machine. The        *)
(* controller's store is a plain key-value store (Map) in which key n holds *)
(* configuration n. The code writes keys and configurations as strings.     *)
(* Twin of src/shards/Controller.ts.                                        *)
EXTENDS Configs

\* A new task. `wish` is the requested change, or Nil to ask for the latest configuration. `known` is any
\* configuration of the store, however old. The phases are "read" and "write", and the outcomes "done", "refused",
\* "notDone" and "unknown".
Begin(wish, known) == [wish |-> wish, known |-> known, phase |-> "read"]

\* The operation to execute next; {} once the task has an outcome.
Wanted(task) ==
  LET key == task.known.num + 1
  IN IF task.phase = "read" THEN {[op |-> "get", key |-> key]}
     ELSE IF task.phase # "write" THEN {}
     \* SC.OneWinner: of two tasks that write the same number, the second one fails.
     ELSE {[op |-> "cas", key |-> key, from |-> Nil, to |-> next] : next \in change(task.known, task.wish)}

\* The event is a "reply" with the store's response, a "failure" (no effect), or a "timeout" (effect unknown).
Step(task, event) ==
  IF event.type # "reply" THEN
    \* SC.Once: a write that may have taken effect is never computed anew.
    [task EXCEPT !.phase = IF event.type = "timeout" /\ @ = "write" THEN "unknown" ELSE "notDone"]
  ELSE IF task.phase = "write" THEN
    IF event.response = FALSE THEN Begin(task.wish, task.known)
    ELSE [task EXCEPT !.known = CHOOSE next \in change(@, task.wish) : TRUE, !.phase = "done"]
  \* SC.Latest: only an absent successor shows that `known` is the latest configuration.
  ELSE IF event.response # Nil THEN Begin(task.wish, event.response)
  ELSE [task EXCEPT !.phase = IF task.wish = Nil THEN "done"
                              ELSE IF change(task.known, task.wish) = {} THEN "refused" ELSE "write"]
=============================================================================
