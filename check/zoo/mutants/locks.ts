/** Mutants of locks that expire by log time. These mutants show why fencing tokens are needed. */
import type { Mutant } from "./Mutant.ts"

const rules = "src/kv/Locks.ts"
const spec = "spec/LockRules.tla"
const map = "src/kv/Map.ts"
const specOfMap = "spec/Map.tla"
const model = "locks"
const deleted = "locks-deleted"
const retried = "locks-retried"

export const locksMutants: ReadonlyArray<Mutant> = [
  {
    id: "LK1",
    rule: "Lock.Fence",
    title: "a write omits its fencing token, so an expired holder overwrites the next holder's data",
    edits: [{ file: rules, from: "({\n  ...swap,\n  from: [[name, token], ...swap.from]\n})", to: "swap" }],
    spec: [{ file: spec, from: "[swap EXCEPT !.from = <<<<name, token>>>> \\o @]", to: "swap" }],
    expected: [{ model, name: "NoUpdateIsLost" }, { model, name: "OldTokensAreRefused" }]
  },
  {
    id: "LK2",
    rule: "Lock.Greater",
    title: "a token is the id of the client's session, so an older session gets a smaller token",
    edits: [{ file: rules, from: "token: tokenFor(number)", to: "token: tokenFor(request.session)" }],
    spec: [{ file: spec, from: "token |-> tokenFor(number)", to: "token |-> tokenFor(entry.request.session)" }],
    expected: [{ model, name: "TokensGrow" }]
  },
  {
    id: "LK3",
    rule: "Lock.Free",
    title: "a lock is acquired while another client holds it",
    edits: [{ file: map, from: "valueOf(data, key) === null && operation.token", to: "operation.token" }],
    spec: [{ file: specOfMap, from: 'value = Nil /\\ "token"', to: '"token"' }],
    expected: [{ model, name: "KeptUntilItsTime" }]
  },
  {
    id: "LK4",
    rule: "Lock.Mine",
    title: "an expired holder releases the next holder's lock",
    edits: [{
      file: rules,
      from: 'Guarded(name, token, { op: "swap", from: [], to: [[name, null]] })',
      to: '({ op: "swap", from: [], to: [[name, null]] })'
    }],
    spec: [{ file: spec, from: "Release(name, token) == Guarded(name, token, ", to: "Release(name, token) == (" }],
    expected: [{ model, name: "KeptUntilItsTime" }, { model, name: "OldTokensAreRefused" }]
  },
  {
    id: "LK5",
    rule: "Lock.Ends",
    title: "a lock has no TTL, so a dead holder blocks it forever",
    edits: [{ file: map, from: "[[operation.key, operation.lease]]", to: "[]" }],
    spec: [{ file: specOfMap, from: "<<<<operation.key, operation.lease>>>>", to: "<<>>" }],
    expected: [{ model, name: "LocksEnd" }, { model, name: "NothingIsLeft" }]
  },
  {
    id: "LK6",
    rule: "Lock.Ends",
    title: "a refused acquisition restarts the lease, so a waiter keeps a dead holder's lock alive",
    edits: [{ file: map, from: "response === false || response === null ?", to: "response === false ?" }],
    spec: [{ file: specOfMap, from: 'operation.op = "lock" /\\ response # Nil', to: 'operation.op = "lock"' }],
    expected: [{ model, name: "OnlyRenewalsExtend" }]
  },
  {
    id: "LK7",
    rule: "Lock.Fence",
    title: "a renewal omits its token, so an expired holder renews the next holder's lock",
    edits: [{
      file: rules,
      from: 'Guarded(name, token, { op: "swap", from: [], to: [], ',
      to: '({ op: "swap", from: [], to: [], '
    }],
    spec: [{ file: spec, from: "lease) == Guarded(name, token, ", to: "lease) == (" }],
    expected: [{ model, name: "OldTokensAreRefused" }]
  },
  {
    id: "LK8",
    rule: "Lock.Greater",
    title: "each session counts its own tokens, so two clients get the same one",
    edits: [{ file: rules, from: "token: tokenFor(number)", to: "token: tokenFor(request.seq)" }],
    spec: [{ file: spec, from: "token |-> tokenFor(number)", to: "token |-> tokenFor(entry.request.seq)" }],
    expected: ["OneHolder", "TokensGrow"].map((name) => ({ model: deleted, name }))
  },
  {
    id: "LK9",
    rule: "KV.SameSeq",
    title: "a retried acquisition is executed again, so it is refused by its own lock, or takes a deleted one",
    edits: [{
      file: "src/kv/Sessions.ts",
      from: "if (known !== undefined) {",
      to: 'if (known !== undefined && (operation as Operation).op !== "lock") {'
    }],
    spec: [{
      file: "spec/Sessions.tla",
      from: "ELSE IF seq \\in DOMAIN s.replies",
      to: 'ELSE IF seq \\in DOMAIN s.replies /\\ command.operation.op # "lock"'
    }],
    expected: [
      { model: retried, name: "RetryChangesNothing" },
      { model: retried, name: "OnlyLockCreates" },
      { model: "epochs-shards", name: "RetryKeepsItsReply" }
    ]
  },
  {
    id: "LK10",
    rule: "Lock.Fence",
    title: "a renewal stores the token again without a condition, so a deleted lock returns",
    edits: [{
      file: rules,
      from: 'Guarded(name, token, { op: "swap", from: [], to: [], ',
      to: '({ op: "swap", from: [], to: [[name, token]], '
    }],
    spec: [{
      file: spec,
      from: 'Guarded(name, token, [op |-> "swap", from |-> <<>>, to |-> <<>>, ',
      to: '([op |-> "swap", from |-> <<>>, to |-> <<<<name, token>>>>, '
    }],
    expected: [{ model: deleted, name: "OnlyLockCreates" }]
  }
]
