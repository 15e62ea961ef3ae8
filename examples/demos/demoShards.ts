/**
 * `just demo-shards` runs a sharded cluster of three servers and two groups, and a client that writes to every shard
 * while the shards migrate. The demo prints the events, reads everything back, and writes a page with the timeline.
 */
import * as Effect from "effect/Effect"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { connect, OutcomeUnknown } from "../../entries/client.ts"
import { page } from "../../check/tools/pages/Page.ts"
import { emptyPicture } from "../../check/tools/pages/emptyPicture.ts"
import type { CourseBar, Picture } from "../../check/tools/pages/Picture.ts"
import type { Shard, Wish } from "../../src/shards/Configs.ts"
import { grouped } from "../../check/tools/support/figures.ts"
import { keyInShard } from "../../check/runs/nemesis/keyInShard.ts"
import { ShardTimeline } from "../../check/runs/nemesis/ShardTimeline.ts"
import { startShardedProcesses } from "../../check/runs/nemesis/ShardedProcesses.ts"
import type { ShardedProcesses } from "../../check/runs/nemesis/ShardedProcesses.ts"

const shards = 6
const all = Array.from({ length: shards }, (_, n) => n + 1)
const keys = new Map(all.map((shard) => [shard, keyInShard(shard, shards, "numbers")]))
const wishes: ReadonlyArray<Wish> = [
  { type: "join", groups: [2] },
  { type: "move", shard: 1, group: 2 },
  { type: "leave", groups: [1] },
  { type: "join", groups: [1] }
]
const textOf = (wish: Wish) =>
  wish.type === "move" ? `move ${wish.shard} ${wish.group}` : `${wish.type} ${wish.groups.join(" ")}`

let start = performance.now()
const now = () => performance.now() - start
const seconds = (ms: number) => (ms / 1000).toFixed(2)
const tell = (who: string, what: string) => console.log(`${seconds(now()).padStart(6)} s  ${who.padEnd(8)} ${what}`)

interface Write {
  readonly shard: Shard
  readonly number: number
  readonly from: number
  readonly to: number
  readonly isKnown: boolean
}

/** Polls the servers' statuses until `isOver` returns true. */
const watch = async (
  { administrator }: ShardedProcesses,
  course: ShardTimeline,
  isOver: () => boolean
): Promise<void> => {
  while (!isOver()) {
    for (const status of await Effect.runPromise(administrator.statuses)) course.see(now(), status)
    await sleep(25)
  }
}

/** Requests the change, and waits until all shards have migrated. */
const change = ({ administrator }: ShardedProcesses, wish: Wish): Promise<void> =>
  Effect.runPromise(Effect.andThen(administrator.change(wish), administrator.settled))

const demo = async (cluster: ShardedProcesses): Promise<void> => {
  console.log(`Three servers start, each in groups 1 and 2: ${cluster.file}`)
  await change(cluster, { type: "join", groups: [1] })
  start = performance.now()
  tell("admin", `join 1: group 1 serves all ${shards} shards`)
  const course = new ShardTimeline(shards)
  let isOver = false
  const watching = watch(cluster, course, () => isOver)

  const client = connect({ servers: cluster.clients })
  const writes: Array<Write> = []
  let isWriting = true
  // One loop for each shard appends 1, 2, 3 and so on, each number once, also while the shard migrates.
  const writing = all.map(async (shard) => {
    for (let number = 1; isWriting; number++) {
      const from = now()
      const isKnown = await client.append(keys.get(shard)!, `${number} `).then(() => true, (error) => {
        if (error instanceof OutcomeUnknown) return false
        throw error
      })
      writes.push({ shard, number, from, to: now(), isKnown })
    }
  })
  await sleep(1500)
  tell("client", `has written ${writes.length} numbers, and goes on`)

  const changes: Array<CourseBar> = []
  for (const wish of wishes) {
    const [from, label] = [now(), textOf(wish)]
    await change(cluster, wish)
    const to = now()
    await sleep(100)
    const moved = all.filter((shard) => course.at(shard, now()) !== course.at(shard, from))
    const waits = writes.flatMap((write) =>
      moved.includes(write.shard) && write.to >= from ? [write.to - write.from] : []
    )
    const [which, longest] = [
      `${moved.length === 1 ? "shard" : "shards"} ${moved.join(", ")}`,
      `${Math.max(0, ...waits).toFixed(0)} ms`
    ]
    changes.push({
      lane: 0,
      from,
      to,
      label,
      look: "migration",
      facts: [["moved", which], ["longest write there", longest]]
    })
    tell("admin", `${label}: ${which} moved in ${seconds(to - from)} s; the longest write there took ${longest}`)
    await sleep(1400)
  }
  isWriting = false
  await Promise.all(writing)

  let [lost, twice] = [0, 0]
  for (const [shard, key] of keys) {
    const found = (await client.get(key))!.trim().split(" ").map(Number)
    const there = new Set(found)
    lost += writes.filter((write) => write.shard === shard && write.isKnown && !there.has(write.number)).length
    twice += found.length - there.size
  }
  await client.close()
  isOver = true
  await watching
  tell("client", `reads ${writes.length} numbers back: ${lost} of the acknowledged are lost, ${twice} are there twice`)
  console.log(`\n${timeline(course)}\n`)
  const file = join(tmpdir(), "lockstep-demo-shards.html")
  const summary = `${grouped(writes.length)} writes to ${shards} shards, ${changes.length} changes`
  writeFileSync(file, page(pictureOf(course, changes, writes), summary))
  console.log(`The same as a page: ${file}`)
  if (lost + twice > 0) process.exitCode = 1
}

/** Draws a line for each shard, which shows the group that served it in each quarter of a second. */
const timeline = (course: ShardTimeline): string =>
  all.map((shard) => {
    const groups = Array.from({ length: Math.floor(now() / 250) }, (_, n) => course.at(shard, n * 250) ?? "·")
    return `shard ${shard}  ${groups.join("")}`
  }).join("\n")

const pictureOf = (course: ShardTimeline, changes: ReadonlyArray<CourseBar>, writes: ReadonlyArray<Write>): Picture => {
  const end = now()
  const inSecond = Array.from(
    { length: Math.floor(end / 1000) },
    (_, n) => writes.filter(({ to }) => Math.floor(to / 1000) === n)
  )
  return {
    ...emptyPicture("shards move while a client writes"),
    annotations: changes.map(({ from, label, to }) => ({
      group: "migration",
      label,
      from: Math.round(1000 * from),
      to: Math.round(1000 * to)
    })),
    sheets: [{
      kind: "course",
      name: "the run",
      reason: "What the administrator asked for, which group served which shard, and what the client got.",
      duration: end,
      lanes: [
        { name: "admin", hint: "from the command until all shards were where they were to be" },
        ...all.map((shard) => ({ name: `shard ${shard}`, hint: `who served shard ${shard}` })),
        { name: "writes/s", hint: "acknowledged" },
        { name: "longest, ms", hint: "that a write took" }
      ],
      bars: [
        ...changes,
        ...course.bars(1, end),
        ...inSecond.flatMap((some, n): ReadonlyArray<CourseBar> => {
          if (some.length === 0) return []
          const bar = { from: 1000 * n, to: 1000 * (n + 1), look: "answered", facts: [] }
          const longest = Math.max(...some.map(({ from, to }) => to - from))
          return [
            { ...bar, lane: shards + 1, label: String(some.length) },
            { ...bar, lane: shards + 2, label: longest.toFixed(0) }
          ]
        })
      ]
    }]
  }
}

const folder = mkdtempSync(join(tmpdir(), "lockstep-demo-"))
const groups = { 1: ["s1", "s2", "s3"], 2: ["s1", "s2", "s3"] }
try {
  await Effect.runPromise(Effect.scoped(
    Effect.flatMap(startShardedProcesses({ shards, groups, folder }), (cluster) => Effect.promise(() => demo(cluster)))
  ))
} finally {
  rmSync(folder, { recursive: true, force: true })
}
