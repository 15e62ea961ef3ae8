------------------------------ MODULE Issuing -------------------------------
(* The operation that a command executes, as the theorems about sessions and *)
(* shards state it. They prove that `Numbered` and its callers agree with    *)
(* this definition, so it must not call `Numbered`.                          *)
(*                                                                           *)
(* The proof does not read `tokenFor`, and holds for any function of the     *)
(* number. It does not show that a greater number gives a greater token.     *)
EXTENDS LockRules

\* A lock keeps its key and its lease, and gets the token for `number`. Any other operation stays as it is.
Issued(op, number) ==
  IF op.op = "lock" THEN [op |-> "lock", key |-> op.key, lease |-> op.lease, token |-> tokenFor(number)] ELSE op
=============================================================================
