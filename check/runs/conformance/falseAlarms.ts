/**
 * Searches for false alarms of the conformance rules in all behaviours of Lockstep's own models. A server emits one
 * trace line before it sends messages, and one or none for any other step.
 *
 *     node check/runs/conformance/falseAlarms.ts [MODEL ...]
 */
import { grouped, table } from "../../tools/pages/text.ts"
import type { Message } from "../../../src/raft/Message.ts"
import type { Server } from "../../../src/raft/Server.ts"
import { explore } from "../../tools/explorer/Explore.ts"
import type { Model, Outcome } from "../../tools/explorer/Model.ts"
import type { Result } from "../../tools/explorer/Result.ts"
import { violationText } from "../../tools/explorer/violationText.ts"
import { loadModels } from "../../models/table/load.ts"
import { raftModel, rootOf } from "../../models/families/RaftModel.ts"
import type { RaftModel } from "../../models/families/RaftModel.ts"
import type { RaftSpec } from "../../models/table/Table.ts"
import { Facts } from "../../tools/conformance/Facts.ts"
import type { Leader, Move } from "../../tools/conformance/Facts.ts"
import type { Id, Log, Observation } from "../../tools/conformance/Observation.ts"
import { begin, take } from "../../tools/conformance/Observed.ts"
import { lookOf } from "./lockstepObservations.ts"

/** A server, and what its last line has told. */
export interface Watched {
  readonly server: Server
  readonly look: Observation
}

/** What is known of all, as text: so it takes the place of a model's ghost. Then, why a line can't be. */
export interface Known {
  readonly facts: string
  readonly why: string
}

const sorted = <K extends Id | number, V>(facts: ReadonlyMap<K, V>): ReadonlyArray<readonly [K, V]> =>
  [...facts].sort(([a], [b]) => (a < b ? -1 : 1))

const textOf = (f: Facts): string =>
  JSON.stringify([
    sorted(f.leaders).map(([term, { base, id, log, more }]) => [term, { id, base, log, more }]),
    sorted(f.moves).map(([id, moves]) => [
      id,
      moves.map((move) => [move.before, move.after].map(({ last, node, term, vote }) => ({ node, term, vote, last })))
    ]),
    sorted(f.votes).map(([term, votes]) => [term, sorted(votes)]),
    sorted(f.held).map(([term, held]) => [term, sorted(held)]),
    f.committed.log,
    f.committed.by
  ])

type Texts = readonly [
  leaders: ReadonlyArray<readonly [number, Leader]>,
  moves: ReadonlyArray<readonly [Id, ReadonlyArray<readonly [Observation, Observation]>]>,
  votes: ReadonlyArray<readonly [number, ReadonlyArray<readonly [Id, Id]>]>,
  held: ReadonlyArray<readonly [number, ReadonlyArray<readonly [Id, number]>]>,
  committed: Log,
  by: number
]

const factsOf = (servers: ReadonlyArray<Id>, text: string): Facts => {
  const [leaders, moves, votes, held, committed, by] = JSON.parse(text) as Texts
  const f = new Facts(servers)
  for (const [term, leader] of leaders) f.learnLeader(term, leader)
  for (const [id, those] of moves) f.moves.set(id, those.map(([before, after]): Move => ({ before, after })))
  for (const [term, those] of votes) f.votes.set(term, new Map(those))
  for (const [term, those] of held) f.held.set(term, new Map(those))
  f.committed = { log: committed, by, look: undefined }
  return f
}

const restarts = "RestartAction"

/** A model of Raft whose servers are watched. */
export const watched = (spec: RaftSpec, model: RaftModel = raftModel(spec)): Model<Watched, Message, Known> => {
  const firsts = new Map<Id, Observation>()
  const looks: Array<Observation> = []
  const { cluster } = rootOf(spec, ({ action, before, step }) => {
    firsts.getOrInsertComputed(before.id, () => lookOf(before))
    looks.push(lookOf(step.server, action === restarts))
  })
  const f = new Facts(cluster.ids)
  for (const id of cluster.ids) begin(f, firsts.get(id) ?? lookOf(cluster.servers.get(id)!))
  const why = looks.map((look) => take(f, look)?.why).find((reason) => reason !== undefined) ?? ""

  /** A line may be left out where no message leaves, and the members stay. */
  const outcome = (
    a: Watched,
    { actor, sends }: Outcome<Server, Message>,
    isTold: boolean
  ): Outcome<Watched, Message> => {
    const look = lookOf(actor)
    const isQuiet = sends.length === 0 && !isTold && JSON.stringify(look.members) === JSON.stringify(a.look.members)
    return { actor: { server: actor, look: isQuiet ? a.look : look }, sends }
  }
  return {
    name: spec.name,
    actors: model.actors,
    root: {
      ...model.root,
      actors: model.root.actors.map((server) => ({ server, look: lookOf(server) })),
      ghost: { facts: textOf(f), why }
    },
    actions: [
      ...model.actions.map(({ name, outcomes, ...rest }) => ({
        ...rest,
        name,
        outcomes: (a: Watched) => outcomes(a.server).map((step) => outcome(a, step, name === restarts))
      })),
      { name: "look", outcomes: (a) => [{ actor: { ...a, look: lookOf(a.server) }, sends: [] }] }
    ],
    dest: model.dest,
    receives: model.receives,
    handle: (a, m) => {
      const step = model.handle(a.server, m)
      return step === undefined ? undefined : outcome(a, step, false)
    },
    remember: (known, a, b, label) => {
      if (known.why !== "" || a.look === b.look) return known
      const f = factsOf(cluster.ids, known.facts)
      f.seen.set(a.look.node, a.look)
      const broken = take(f, { ...b.look, restart: label === restarts })
      return broken === undefined ? { facts: textOf(f), why: "" } : { ...known, why: `${b.look.node} ${broken.why}` }
    },
    ...model.dead === undefined ? {} : { dead: (a: Watched, m: Message) => model.dead!(a.server, m) },
    properties: [{ reads: "actors", name: "Accepted", holds: (_, { why }) => why === "" }],
    mustReach: []
  }
}

export type Seen = Result<Watched, Message, Known>

/** The reason for an alarm; `undefined` if there was no alarm. */
export const alarmOf = ({ violations: [violation] }: Seen): string | undefined =>
  violation === undefined
    ? undefined
    : "trace" in violation && violation.kind === "property"
    ? violation.trace.at(-1)!.world.ghost.why
    : violation.name

if (import.meta.main) {
  const names = process.argv.slice(2)
  const models = loadModels().filter((spec): spec is RaftSpec =>
    spec.layer === "raft" && (names.length === 0 || names.includes(spec.name))
  )
  const rows: Array<ReadonlyArray<string>> = []
  for (const spec of models) {
    const { result } = await explore(watched(spec))
    rows.push([spec.name, grouped(result.distinct), alarmOf(result) ?? "accepted"])
    for (const violation of result.violations) console.error(violationText(violation))
  }
  console.log(table(["model", "states", "found"], rows))
  if (rows.length === 0 || rows.some(([, , found]) => found !== "accepted")) process.exitCode = 1
}
