// Goal: a proved helper cannot hide a threshold. Method: edits that no small input shows must fail an obligation.
import { describe, expect, it } from "vitest"
import { provedFunctions } from "../../../../../check/models/proof/code/index.ts"
import { prove } from "../../../../../check/models/proof/prove.ts"
import { edited } from "../edited.ts"
import { solver, withoutSolver } from "../solver.ts"

const proofOf = (name: string, edits: Array<Array<string>>, seed = 0) =>
  prove({
    sources: edited(...edits),
    source: "code",
    wanted: (topic) => topic.startsWith(`helper ${name}`),
    solvers: [solver],
    limit: 500_000,
    seed
  })

/** The obligation that fails, and the edit. */
const bugs = [
  [
    "configurationIndex / result",
    "src/raft/Server.ts",
    '!== "configuration") n--',
    '!== "configuration" && k - n < 1000) n--'
  ],
  ["configurationIndex / result", "src/raft/Server.ts", "if (last <= k) return", "if (last <= k || k > 1e9) return"],
  ["entriesFrom / result", "src/raft/Server.ts", "k <= to; k++) entries", "k <= to && k < from + 1e6; k++) entries"],
  [
    "entriesFrom / turn",
    "src/raft/Server.ts",
    "entries.push(entryAt(log, k))",
    "entries.push(entryAt(log, Math.min(k, 1e6)))"
  ],
  ["entriesFrom / turn", "src/raft/Server.ts", "k++) entries", "k += k > 1e6 ? 2 : 1) entries"],
  [
    "entriesFrom / result",
    "src/raft/Server.ts",
    "entries.push(entryAt(log, k))",
    "{ if (k > 1e6) break; entries.push(entryAt(log, k)) }"
  ],
  ["sizeOf / entry", "src/raft/Server.ts", "let size = 0", "let size = to > 1e6 ? 1 : 0"],
  ["sizeOf / turn", "src/raft/Server.ts", "1 + entry.value.length", "1 + Math.min(entry.value.length, 1e6)"],
  [
    "sizeOf / result",
    "src/raft/Server.ts",
    "size += Size(entryAt(log, k))",
    "{ switch (k) { case 1e6: return 0 } size += Size(entryAt(log, k)) }"
  ],
  ["Voters / result", "src/raft/Server.ts", "union(configuration.voters)", "union([configuration.voters[0]])"],
  ["batchEnd / turn", "src/raft/Replication.ts", "while (end < last &&", "while ((end < last || end > 1e6) &&"],
  ["batchEnd / result", "src/raft/Replication.ts", "while (end < last &&", "while (end < last && size < 1e6 &&"],
  ["Replicate / turn", "src/raft/Replication.ts", "next = end + 1", "next = end + (end > 1e6 ? 2 : 1)"],
  [
    "Replicate / turn",
    "src/raft/Message.ts",
    "leaderCommit: s.commitIndex",
    "leaderCommit: last > 1e6 ? last : s.commitIndex"
  ],
  [
    "sorted / result",
    "src/raft/Membership.ts",
    "[...new Set(ids)].sort()",
    "[...new Set(ids), ...new Set(ids)].sort()"
  ],
  ["sizeOf / entry", "spec/proof/Helpers.tla", "size = sizeOf(log, from, k - 1)", "FALSE"]
]

const refused = [
  ["only one loop", "src/raft/Server.ts", "  return size", "  while (size > 9) size--\n  return size"],
  ["continue statement", "src/raft/Server.ts", "k++) size +=", "k++) if (k > 1e6) continue; else size +="],
  ["a statement of its own", "src/raft/Server.ts", "k++) size +=", "k++) if (size++ > 0) size +="],
  ["needs a variable total", "spec/proof/Helpers.tla", "to, k, size) ==", "to, k, size, total) =="]
]

describe.skipIf(!solver)(`the obligations of the helpers${withoutSolver}`, () => {
  it.each([0, 1, 2])("are proved, seed %i", async (seed) => {
    const { results, verdict } = await proofOf("", [], seed)
    expect(verdict).toBe("proved")
    expect(results.map(({ name }) => name).filter((name) => name.endsWith("result")))
      .toEqual(provedFunctions.map(({ name }) => `helper ${name} / result`))
  })

  it.each(bugs)("fail at %s after an edit of %s from %s to %s", async (obligation, ...edit) => {
    const { failed, refusal } = await proofOf(obligation.split(" ")[0], [edit])
    expect(refusal).toBeUndefined()
    expect(failed.map(({ name }) => name)).toEqual([`helper ${obligation}`])
  })

  it("know nothing of a variable that the loop changes and the invariant omits", async () => {
    const { failed } = await proofOf("sizeOf", [
      ["src/raft/Server.ts", "let size = 0", "let size = 0, turns = 0"],
      [
        "src/raft/Server.ts",
        "size += Size(entryAt(log, k))",
        "{ turns++; if (turns < 1e6) size += Size(entryAt(log, k)) }"
      ]
    ])
    expect(failed.map(({ name }) => name)).toEqual(["helper sizeOf / turn"])
  })

  it("accept a threshold that changes no result", async () => {
    const edit = ["src/raft/Server.ts", "let size = 0", "if (from > to + 1e6) return 0\n  let size = 0"]
    expect((await proofOf("sizeOf", [edit])).verdict).toBe("proved")
  })

  it.each(refused)("are refused with: %s", async (reason, ...edit) => {
    expect((await proofOf("sizeOf", [edit])).refusal?.message).toMatch(
      new RegExp(`^src/raft/Server.ts:\\d+: .*${reason}`)
    )
  })
})
