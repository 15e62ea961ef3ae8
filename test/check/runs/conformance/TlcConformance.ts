/** Checks conformance with TLC and spec/Observed.tla, by translating traces into a TLA+ module. */
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import { join } from "node:path"
import { toTla } from "../../../../check/models/table/Encode.ts"
import { layerOf } from "../../../../check/models/compare/Layer.ts"
import type { RaftSpec } from "../../../../check/models/table/Table.ts"
import { runTlc } from "../../../../check/tools/tlc/Tlc.ts"
import { parseValue } from "../../../../check/tools/tlc/Value.ts"
import type { Setting } from "../../../../check/tools/conformance/Facts.ts"
import type { Observation } from "../../../../check/tools/conformance/Observation.ts"

const spec = join(import.meta.dirname, "../../../../spec")

const set = (ids: ReadonlyArray<string>): string => `{${ids.map((id) => toTla(id)).join(",")}}`

const groups = (members: Observation["members"]): string => `{${members.map(set).join(",")}}`

/** The lines of a run, and what is known before them. */
export interface Run {
  readonly looks: ReadonlyArray<Observation>
  readonly setting: Setting
}

const lookText = (look: Observation, isFirst: boolean): string => {
  const { applied = -1, commit, last, leader, members, node, restart, saved, term, vote, written } = look
  const entries = (written?.entries ?? []).map(({ changesMembers, term, value }) =>
    `[term|->${term},value|->${toTla(value ?? "")},changesMembers|->${toTla(changesMembers)}]`
  )
  const fields = {
    term,
    vote: toTla(vote ?? ""),
    leader: toTla(leader),
    last: `<<${last.join()}>>`,
    saved,
    hasSaved: toTla(look.hasSaved === true),
    commit,
    applied,
    first: toTla(isFirst),
    restart: toTla(restart),
    members: groups(members),
    written: `[from|->${written?.from ?? 0},snapshot|->${written?.snapshot ?? 0},entries|-><<${entries.join(",")}>>]`
  }
  return `<<${toTla(node)},[${Object.entries(fields).map(([name, value]) => `${name}|->${value}`).join(",")}]>>`
}

const linesText = ({ looks }: Run): string =>
  `<<${looks.map((look, n) => lookText(look, looks.findIndex(({ node }) => node === look.node) === n)).join(",\n")}>>`

const startText = ({ looks, setting: { bootstrap = [], members = [], silent = new Set() } }: Run): string => {
  const servers = set([...new Set(looks.map(({ node }) => node))])
  const logs = bootstrap.map((log) => `<<${log.join()}>>`).join()
  return `Start(${servers},${set([...silent])},{${logs}},${groups(members)})`
}

const moduleOf = (traces: ReadonlyArray<Run>): string => `---- MODULE CheckObserved ----
EXTENDS Observed
VARIABLES trace, line, seen, facts
Traces == <<${traces.map(linesText).join(",\n")}>>
Starts == <<${traces.map(startText).join(",\n")}>>
RECURSIVE Begun(_, _)
Begun(f, firsts) == IF firsts = <<>> THEN f ELSE Begun(begin(f, Head(firsts)[1], Head(firsts)[2]), Tail(firsts))
Init ==
  /\\ trace \\in DOMAIN Traces
  /\\ line = 0
  /\\ facts = Begun(Starts[trace], SelectSeq(Traces[trace], LAMBDA l : l[2].first))
  /\\ seen = facts.first
Next ==
  /\\ line < Len(Traces[trace])
  /\\ LET i == Traces[trace][line + 1][1]
         b == Traces[trace][line + 1][2]
         after == take(facts, i, seen[i], b)
     IN /\\ IF after = {} THEN PrintT(<<"REJECTED", trace, line + 1>>) /\\ FALSE ELSE TRUE
        /\\ facts' \\in after
        /\\ seen' = (i :> b) @@ seen
  /\\ line' = line + 1
  /\\ trace' = trace
  /\\ line' = Len(Traces[trace]) => PrintT(<<"ACCEPTED", trace, line'>>)
Spec == Init /\\ [][Next]_<<trace, line, seen, facts>>
View == <<trace, line>>
====
`

/** Of each trace, the first line that the specification forbids, counted from 1; 0 if there is none. */
export const tlcVerdicts = Effect.fnUntraced(function*(jar: string, traces: ReadonlyArray<Run>) {
  const files = yield* FileSystem.FileSystem
  const dir = yield* files.makeTempDirectoryScoped({ prefix: "lockstep-observed-" })
  yield* files.writeFileString(join(dir, "CheckObserved.tla"), moduleOf(traces))
  yield* files.writeFileString(
    join(dir, "CheckObserved.cfg"),
    `SPECIFICATION Spec
VIEW View
CONSTANTS
  Nobody = ""
CHECK_DEADLOCK FALSE
`
  )
  const { message, printed } = yield* runTlc({
    jar,
    dir,
    module: "CheckObserved",
    library: spec,
    workers: 1,
    heapMb: 2048
  })
  const verdicts = new Map(printed.map((text) => {
    const [word, trace, line] = parseValue(text) as readonly [string, number, number]
    return [trace, word === "ACCEPTED" ? 0 : line]
  }))
  if (verdicts.size !== traces.length)
    throw new Error(`TLC has judged ${verdicts.size} of ${traces.length} traces: ${message ?? ""}`)
  return traces.map((_, n) => verdicts.get(n + 1)!)
}, Effect.scoped)

/**
 * Checks that the specification accepts Lockstep's Raft in every state of a model. With `lazy`, observations may also
 * be omitted.
 */
export const watchModel = Effect.fnUntraced(function*(jar: string, model: RaftSpec, lazy: boolean) {
  const files = yield* FileSystem.FileSystem
  const dir = yield* files.makeTempDirectoryScoped({ prefix: "lockstep-watched-" })
  const { cfg, name, tla } = layerOf(model).module
  yield* files.writeFileString(join(dir, `${name}.tla`), tla)
  yield* files.copyFile(join(import.meta.dirname, "Watched.tla"), join(dir, "Watched.tla"))
  // What is checked of the model itself comes after its constants.
  const [constants] = cfg.split(/VIEW|CHECK_DEADLOCK/) as [string]
  yield* files.writeFileString(
    join(dir, "Watched.cfg"),
    `${constants.replace("SPECIFICATION MCSpec", "SPECIFICATION WatchedSpec")}
  Lazy = ${toTla(lazy)}
INVARIANT Accepted
CHECK_DEADLOCK FALSE
`
  )
  return yield* runTlc({ jar, dir, module: "Watched", library: spec, workers: 1, heapMb: 3072 })
}, Effect.scoped)
