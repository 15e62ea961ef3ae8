/**
 * An exhaustive check that the conformance rules are sufficient. The search covers every run with a few servers, terms
 * and entries that Figure 2's rules accept. A violation of Figure 3 means that the rules accept a run that no Raft can
 * produce.
 *
 *     node test/check/runs/conformance/exhaustiveSufficiency.ts --servers 3 --terms 2 --entries 2
 *
 * `--bootstrap 1,1` starts with a bootstrap entry.
 *
 * States that no rule can distinguish are merged: facts about a term matter only while a server may still become its
 * leader or its leader may still commit, and servers are symmetric.
 */
import { parseArgs } from "node:util"
import { grouped } from "../../../../check/tools/pages/text.ts"
import { Facts } from "../../../../check/tools/conformance/Facts.ts"
import { empty } from "../../../../check/tools/conformance/Observation.ts"
import type { Id, Log, Observation } from "../../../../check/tools/conformance/Observation.ts"
import { consequences, take } from "../../../../check/tools/conformance/Observed.ts"
import type { RuleName } from "../../../../check/tools/conformance/Observed.ts"

export interface Bounds {
  readonly servers: number
  readonly terms: number
  readonly entries: number
  /** The bootstrap entries that all servers begin with; they count among the `entries`. */
  readonly bootstrap?: Log | undefined
  /** A rule that is set aside. */
  readonly but?: RuleName | undefined
}

export interface Found {
  readonly states: number
  readonly looks: number
  /** The lines that Figure 2's rules accept, the last of them against Figure 3. */
  readonly broken: ReadonlyArray<Observation> | undefined
}

const follows = new Set(consequences)

const permutations = (items: ReadonlyArray<number>): ReadonlyArray<ReadonlyArray<number>> =>
  items.length === 0
    ? [[]]
    : items.flatMap((item, n) => permutations(items.toSpliced(n, 1)).map((rest) => [item, ...rest]))

const range = (from: number, to: number): ReadonlyArray<number> => {
  const numbers: Array<number> = []
  for (let n = from; n <= to; n++) numbers.push(n)
  return numbers
}

/** The most texts that the cache of renamings holds. */
const cacheSize = 1_000_000

export const explore = (bounds: Bounds, onProgress: (states: number) => void = () => {}): Found => {
  const { bootstrap = empty, but, entries, servers: count, terms } = bounds
  const ids = range(1, count).map((n) => `s${n}`)
  const members = [ids]
  const setting = { bootstrap: bootstrap[0] === 0 ? [] : [bootstrap] }
  const numbers = new Map<Id | undefined, number>([[undefined, 0], ...ids.map((id, n) => [id, n + 1] as const)])
  const nameOf = (number: number): Id | undefined => number === 0 ? undefined : ids[number - 1]
  const orders = permutations(range(1, count)).map((order) => [0, ...order])
  const lookOf = (
    node: Id,
    term: number,
    vote: Id | undefined,
    leader: boolean,
    last: Log,
    commit = 0
  ): Observation => ({
    node,
    term,
    vote,
    leader,
    last,
    saved: last[0],
    commit,
    restart: false,
    members,
    written: undefined,
    file: "",
    line: 0
  })

  /** All that is known, with the servers renamed, as text. */
  const textIn = (f: Facts, order: ReadonlyArray<number>): string => {
    const number = (id: Id | undefined): number => order[numbers.get(id)!]!
    const looks = [...f.seen.values()].sort((a, b) => number(a.node) - number(b.node))
    const isOpen = (t: number) => t > 0 && !f.leaders.has(t) && looks.some(({ term }) => term <= t)
    const codes: Array<number> = []
    for (const { last, leader, term, vote } of looks)
      codes.push(term, isOpen(term) ? number(vote) : 0, leader ? 1 : 0, ...last)
    const [committed] = f.committed.log
    codes.push(...f.committed.log, f.committed.by)
    for (let t = 1; t <= terms; t++) {
      const leader = f.leaders.get(t)
      if (leader === undefined) codes.push(0)
      else codes.push(number(leader.id), ...leader.base, ...leader.log, leader.more ? 1 : 0)
      // By server: how far it holds the term's entries, while their leader may commit them; or whom it has voted for.
      const facts = ids.map(() => 0)
      if (leader !== undefined && f.seen.get(leader.id)!.term <= t) {
        for (const [id, index] of f.held.get(t) ?? []) facts[number(id) - 1] = index > committed ? index : 0
      } else if (isOpen(t)) { for (const [id, vote] of f.votes.get(t) ?? []) facts[number(id) - 1] = number(vote) }
      codes.push(...facts)
    }
    const moves = new Set<string>()
    for (const [id, those] of f.moves) {
      for (const { after, before } of those) {
        const isCampaign = after.vote === id && isOpen(after.term)
          && !(before.term === after.term && before.vote === id)
        const passes = range(before.term, after.term - 1).some(isOpen)
        if (isCampaign || passes)
          moves.add(
            String.fromCharCode(number(id), before.term, ...before.last, after.term, isCampaign ? 1 : 0, ...after.last)
          )
      }
    }
    return String.fromCharCode(...codes) + [...moves].sort().join("")
  }

  /** The least text among all renamings, by the text without renaming: many lines lead to the same facts. */
  const least = new Map<string, string>()
  const textOf = (f: Facts): string => {
    const plain = textIn(f, orders[0]!)
    const known = least.get(plain)
    if (known !== undefined) return known
    const text = orders.slice(1).map((order) => textIn(f, order)).reduce((a, b) => a < b ? a : b, plain)
    if (least.size === cacheSize) least.clear()
    least.set(plain, text)
    return text
  }

  const factsOf = (text: string): Facts => {
    let at = 0
    const next = () => text.charCodeAt(at++)
    const log = (): Log => [next(), next()]
    const f = new Facts(ids, setting)
    for (const id of ids) f.seen.set(id, lookOf(id, next(), nameOf(next()), next() === 1, log()))
    f.committed = { log: log(), by: next(), look: undefined }
    f.newest = terms
    for (let t = 1; t <= terms; t++) {
      const id = nameOf(next())
      if (id !== undefined) f.leaders.set(t, { id, base: log(), log: log(), more: next() === 1, look: f.seen.get(id)! })
      const facts = ids.map((server) => [server, next()] as const).filter(([, fact]) => fact > 0)
      if (id === undefined) f.votes.set(t, new Map(facts.map(([server, vote]) => [server, nameOf(vote)!])))
      else f.held.set(t, new Map(facts))
    }
    while (at < text.length) {
      const id = nameOf(next())!
      const before = lookOf(id, next(), undefined, false, log())
      const after = lookOf(id, next(), next() === 1 ? id : undefined, false, log())
      f.moves.set(id, [...f.moves.get(id) ?? [], { before, after }])
    }
    return f
  }

  const logs: ReadonlyArray<Log> = [
    empty,
    ...range(1, entries).flatMap((index) =>
      range(index <= bootstrap[0] ? 0 : 1, terms).map((term): Log => [index, term])
    )
  ]

  /** What may come next, whether it is allowed or not, but for what the first three rules forbid at once. */
  const nexts = function*(f: Facts): Generator<Observation> {
    const [committed] = f.committed.log
    for (const a of f.seen.values()) {
      for (let term = Math.max(1, a.term); term <= terms; term++) {
        const votes = f.leaders.has(term)
          ? [undefined]
          : term === a.term && a.vote !== undefined
          ? [a.vote]
          : [undefined, ...ids]
        for (const vote of votes) {
          for (const leader of vote === a.node || f.leaders.get(term)?.id === a.node ? [false, true] : [false]) {
            for (const last of logs) {
              if (last[1] > term) continue
              yield lookOf(a.node, term, vote, leader, last)
              for (let commit = committed + 1; commit <= last[0]; commit++)
                yield lookOf(a.node, term, vote, leader, last, commit)
            }
          }
        }
      }
    }
  }

  const start = new Facts(ids, setting)
  for (const id of ids) start.seen.set(id, lookOf(id, 0, undefined, false, bootstrap))
  /** Where each state comes from. */
  const states = new Map<string, readonly [from: string, look: Observation] | undefined>([[textOf(start), undefined]])
  const aside = new Set<RuleName>([...consequences, ...but === undefined ? [] : [but]])
  const asked = new Set<RuleName>(but === undefined ? [] : [but])
  const pathTo = (text: string): ReadonlyArray<Observation> => {
    const from = states.get(text)
    return from === undefined ? [] : [...pathTo(from[0]), from[1]]
  }
  /** The same lines with names that stay: each was found from a state whose servers may have been renamed. */
  const runOf = (text: string, last: Observation): ReadonlyArray<Observation> => {
    const f = new Facts(ids, setting)
    for (const id of ids) f.seen.set(id, lookOf(id, 0, undefined, false, bootstrap))
    return [...pathTo(text), last].map((look) => {
      const texts = orders.map((order) => textIn(f, order))
      const order = orders[texts.indexOf(textOf(f))]!
      const named = (id: Id | undefined) => nameOf(order.indexOf(numbers.get(id)!))
      const a = f.seen.get(named(look.node)!)!
      // Votes of terms with a leader are left out of states.
      const vote = f.leaders.has(look.term) ? look.term === a.term ? a.vote : undefined : named(look.vote)
      const b = { ...look, node: a.node, vote }
      const broken = take(f, b, aside)
      if (broken !== undefined)
        throw new Error(`states that aren't alike are taken for one: ${JSON.stringify(b)}: ${broken.why}`)
      return b
    })
  }
  let [looks, done] = [0, 0]
  for (const text of states.keys()) {
    const f = factsOf(text)
    for (const b of nexts(f)) {
      const broken = take(f, b, asked)
      if (broken !== undefined) {
        if (follows.has(broken.by) && take(f, b, aside) === undefined)
          return { states: states.size, looks, broken: runOf(text, b) }
        continue
      }
      looks++
      const after = textOf(f)
      f.takeBack()
      if (!states.has(after)) states.set(after, [text, b])
    }
    if (++done % 10_000 === 0) onProgress(done)
  }
  return { states: states.size, looks, broken: undefined }
}

if (import.meta.main) {
  const { values } = parseArgs({
    options: {
      servers: { type: "string", default: "3" },
      terms: { type: "string", default: "2" },
      entries: { type: "string", default: "2" },
      bootstrap: { type: "string", default: "0,0" },
      but: { type: "string" }
    }
  })
  const bounds = {
    servers: Number(values.servers),
    terms: Number(values.terms),
    entries: Number(values.entries),
    but: values.but as RuleName | undefined
  }
  const [index = 0, term = 0] = values.bootstrap.split(",").map(Number)
  const onProgress = (done: number): void => console.error(grouped(done))
  const { broken, looks, states } = explore({ ...bounds, bootstrap: [index, term] }, onProgress)
  for (const { commit, last, leader, node, term, vote } of broken ?? [])
    console.log(JSON.stringify({ node, term, vote, leader, last, commit }))
  console.log(
    `${grouped(states)} states, ${grouped(looks)} lines accepted, ${
      broken === undefined ? "none" : "the last of these"
    } against Figure 3`
  )
  if (broken !== undefined) process.exitCode = 1
}
