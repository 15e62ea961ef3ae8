/**
 * A random check that the conformance rules are sufficient. A walk generates trace lines and keeps those that Figure
 * 2's rules accept. A violation of Figure 3 means that the rules accept a run that no Raft can produce.
 *
 *     node test/check/runs/conformance/randomWalks.ts --walks 100000
 */
import { parseArgs } from "node:util"
import { grouped } from "../../../../check/tools/pages/text.ts"
import { Random } from "../../../../check/tools/support/Random.ts"
import { Facts } from "../../../../check/tools/conformance/Facts.ts"
import type { Setting } from "../../../../check/tools/conformance/Facts.ts"
import { begins, isBootstrap, termAt } from "../../../../check/tools/conformance/deductions.ts"
import { empty } from "../../../../check/tools/conformance/Observation.ts"
import type { Log, Observation } from "../../../../check/tools/conformance/Observation.ts"
import { begin, consequences, take } from "../../../../check/tools/conformance/Observed.ts"
import type { RuleName } from "../../../../check/tools/conformance/Observed.ts"
import type { Run } from "./TlcConformance.ts"

export interface Walk {
  readonly accepted: number
  readonly commits: number
  /** The lines that Figure 2's rules accept, the last of them against Figure 3; `undefined` where there is none. */
  readonly broken: ReadonlyArray<Observation> | undefined
}

/** What servers begin with. */
const startOf = (servers: ReadonlyArray<string>, last: Log): ReadonlyArray<Observation> =>
  servers.map((node) => ({
    node,
    term: 0,
    vote: undefined,
    leader: false,
    last,
    saved: last[0],
    commit: 0,
    restart: false,
    members: [servers],
    written: undefined,
    file: "",
    line: 0
  }))

/** The logs that a walk may begin with: none, a placeholder of term 0, or bootstrap entries of term 1. */
const beginnings: ReadonlyArray<Log> = [empty, empty, [1, 0], [2, 1]]

const settingOf = (servers: ReadonlyArray<string>, last: Log): Setting => ({
  bootstrap: last[0] === 0 ? [] : [last],
  members: [servers]
})

const nameServers = (count: number): ReadonlyArray<string> => Array.from({ length: count }, (_, n) => `s${n + 1}`)

const follows = new Set(consequences)

/** Figure 3, asked of the lines themselves: a term has one leader, and all apply the same entries. */
const isAgainst = (f: Facts, b: Observation, lines: ReadonlyArray<Observation>): boolean =>
  (b.leader && lines.some(({ leader, node, term }) => leader && term === b.term && node !== b.node))
  || !begins(f, [b.commit, termAt(f, b.last, b.commit)], f.committed.log)

/** Whether a second leader of a term is elected as the first was, by votes that lines show: then who votes has voted twice. */
const isElectedTwice = (f: Facts, b: Observation, lines: ReadonlyArray<Observation>): boolean =>
  [b.node, f.leaders.get(b.term)?.id].every((id) => {
    const voters = new Set(
      [...lines, b].filter(({ term, vote }) => term === b.term && vote === id).map(({ node }) => node)
    )
    return voters.size * 2 > f.servers.length
  })

/** What may come next of a server: mostly what a Raft would do, and sometimes anything. Two steps may lie between two lines. */
const next = (random: Random, f: Facts, a: Observation): Observation => {
  const looks = [...f.seen.values()]
  const newest = Math.max(...looks.map(({ term }) => term))
  const leaders = [...f.leaders]
  const prefix = (log: Log): Log => {
    const k = Math.max(0, log[0] - random.below(3))
    return k === 0 ? empty : [k, termAt(f, log, k)]
  }
  const step = (b: Observation): Observation => {
    switch (random.below(12)) {
      case 0:
        return { ...b, term: random.below(3) === 0 ? newest + 1 : b.term + 1, vote: b.node, leader: false }
      case 1: {
        const { node: vote, term } = random.of(looks)
        return term < b.term ? b : { ...b, term, vote, leader: false }
      }
      case 2:
      case 3:
        return b.vote === b.node ? { ...b, leader: true, last: [b.last[0] + 1, b.term] } : b
      case 4:
      case 5:
      case 6:
      case 7: {
        if (leaders.length === 0) return b
        const [term, { log }] = random.of(leaders.slice(-3))
        const last = prefix(random.below(6) === 0 ? b.last : log)
        return { ...b, term: Math.max(term, b.term), vote: term > b.term ? undefined : b.vote, leader: false, last }
      }
      case 8:
      case 9:
      case 10:
        return { ...b, commit: random.below(3) === 0 ? Math.min(b.commit + 1, b.last[0]) : b.last[0] }
      default:
        return { ...b, restart: true, leader: false, commit: 0 }
    }
  }
  const b = step({ ...a, restart: false })
  switch (random.below(12)) {
    case 0:
    case 1:
    case 2:
      return step(b)
    case 3:
      return { ...b, term: Math.max(b.last[1], b.term - 1) }
    case 4:
      return { ...b, vote: random.of([undefined, ...f.servers]) }
    case 5:
      return { ...b, last: prefix(random.of(looks).last) }
    case 6:
      return { ...b, commit: random.below(b.last[0] + 2) }
    case 7:
      return { ...b, leader: !b.leader }
    default:
      return b
  }
}

/** No vote is of term 0, and no entry of a later term than its server's. */
const isPossible = (f: Facts, { last, leader, term, vote }: Observation): boolean =>
  (term > 0 || (vote === undefined && !leader)) && last[1] >= 0 && (last[1] <= term || isBootstrap(f, last))

/** A walk of so many tries. `but`: a rule that is set aside. */
export const walk = (
  seed: number,
  { but, servers: count = 3, tries = 300 }: {
    readonly but?: RuleName
    readonly servers?: number
    readonly tries?: number
  } = {}
): Walk => {
  const random = new Random(seed)
  const servers = nameServers(count)
  const last = beginnings[seed % beginnings.length]!
  const f = new Facts(servers, settingOf(servers, last))
  for (const look of startOf(servers, last)) begin(f, look)
  const aside = new Set(but === undefined ? [] : [but])
  const lines: Array<Observation> = []
  let commits = 0
  for (let line = 1; line <= tries; line++) {
    const guess = next(random, f, f.seen.get(random.of(servers))!)
    const b = { ...guess, saved: guess.last[0], line }
    if (!isPossible(f, b)) continue
    const before = f.committed.log[0]
    const broken = take(f, b, aside)
    if (broken !== undefined) {
      if (broken.by === "OneLeader" && isElectedTwice(f, b, lines))
        return { accepted: lines.length, commits, broken: [...lines, b] }
      if (!follows.has(broken.by) || take(f, b, new Set([...aside, ...consequences])) !== undefined) continue
      return { accepted: lines.length, commits, broken: [...lines, b] }
    }
    if (isAgainst(f, b, lines)) return { accepted: lines.length, commits, broken: [...lines, b] }
    lines.push(b)
    if (f.committed.log[0] > before) commits++
  }
  return { accepted: lines.length, commits, broken: undefined }
}

/** Lines that the rules accept, so many of them, and the next one that they don't. */
export const refusedAfter = (seed: number, accepted: number): Run => {
  const random = new Random(seed)
  const servers = nameServers(3)
  const last = beginnings[seed % beginnings.length]!
  const setting = settingOf(servers, last)
  const f = new Facts(servers, setting)
  const looks = [...startOf(servers, last)]
  for (const look of looks) begin(f, look)
  for (;;) {
    const guess = next(random, f, f.seen.get(random.of(servers))!)
    const applied = random.of([undefined, guess.applied, guess.commit, guess.commit, guess.last[0]])
    const b = { ...guess, saved: guess.last[0], applied }
    if (!isPossible(f, b)) continue
    const isRefused = take(f, b) !== undefined
    if (isRefused && looks.length < accepted) continue
    looks.push(b)
    if (isRefused) return { looks, setting }
  }
}

if (import.meta.main) {
  const { values } = parseArgs({
    options: {
      walks: { type: "string", default: "1000" },
      servers: { type: "string", default: "3" },
      seed: { type: "string", default: "1" },
      but: { type: "string" }
    }
  })
  const [walks, servers, first] = [Number(values.walks), Number(values.servers), Number(values.seed)]
  let [accepted, commits, broken] = [0, 0, 0]
  for (let seed = first; seed < first + walks; seed++) {
    const found = walk(seed, { servers, ...values.but === undefined ? {} : { but: values.but as RuleName } })
    accepted += found.accepted
    commits += found.commits
    if (found.broken !== undefined && broken++ === 0) {
      for (const { commit, last, leader, node, restart, term, vote } of found.broken)
        console.log(JSON.stringify({ node, restart, term, vote, leader, last, commit }))
      console.log(`walk ${seed}`)
    }
  }
  console.log(
    `${grouped(walks)} walks, ${grouped(accepted)} lines accepted, ${grouped(commits)} commits, ${
      grouped(broken)
    } walks end against Figure 3`
  )
}
