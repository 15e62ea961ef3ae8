// Goal: at-most-once is proved of the function that the server calls. Method: unsafe edits around the proved rule.
import { describe, expect, test } from "vitest"
import { prove } from "../../../../../check/models/proof/prove.ts"
import { edited } from "../edited.ts"
import { solver, withoutSolver } from "../solver.ts"

type Edit = [path: string, from: string, to: string]

const proofWith = (topic: string, ...edits: Array<Edit>) =>
  prove({
    sources: edited(...edits),
    source: "code",
    solvers: [solver!],
    limit: 300_000,
    wanted: (each) => each.startsWith(topic)
  })

const afterRule = (line: string): Edit => [
  "src/kv/Machine.ts",
  "apply(state, index, stamped)\n",
  `apply(state, index, stamped)\n${line}\n`
]

describe.skipIf(!solver)(`mapMachine.apply${withoutSolver}`, () => {
  test("is proved", async () => expect((await proofWith("sessions served")).verdict).toBe("proved"))

  test.each<[string, string, Edit]>([
    [
      "keeps the old state after a failed compare-and-swap",
      "command / OnceInvariant / AnswersAreKept",
      afterRule(`if (reply.status === "OK" && reply.response === false) return { state, reply }`)
    ],
    [
      "keeps the old state if the data is unchanged",
      "command / OnceInvariant / AnswersAreKept",
      afterRule("if (kv.data === state.data) return { state, reply }")
    ],
    [
      "keeps the old state only in an epoch",
      "command / OnceInvariant / AnswersAreKept",
      afterRule("if (state.restored !== undefined) return { state, reply }")
    ],
    [
      "loses the epoch",
      "open / OnceInvariant / SessionsArePast",
      ["src/kv/Sessions.ts", "time) }, kv.restored)", "time) }, undefined)"]
    ],
    [
      "lets an epoch lower the ids",
      "epoch / OnceInvariant / AnswersArePast",
      ["src/kv/Epochs.ts", "Math.max(proposed, sessionIdAt(kv, index))", "proposed"]
    ],
    [
      "lets an epoch lower the numbers of tokens",
      "epoch / OffsetNeverFalls",
      ["src/kv/Epochs.ts", "Math.max(proposed, sessionIdAt(kv, index))", "proposed"]
    ],
    ["gives a lock another key", "lock / AtMostOnce", ["src/kv/Locks.ts", `"lock", key,`, `"lock", key: "other",`]],
    ["gives a lock another lease", "lock / AtMostOnce", [
      "src/kv/Locks.ts",
      "key, lease, token",
      "key, lease: 1, token"
    ]],
    ["turns a lock into a put", "lock / AtMostOnce", ["src/kv/Locks.ts", `{ op: "lock",`, `{ op: "put",`]],
    [
      "gives a lock another session",
      "lock / AtMostOnce",
      ["src/kv/Locks.ts", "{ ...request, op", "{ ...request, session: 1, op"]
    ],
    [
      "gives a lock another sequence number",
      "lock / AtMostOnce",
      ["src/kv/Locks.ts", "{ ...request, op", "{ ...request, seq: number, op"]
    ],
    [
      "gives a lock a number without the epoch",
      "lock / AtMostOnce",
      ["src/kv/Sessions.ts", "Numbered(entry, sessionIdAt(kv, index))", "Numbered(entry, index)"]
    ],
    [
      "turns each command into a lock",
      "command / AtMostOnce",
      ["src/kv/Locks.ts", ` || request.operation.op !== "lock") return`, ") return"]
    ],
    [
      "drops the data at an entry without a request",
      "other / SameData",
      ["src/kv/Machine.ts", "return { state, reply:", "return { state: { ...state, data: Table.empty }, reply:"]
    ]
  ])("is not proved if it %s", async (_, part, edit) => {
    const { failed, refusal } = await proofWith(`sessions served ${part.split(" ")[0]}`, edit)
    expect(refusal).toBeUndefined()
    expect(failed.map(({ name }) => name).join("\n")).toContain(`sessions served ${part}`)
  })

  test.each<[string, Edit]>([
    ["depends on the size", afterRule("if (state.bytes > 1000) return { state, reply }")],
    ["depends on the entry's term", afterRule("if (entry.term > 1000) return { state, reply }")],
    ["calls a function from elsewhere", afterRule("const other = completed(state)")],
    ["decodes another entry", ["src/kv/Machine.ts", "= requestIn(entry)", `= requestIn({ ...entry, value: "" })`]],
    ["may be replaced by a spread", ["src/kv/Machine.ts", "  once,\n", "  once,\n  ...once,\n"]],
    ["is replaced later", ["src/kv/Machine.ts", "const keysPerSlice", "mapMachine.apply = grown\nconst keysPerSlice"]]
  ])("is refused if it %s", async (_, edit) => {
    expect((await proofWith("sessions served command", edit)).refusal?.file).toBe("src/kv/Machine.ts")
  })
})
