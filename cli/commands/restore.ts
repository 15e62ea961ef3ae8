/** `lockstep restore`: creates the data directories of a new cluster from a backup of any cluster. */
import * as Clock from "effect/Clock"
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as path from "node:path"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { epochAt } from "../../src/kv/Epochs.ts"
import { checkBackup } from "../../src/shell/backup/BackupFile.ts"
import { controllerIn, groupsAmong, whyCutIsNotWhole } from "../../src/shell/backup/BackupCoordinator.ts"
import { cutIn, restore as restoreDirectories } from "../../src/shell/backup/restore.ts"
import { configsIn, whyMissing } from "../../src/shell/backup/cutCompleteness.ts"
import { readClusterFile, readStoreFile } from "../../src/shell/ClusterFile.ts"
import { controllerName } from "../../src/shell/GroupMembership.ts"
import { caveatsOf, originText } from "../admin/backupCommand.ts"
import { unmarkDefaultDirectory } from "../common/dataDirectories.ts"
import { badInput } from "../common/Ending.ts"
import { progress } from "../common/progress.ts"
import { json, result } from "../common/results.ts"
import { verifyBackup } from "../admin/verifyBackup.ts"

const file = Argument.String("file").pipe(Argument.withDescription("backup file written by lockstep admin backup"))
const cluster = Flag.String("cluster").pipe(
  Flag.withDescription("cluster file of the new cluster, which may have any number of servers"),
  Flag.optional
)
const data = Flag.String("data").pipe(
  Flag.withDescription(
    "directory in which to create a data directory per server; with --id, that server's data directory"
  ),
  Flag.optional
)
const check = Flag.Boolean("check").pipe(
  Flag.withDescription(
    "verify the backup and write nothing; with --cluster, also check that the backup fits the cluster file"
  ),
  Flag.withDefault(false)
)
const id = Flag.String("id").pipe(
  Flag.withDescription("restore only this server, for example on its own machine (default: all)"),
  Flag.optional
)

/** By which clusters with other groups are told apart. */
const groupsText = (
  names: ReadonlyArray<string> | undefined,
  { hashTags = false, shards }: { readonly hashTags?: boolean; readonly shards?: number } = {}
): string =>
  names === undefined
    ? "without groups"
    : `of ${shards} shards${hashTags ? " with hash tags" : ""} and groups ${[...names].sort().join(", ")}`

export const restore = Command.make(
  "restore",
  { file, cluster, data, id, check, json },
  (flags) =>
    Effect.gen(function*() {
      const [clusterFile, directory] = [Option.getOrUndefined(flags.cluster), Option.getOrUndefined(flags.data)]
      if (flags.check && clusterFile === undefined) return yield* verifyBackup(flags, yield* checkBackup(flags.file))
      if (clusterFile === undefined) return yield* badInput("--cluster is required, except with --check")
      if (!flags.check && directory === undefined) return yield* badInput("--data is required, except with --check")
      const { cluster, configuration: { servers }, sharing, storage } = yield* readClusterFile(clusterFile)
      const only = Option.getOrUndefined(flags.id)
      if (only !== undefined && !servers.includes(only)) {
        return yield* badInput(`${clusterFile}: no server ${only} (there are ${servers.join(", ")})`)
      }
      progress(`${flags.file}: verifying`)
      const about = yield* checkBackup(flags.file)
      if (about.machine === undefined) yield* readStoreFile(clusterFile)
      const groups = sharing
        && new Map([
          ...[...sharing.groups].map(([g, ids]) => [String(g), ids] as const),
          [controllerName, sharing.controller] as const
        ])
      const [theirs, ours] = [
        groupsText(about.groups && Object.keys(about.groups), about),
        groupsText(groups && [...groups.keys()], sharing)
      ]
      const cut = cutIn(flags.file, about)
      const saved = groupsAmong(cut.keys())
      if (theirs !== ours) {
        const differs = `${flags.file} is of a cluster ${theirs}; ${clusterFile} has one ${ours}`
        const isAlike = sharing !== undefined && sharing.shards === about.shards && sharing.hashTags === about.hashTags
        if (!isAlike) return yield* badInput(differs)
        // Groups that have left, or never joined, may be on one side only.
        const reason = whyCutIsNotWhole(cut, saved.filter((group) => sharing.groups.has(group)))
        if (reason !== undefined) return yield* badInput(`${differs}: ${reason}`)
      } else if (sharing !== undefined && !flags.check) {
        // An earlier version may have written such a backup, and it may be all that is left.
        const reason = whyMissing(configsIn(controllerIn(cut)), saved)
        if (reason !== undefined) yield* Console.error(`warning: ${flags.file} is not whole: ${reason}`)
      }
      if (epochAt(yield* Clock.currentTimeMillis) <= (about.epoch ?? 0)) {
        return yield* badInput(`this machine's clock is behind the last restore in ${flags.file}: set the clock first`)
      }
      if (flags.check) return yield* verifyBackup(flags, about)
      const folders = only === undefined
        ? servers.map((one) => [one, path.join(directory!, one)] as const)
        : [[only, directory!] as const]
      yield* restoreDirectories({
        file: flags.file,
        about,
        cluster: { cluster, storage, servers, ...groups === undefined ? {} : { groups } },
        folders: new Map(folders),
        onWrite: (folder) => progress(`${folder}: writing`)
      })
      for (const [one, folder] of folders) yield* unmarkDefaultDirectory(clusterFile, { cluster, id: one }, folder)
      progress("")
      const text = [
        `${flags.file}: ${originText(about)}`,
        ...folders.map(([one, folder]) => `${folder}: for ${one} of cluster ${JSON.stringify(cluster)}`),
        ...caveatsOf(about)
      ]
      yield* result(flags.json, { backup: about, folders: Object.fromEntries(folders) }, text.join("\n"))
    })
)
