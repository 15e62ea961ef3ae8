/** Mutants of locks that expire by log time. These mutants show why fencing tokens are needed. */
import type { Mutant } from "./Mutant.ts"

const rules = "src/kv/Locks.ts"
const spec = "spec/LockRules.tla"
const model = "locks"
const ephemeral = "locks-ephemeral"
const asked = "locks-asked"
const deleted = "locks-deleted"

export const locksMutants: ReadonlyArray<Mutant> = [
  {
    id: "LK1",
    rule: "Lock.Fence",
    title: "a write omits its fencing token, so an expired holder overwrites the next holder's data",
    edits: [{ file: rules, from: "({\n  ...swap,\n  from: [[fence, `${token}`], ...swap.from]\n})", to: "swap" }],
    spec: [{ file: spec, from: "[swap EXCEPT !.from = <<<<fence, token>>>> \\o @]", to: "swap" }],
    expected: [{ model, name: "NoUpdateIsLost" }, { model, name: "OldTokensAreRefused" }]
  },
  {
    id: "LK2",
    rule: "Lock.Greater",
    title: "a lock is acquired with a token that a later holder has overtaken",
    edits: [{ file: rules, from: "from: [[name, held], [tokenKey(name), greatest]]", to: "from: [[name, held]]" }],
    spec: [{ file: spec, from: '<<<<"lock", held>>, <<"token", greatest>>>>', to: '<<<<"lock", held>>>>' }],
    expected: [{ model: asked, name: "TokensGrow" }]
  },
  {
    id: "LK3",
    rule: "Lock.Free",
    title: "a lock is acquired while another client holds it",
    edits: [{
      file: rules,
      from: "from: [[name, held], [tokenKey(name), greatest]]",
      to: "from: [[tokenKey(name), greatest]]"
    }],
    spec: [{ file: spec, from: '<<<<"lock", held>>, <<"token", greatest>>>>', to: '<<<<"token", greatest>>>>' }],
    expected: [{ model, name: "KeptUntilItsTime" }]
  },
  {
    id: "LK4",
    rule: "Lock.Mine",
    title: "an expired holder releases the next holder's lock",
    edits: [{
      file: rules,
      from: "from: [isMine(name, value)],\n  to: [[name, null]]",
      to: "from: [],\n  to: [[name, null]]"
    }],
    spec: [{ file: spec, from: 'from |-> <<<<"lock", value>>>>', to: "from |-> <<>>" }],
    expected: [{ model, name: "KeptUntilItsTime" }]
  },
  {
    id: "LK5",
    rule: "Lock.Ends",
    title: "a lock has no TTL, so a dead holder blocks it forever",
    edits: [{ file: rules, from: "`${token}`]],\n  lives: [[name, lease]]", to: "`${token}`]]" }],
    spec: [{ file: spec, from: ',\n   lives |-> <<<<"lock", Lease>>>>]', to: "]" }],
    expected: [{ model, name: "LocksEnd" }]
  },
  {
    id: "LK6",
    rule: "Lock.Owner",
    title: "the owner's key omits the token, so a former holder's retry returns the next holder's token",
    edits: [{ file: rules, from: "`${value} ${owner}`", to: "owner" }],
    spec: [{ file: spec, from: "<<value, owner>>", to: "<<owner>>" }],
    expected: [{ model: asked, name: "OneHolder" }]
  },
  {
    id: "LK7",
    rule: "Lock.Ephemeral",
    title: "a lock with a token key is acquired as ephemeral, so its former holder can still write",
    edits: [{ file: rules, from: "ephemeral && greatest === null", to: "ephemeral" }],
    spec: [{ file: spec, from: "ephemeral /\\ greatest = Nil", to: "ephemeral" }],
    expected: ["TokensGrow", "OldTokensAreRefused"].map((name) => ({ model: ephemeral, name }))
  },
  {
    id: "LK8",
    rule: "Lock.Drawn",
    title: "a token counts on from the token key, so it repeats after a flush",
    edits: [{ file: rules, from: "Math.max(drawn, Number(greatest) + 1)", to: "Number(greatest) + 1" }],
    spec: [{ file: spec, from: "Max({drawn, IF", to: "Max({IF" }],
    expected: ["OneHolder", "TokensGrow"].map((name) => ({ model: deleted, name }))
  },
  {
    id: "LK9",
    rule: "Lock.Owner",
    title: "a retry gets a new token, so a holder whose reply was lost is fenced by its own retry",
    edits: [{ file: rules, from: "!isTicket(held) &&", to: "isTicket(held) &&" }],
    spec: [{ file: spec, from: "== ~ isTicket(held)", to: "== isTicket(held)" }],
    expected: [{ model: asked, name: "AskedAgainIsTheSame" }]
  },
  {
    id: "LK10",
    rule: "Lock.Ticket",
    title: "a client draws without a ticket although the token key is absent, so its token follows a greater one",
    edits: [{ file: rules, from: "held === null && greatest === null", to: "false" }],
    spec: [{ file: spec, from: "held = Nil /\\ greatest = Nil", to: "FALSE" }],
    expected: [ephemeral, deleted].map((model) => ({ model, name: "TokensGrow" }))
  },
  {
    id: "LK11",
    rule: "Lock.Drawn",
    title: "a token ignores the token key, so it repeats one of a client of an earlier version",
    edits: [{ file: rules, from: "Math.max(drawn, Number(greatest) + 1)", to: "drawn" }],
    spec: [{ file: spec, from: "Max({drawn, IF greatest = Nil THEN 1 ELSE greatest + 1})", to: "drawn" }],
    expected: [{ model: "locks-older", name: "TokensGrow" }]
  },
  {
    id: "LK12",
    rule: "Lock.Ephemeral",
    title: "an ephemeral lock writes the token key, which stays for ever",
    edits: [{ file: rules, from: "ephemeral && greatest === null ? name : tokenKey(name)", to: "tokenKey(name)" }],
    spec: [{ file: spec, from: 'IF ephemeral /\\ greatest = Nil THEN "lock" ELSE "token"', to: '"token"' }],
    expected: [{ model: ephemeral, name: "NothingIsLeft" }]
  }
]
