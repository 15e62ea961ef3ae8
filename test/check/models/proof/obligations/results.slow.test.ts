// Goal: no theorem takes an unknown result of a rule for a harmless one. Method: edited rules must be refused.
import { expect, test } from "vitest"
import { atomicityObligations } from "../../../../../check/models/proof/obligations/atomicity.ts"
import { migrationObligations } from "../../../../../check/models/proof/obligations/migration.ts"
import { sessionObligations } from "../../../../../check/models/proof/obligations/sessions.ts"
import { shardOnceObligations } from "../../../../../check/models/proof/obligations/shardOnce.ts"
import { edited } from "../edited.ts"

type Edit = [path: string, from: string, to: string]

const theorems = {
  atomicity: atomicityObligations,
  migration: migrationObligations,
  once: shardOnceObligations,
  sessions: sessionObligations
}

const blockedRead = (to: string): Edit => ["src/shards/Access.ts", "return obstacle\n", `return ${to}\n`]
const vote = (
  to: string
): Edit => ["src/shards/Intents.ts", `id), reply: "yes" }\n    case "abort"`, `id), reply: ${to} }\n    case "abort"`]
const blockedCommand = (to: string): Edit => ["src/shards/Group.ts", "Done(g, [obstacle])", `Done(g, ${to})`]
const staleInCode: Edit = ["src/kv/Sessions.ts", `status: "STALE", session`, `status: "DONE", session`]
const staleInSpec: Edit = ["spec/Sessions.tla", `said("STALE")`, `said("DONE")`]

test.each<[topic: string, rule: string, found: string, Edit]>([
  ["atomicity Read", "Read", "a sequence", blockedRead("[null, null]")],
  ["atomicity Read", "Read", "null", blockedRead("null")],
  ["atomicity Read", "Read", `"absent"`, blockedRead(`"absent"`)],
  ["atomicity Read", "Read", `"OK"`, blockedRead(`{ status: "OK" }`)],
  ["atomicity Read", "Read", "a record", blockedRead("{ length: 0 }")],
  ["atomicity Commit", "Transact", `"refused"`, vote(`"refused"`)],
  ["atomicity Commit", "Transact", `"locked"`, vote(`"locked"`)],
  ["atomicity Commit", "Transact", "a record", vote("undefined")],
  ["atomicity Commit", "Transact", "a record", vote(`{ vote: "no" }`)],
  ["atomicity Convert", "Transact", `"open"`, [
    "spec/Intents.tla",
    `"convert" -> Voted(store, "yes")`,
    `"convert" -> Voted(store, "open")`
  ]],
  ["atomicity Step", "Step", `"failed"`, [
    "src/shards/Coordinator.ts",
    `return Enter(m, "commit", "committed")`,
    `return Enter(m, "commit", "failed")`
  ]],
  ["atomicity Step", "Step", "a computed string", [
    "src/shards/Coordinator.ts",
    `Enter(m, "abort", "aborted")`,
    `Enter(m, "abort", type)`
  ]],
  ["atomicity Step", "Step", `"failed"`, [
    "spec/Coordinator.tla",
    `Enter(m, "abort", "aborted")`,
    `Enter(m, "abort", "failed")`
  ]],
  ["atomicity Begin", "Begin", `"failed"`, ["src/shards/Coordinator.ts", `outcome: "pending"`, `outcome: "failed"`]],
  ["atomicity Command", "Serve", `"DONE"`, staleInSpec],
  ["once Command", "Serve", `"DONE"`, staleInCode],
  ["migration Serve", "Serve", `"DONE"`, blockedCommand(`[{ status: "DONE" }]`)],
  ["migration Serve", "Serve", "no single reply", blockedCommand("[]")],
  ["migration Reply", "replyTo", `"DONE"`, [
    "src/shards/Group.ts",
    `return { status: "NOT_YET" }`,
    `return { status: "DONE" }`
  ]],
  ["migration Reply", "replyTo", `"DONE"`, ["spec/Group.tla", `[status |-> "NOT_YET"]`, `[status |-> "DONE"]`]],
  ["sessions command", "applyOn", `"DONE"`, staleInCode],
  ["sessions command", "applyOn", `"DONE"`, staleInSpec],
  ["sessions store command", "apply", `"DONE"`, staleInCode],
  ["sessions served command", "ServedRequest", `"DONE"`, staleInCode],
  ["sessions served other", "ServedOther", `"DONE"`, [
    "src/kv/Machine.ts",
    "{ state, reply: undefined }",
    `{ state, reply: { status: "DONE" } }`
  ]]
])("%s refuses a result of %s with %s (case %#)", (topic, rule, found, edit) => {
  const source = edit[0].startsWith("spec/") ? "spec" : "code"
  const request = { sources: edited(edit), source, wanted: (name: string) => name === topic }
  expect(() => [...theorems[topic.split(" ")[0]](request)])
    .toThrow(`the proof does not know this result of ${rule}: ${found}`)
})
