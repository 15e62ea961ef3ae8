--------------------------- MODULE GroupIdentity ----------------------------
(* Configurations name a group by its number, and a group that starts again *)
(* empty is another log with the same number. Each log therefore has an     *)
(* identity. A tenure is a run of configurations that name the number, and  *)
(* the controller records which log owns each tenure.                       *)
(* Twin of src/shards/GroupIdentity.ts.                                     *)
EXTENDS Group

\* The last group to leave stays the holder of its shards, so its tenure goes on.
isNamed(config, i) == i \in config.groups \/ shardsOf(config.holder, i) # {}

\* Whether a tenure of group i begins with `config`, the successor of `before`.
joins(before, config, i) == isNamed(config, i) /\ ~ isNamed(before, i)

\* The owner of a tenure after a log has claimed it. The first claim wins (SKV.Claim).
Claim(owner, identity) == IF owner = Nil THEN identity ELSE owner

\* Whether the log may take the next configuration. Only the owner enters a tenure (SKV.Owner).
MayTake(g, i, config, owner, identity) == ~ joins(g.config, config, i) \/ owner = identity

\* The log passes over another log's tenure, to the configuration that ends it. Pieces that were copied ahead for that
\* tenure are dropped (SKV.Skip).
Skip(g, i, config) ==
  IF config.num <= g.config.num \/ isNamed(g.config, i) \/ isNamed(config, i) THEN g
  ELSE [g EXCEPT !.config = config, !.arriving = NoTable]

\* Whether a log that has skipped to configuration `since` may answer for a migration of configuration `num`. An earlier
\* shard went to another log, and a false report of its arrival would delete the only copy (SKV.Since).
answersFor(since, num) == since = 0 \/ num > since
=============================================================================
