/** Mistakes in the log on disk (table "Persistence and storage"), noticed by what spec/Disk.tla doesn't allow. */
import type { Mutant } from "./Mutant.ts"

const disk = "src/shell/storage/Disk.ts"
const checkpoint = "src/shell/storage/Checkpoint.ts"
const fileLog = "src/shell/storage/FileLog.ts"
const frame = "src/shell/storage/Frame.ts"

const mutant = (id: string, title: string, file: string, from: string, to: string): Mutant => ({
  id, rule: "Storage", title, edits: [{ file, from, to }], expected: []
})

const syncOfCommit = "  yield* disk.sync(name)\n"
const seal = "  if (!settled) yield* disk.write(name, end, frame(at, end, empty))\n"
const writeOfCommit = "disk.write(name, offset, frame(file, offset, payload))"

export const storageMutants: ReadonlyArray<Mutant> = [
  mutant("P01", "a write is acknowledged before its fsync", fileLog, syncOfCommit, ""),
  mutant("P02", "a file is renamed without an fsync of its directory", disk, "  yield* disk.syncFolder\n})", "})"),
  mutant("P03", "a failed fsync is treated as a success", fileLog, syncOfCommit, "  yield* Effect.ignore(disk.sync(name))\n"),
  mutant("P04", "recovery accepts a torn record without verifying its checksum", frame, "return crc32(payload) === bytes.readUInt32LE(4) ? payload", "return true ? payload"),
  mutant("P05", "recovery silently drops everything after a corrupt record", fileLog, "(followedAt !== undefined || !isLast)", "false"),
  mutant("P10", "recovery sorts segments alphabetically instead of numerically", fileLog, ".sort((a, b) => a - b)", ".sort()"),
  mutant("P11", "a failed write of a checkpoint is treated as a success", checkpoint, writeOfCommit, `Effect.ignore(${writeOfCommit})`),
  mutant("P15", "recovery replays a segment that the checkpoint already contains", fileLog, "{ first: latest + 1, image }", "{ first: latest, image }"),
  mutant("P16", "a checkpoint overwrites the previous one in place", disk, "const unfinished = `${name}.new`", "const unfinished = name"),
  mutant(
    "P17",
    "segments are deleted before the checkpoint that replaces them is written",
    fileLog,
    "  yield* replaceFile(disk, \"checkpoint\"",
    "  yield* removeBefore(disk, latest + 1)\n  yield* replaceFile(disk, \"checkpoint\""
  ),
  mutant(
    "P18",
    "a record's checksum covers its payload but not its header",
    frame,
    "if (bytes.readUInt32LE(8) !== headerCheck(file, offset, length, sum)) return",
    "if (length === 0) return"
  ),
  mutant("P20", "recovery relies on a killed process's rename without an fsync of the directory", fileLog, "  yield* disk.syncFolder\n  const names", "  const names"),
  mutant(
    "P21",
    "recovery marks the records that it read as durable before their fsync",
    fileLog,
    "  yield* disk.sync(segment(last.number))\n",
    ""
  ),
  mutant("P22", "a segment keeps its preallocated space when the next segment starts", fileLog, "  yield* disk.truncate(segment(number), settled ? end : end + sealLength)\n", ""),
  mutant(
    "P23",
    "recovery does not repeat a truncation whose fsync failed",
    fileLog,
    "{ blank, end, number, settled }: Open) {\n  if (blank) return yield* newSegment(disk, number)\n  yield* disk.truncate(segment(number), settled ? end : end + sealLength)\n  yield* disk.sync(segment(number))\n",
    "{ blank, end, length, number, settled }: Open) {\n  if (blank) return yield* newSegment(disk, number)\n  if (end < length) {\n    yield* disk.truncate(segment(number), settled ? end : end + sealLength)\n    yield* disk.sync(segment(number))\n  }\n"
  ),
  mutant(
    "P24",
    "recovery deletes temporary files after a new segment has reused such a name",
    fileLog,
    "  for (const name of names) if (name.endsWith(\".new\")) yield* disk.remove(name)\n  last ??= yield* newSegment(disk, first)\n",
    "  last ??= yield* newSegment(disk, first)\n  for (const name of names) if (name.endsWith(\".new\")) yield* disk.remove(name)\n"
  ),
  mutant("P25", "a record's checksum omits the salt of its file", frame, "checked.set([number, salt, offset, length, sum])", "checked.set([number, 0, offset, length, sum])"),
  mutant("P26", "a write is acknowledged without a seal, so its corruption passes for a torn write", fileLog, seal, ""),
  mutant("P27", "a write is sealed before its fsync, so a torn write passes for corruption", fileLog, syncOfCommit + seal, seal + syncOfCommit)
]
