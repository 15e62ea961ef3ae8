/** Refuses a program that lacks a version of the machine that a server's data needs. */
import * as Effect from "effect/Effect"
import { epochIn } from "../../kv/Epochs.ts"
import { Reader } from "../../kv/Netstrings.ts"
import { entryAt, lastIndex } from "../../raft/Server.ts"
import { StorageError } from "../../shell/Storage.ts"
import type { Durable } from "../../shell/Storage.ts"
import { decodeEntry } from "../machine/entries.ts"
import { codeOf, previousIsMissing, whyTooOld } from "../machine/lineage.ts"
import { NeedsPrevious } from "../machine/Migrations.ts"
import { readHeader } from "../machine/snapshots.ts"
import type { AnyMachine } from "../machine/StateMachine.ts"
import { readMigrations } from "./migrationsFile.ts"

/** The versions of the group in the snapshot and then in the log. */
const versionsIn = ({ log, snapshot }: Durable): ReadonlyArray<number> => {
  const program = snapshot?.data.length ? readHeader(new Reader("", snapshot.data)).program : undefined
  const versions = program === undefined ? [] : [program.version]
  for (let index = log.lastIncludedIndex + 1; index <= lastIndex(log); index++) {
    const entry = entryAt(log, index)
    const request = entry.type === "command" && epochIn(entry) === undefined && decodeEntry(entry.value).request
    if (request && "program" in request) versions.push(request.program.version)
  }
  return versions
}

/** Returns the version at which the data begins, or fails if `previous` is missing. It writes nothing. */
export const checkStoredVersions = Effect.fnUntraced(function*(
  machine: AnyMachine,
  directory: string,
  found: Durable
): Effect.fn.Return<number, StorageError> {
  const refusal = (reason: string): StorageError => new StorageError({ kind: "foreign", file: directory, reason })
  const [code, versions] = [codeOf(machine), versionsIn(found)]
  const stored = versions[0] ?? machine.version
  const latest = Math.max(stored, ...versions)
  if (NeedsPrevious(code, yield* readMigrations(directory), stored)) return yield* refusal(previousIsMissing(stored))
  // This server has skipped a deployment, which may have had a migration.
  if (machine.previous !== undefined && latest < code[0]!) return yield* refusal(previousIsMissing(latest))
  const tooOld = whyTooOld(machine, stored)
  return tooOld === undefined ? stored : yield* refusal(tooOld)
})
