/** Counterexamples in the models of a log on disk, and in those of disk identity. */
import { IsOutdated, MayHaveForgotten, Unknown } from "../../../src/shell/identity/DiskIdentity.ts"
import type { Folder } from "../../../src/shell/identity/DiskIdentity.ts"
import { amount } from "../../tools/pages/text.ts"
import { Durable, Read, Torn } from "../disk/Disk.ts"
import type { Disk, Frame } from "../disk/Disk.ts"
import { talks } from "../disk/Identity.ts"
import type { IdentityWorld } from "../disk/Identity.ts"
import { listed, numbered } from "../scenarios/steps/words.ts"
import type { Explainer } from "./Explainer.ts"

const records = (numbers: ReadonlyArray<number>): string => numbered("record", numbers)

const frameText = (frame: Frame): string => frame[0] === Torn[0] ? "a torn frame" : `a frame with ${records(frame)}`

const statuses = { up: "is up", stopped: "has stopped", down: "is down", refused: "refuses to start" }

const durableText = (disk: Disk): string => `the durable part of its disk has ${records(Read(Durable(disk)))}`

export const diskExplainer: Explainer<Disk> = {
  state: (disk) => [
    `The server ${statuses[disk.status]}`,
    `Its memory has ${records(disk.memory)}`,
    `It has acknowledged ${records(disk.memory.slice(0, disk.acknowledged))}`,
    `Its messages have relied on ${records(disk.memory.slice(0, disk.released))}`,
    ...disk.segments.map((frames, n) =>
      `Segment ${n + 1} ${n < disk.trimmed ? "is deleted" : `has ${listed(frames.map(frameText), "no frame")}`}`
    ),
    ...disk.sealed ? ["An empty frame seals the last segment"] : [],
    `The checkpoint has ${records(disk.renamed.records)}, and segment ${disk.renamed.first} follows it`,
    `The durable part of the disk has ${records(Read(Durable(disk)))}`
  ],
  faults: {
    AcknowledgedIsDurable: ({ after }) => [
      `The server has acknowledged ${records(after.memory.slice(0, after.acknowledged))}, but ${durableText(after)}`
    ],
    ReleasedIsCovered: ({ after }) => [
      `Messages that rely on ${records(after.memory.slice(0, after.released))} have left, but ${durableText(after)}`
    ],
    OnlyDamageIsRefused: () => ["The server refuses to start, although no step has corrupted its disk"],
    RecoveredIsAPrefix: ({ after, before }) => [
      `The server recovers ${records(after.memory)}, but it had saved ${records(before.memory)}, `
      + `and acknowledged ${records(before.memory.slice(0, before.acknowledged))}`
    ]
  }
}

const standings = { new: "not yet admitted", counts: "admitted", moved: "a copy that awaits admission" }

const folderText = (folder: Folder, promises: number): string =>
  `has ${amount(folder.starts, "start")} and ${amount(promises, "promise")}, and is `
  + (IsOutdated(folder, promises) ? "known to be outdated" : standings[folder.standing])

export const identityExplainer: Explainer<IdentityWorld> = {
  state: ({ copy, servers }) => [
    ...Object.entries(servers).flatMap(([s, { folder, promises, up, vouched }]) => [
      `${s} is ${up ? "up" : "down"}, and its disk ${folderText(folder, promises)}`,
      ...Object.entries(folder.book).map(([j, { starts }]) =>
        `${s} has recorded ${starts === 0 ? `that ${j} has used a disk` : `start ${starts} of the disk of ${j}`}`
      ),
      vouched.length > 0 && `${s} knows that its disk is accepted by ${listed(vouched)}`
    ]),
    copy.of !== "" && `The copy of the disk of ${copy.of} ${folderText(copy.folder, copy.promises)}`
  ],
  faults: {
    NothingIsForgotten: ({ after }) =>
      Object.entries(after.servers).map(([s, seat]) =>
        talks(seat) && seat.folder.standing === "counts" && seat.promises !== seat.promised
        && `The disk of ${s} is admitted with ${amount(seat.promises, "promise")}, but ${s} has made `
          + (seat.promised > seat.promises ? "more" : "fewer")
      ),
    OnlyLossIsRefused: ({ after: { servers } }) =>
      Object.entries(servers).map(([s, { folder, promises, up }]) => {
        if (IsOutdated(folder, promises))
          return `The disk of ${s} counts as outdated, although it was never wiped or cut`
        const peers = Object.keys(servers).filter((j) =>
          MayHaveForgotten(folder, servers[j]!.folder.book[s] ?? Unknown)
        )
        return up && peers.length > 0
          && `The disk of ${s} is refused by ${listed(peers)}, although it was never wiped or cut`
      })
  }
}
