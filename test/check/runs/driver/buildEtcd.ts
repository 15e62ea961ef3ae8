/** Builds examples/adapters/etcd, with or without a bug injected into etcd's raft. */
import { cpSync } from "node:fs"
import { join } from "node:path"
import { execFileSync } from "../../../../check/tools/support/childProcess.ts"
import { applyEdits, download, runOffline } from "../../../support/compile.ts"
import type { Edit, Skip } from "../../../support/compile.ts"

export const etcdBugs = {
  "unsaved vote": ["raft.go", "r.Vote = state.GetVote()", "r.Vote = None"],
  "Figure 8": ["log.go", "at.index > l.committed && l.matchTerm(at)", "at.index > l.committed"]
} as const satisfies Record<string, Edit>

const library = "go.etcd.io/raft/v3"

/** Builds the adapter in `directory`, and returns the program's path. */
export const buildEtcd = (directory: string, bug?: Edit, skip?: Skip): string => {
  const go = (...args: ReadonlyArray<string>): string => runOffline("go", directory, args)
  cpSync(join(import.meta.dirname, "../../../../examples/adapters/etcd"), directory, { recursive: true })
  download("go", directory, skip)
  if (bug !== undefined) {
    const copy = join(directory, "edited")
    cpSync(go("list", "-m", "-f", "{{.Dir}}", library), copy, { recursive: true })
    // The module cache is read-only, and so is its copy.
    execFileSync("chmod", ["-R", "u+w", copy])
    applyEdits(copy, [bug])
    go("mod", "edit", "-replace", `${library}=${copy}`)
  }
  go("build", "-o", "run")
  return join(directory, "run")
}
