/**
 * Stories as TLC replays them: World.tla, held to one course step by step, with every property checked on the way. What the
 * TypeScript did must be what the specification does, or TLC gets stuck there.
 */
import { entriesOf } from "../../raft/Log.ts"
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import { fileURLToPath } from "node:url"
import { settingsText, toTla } from "../../table/Encode.ts"
import { specDirectory } from "../../table/load.ts"
import { bytesOf } from "../../families/RaftModule.ts"
import { stateProperties, stepProperties } from "../../raft/Properties.ts"
import { runTlc, TlcCrashed } from "../../../tools/tlc/Tlc.ts"
import { parseValue } from "../../../tools/tlc/Value.ts"
import { requested } from "../../raft/Actions.ts"
import { InForce, InitServer, NoConfiguration } from "../../../../src/raft/Server.ts"
import { InitGhost } from "../../../../src/raft/World.ts"
import type { Course } from "./Scenario.ts"

/** Where TLC could not follow, or what doesn't hold. */
export interface Stuck {
  /** Position in the courses. */
  readonly course: number
  /** The step, from 1. */
  readonly step: number
  readonly reason: string
}

/** No story is longer. */
const most = 1_000_000

const stepsOf = ({ steps }: Course): string =>
  steps.map(({ after, args, before, label, message, sends }) =>
    toTla({
      action: label,
      server: after.id,
      values: label === "ClientRequestAction" ? requested({ after, args, before }) : [],
      wish: label === "ChangeAction" ? InForce(after) : NoConfiguration,
      to: label === "TransferAction" ? sends[0]!.dest : "",
      messages: message === undefined ? [] : [message],
      after
    })
  ).join(",\n    ")

const local = ["Timeout", "Apply", "Restart", "Snapshot", "FinishChange", "Read", "LeaderContactLost", "CheckQuorum"]

/** The servers of a course; those of others wait to be added, which nobody does. */
const startOf = ({ servers }: Course, ids: ReadonlyArray<string>): string => {
  const start = ids.map((id) => servers.find((s) => s.id === id) ?? InitServer(id, NoConfiguration, servers[0]!.settings))
  return `[${start.map((s) => `${s.id} |-> ${toTla(s)}`).join(", ")}]`
}

/** The module and configuration of courses that have the same settings, each of which starts with its own servers. */
const replayModule = (courses: ReadonlyArray<Course>) => {
  const { applyAlone, servers } = courses[0]!
  const ids = [...new Set(courses.flatMap((course) => course.servers.map(({ id }) => id)))].sort()
  const values = courses.flatMap(({ steps }) => steps.flatMap(({ after }) => entriesOf(after.log).map(({ value }) => value)))
  return {
    tla: `---- MODULE Replay ----
EXTENDS Properties, TLC

RBytes == ${bytesOf(values)}
RSettings == ${settingsText(servers[0]!.settings)}
RRoot ==
  [messages |-> {},
   left |-> [requests |-> ${most}, heartbeats |-> ${most}, restarts |-> ${most}, snapshots |-> ${most},
             changes |-> ${most}, transfers |-> ${most}, reads |-> ${most}],
   ghost |-> ${toTla(InitGhost)}]

Starts == <<
${courses.map((course) => `  ${startOf(course, ids)}`).join(",\n")}
>>

Courses == <<
${courses.map((course) => `  <<${stepsOf(course)}>>`).join(",\n")}
>>

VARIABLES course, at

\\* The step e of a story.
StoryStep(e) ==
${local.map((name) => `  \\/ e.action = "${name}Action" /\\ ${name}Action(e.server)`).join("\n")}
  \\/ /\\ e.action = "ClientRequestAction"
     /\\ Take(e.server, ClientRequest(servers[e.server], e.values))
     /\\ left' = [left EXCEPT !.requests = @ - 1]
  \\/ /\\ e.action = "HeartbeatTimeoutAction"
     /\\ Take(e.server, HeartbeatTimeout(servers[e.server], e.after.round))
     /\\ left' = [left EXCEPT !.heartbeats = @ - 1]
  \\/ /\\ e.action = "ChangeAction"
     /\\ Take(e.server, ChangeMembers(servers[e.server], e.wish.voters[Len(e.wish.voters)], e.wish.learners, {}))
     /\\ left' = [left EXCEPT !.changes = @ - 1]
  \\/ /\\ e.action = "TransferAction"
     /\\ Take(e.server, TransferLeadership(servers[e.server], e.to))
     /\\ left' = [left EXCEPT !.transfers = @ - 1]
  \\/ /\\ \\E m \\in e.messages : m \\in messages /\\ m.dest = e.server /\\ Take(e.server, Handle(servers[e.server], m))
     /\\ UNCHANGED left

RInit ==
  /\\ course \\in DOMAIN Courses
  /\\ at = 0
  /\\ servers = Starts[course]
  /\\ messages = Root.messages
  /\\ left = Root.left
  /\\ ghost = Root.ghost

RNext ==
  /\\ at < Len(Courses[course])
  /\\ LET e == Courses[course][at + 1]
     IN StoryStep(e) /\\ servers'[e.server] = e.after
  /\\ at' = at + 1
  /\\ PrintT(<<course, at'>>)
  /\\ UNCHANGED course

RSpec == RInit /\\ [][RNext]_<<vars, course, at>>
====
`,
    cfg: `SPECIFICATION RSpec
CONSTANTS
  Nil = Nil
  Server = {${ids.map((id) => JSON.stringify(id)).join(", ")}}
  Value = {${toTla("")}}
  Together = 1
  Change = {}
  MaxTerm = ${most}
  ApplyAlone = ${toTla(applyAlone)}
  Prune = FALSE
  Bytes <- RBytes
  Settings <- RSettings
  Root <- RRoot
INVARIANTS
  ${stateProperties.map((p) => p.name).join("\n  ")}
PROPERTIES
  ${stepProperties.map((p) => p.name).join("\n  ")}
  RefinesReplicatedLog
CHECK_DEADLOCK FALSE
`
  }
}

/** Courses that have the same settings and grain, with their positions. */
const alike = (courses: ReadonlyArray<Course>) =>
  Map.groupBy(
    courses.map((course, position) => ({ course, position })),
    ({ course: { applyAlone, servers } }) => JSON.stringify([applyAlone, servers[0]!.settings])
  ).values()

/**
 * Lets TLC follow the courses by the specification in `library`, and says where it can't. `jar`: TLC's (`findJar`). Fails
 * with `TlcCrashed`, and with whatever `runTlc` fails.
 */
export const replayInTlc = Effect.fnUntraced(function*(
  courses: ReadonlyArray<Course>,
  jar: string,
  library: string = fileURLToPath(specDirectory)
) {
  const files = yield* FileSystem.FileSystem
  const stuck: Array<Stuck> = []
  yield* Effect.forEach(alike(courses), (all) => Effect.gen(function*() {
    // What is violated ends TLC's search: the other courses are then followed without that one.
    for (let group = all; group.length > 0;) {
      const { cfg, tla } = replayModule(group.map(({ course }) => course))
      const result = yield* Effect.gen(function*() {
        const dir = yield* files.makeTempDirectoryScoped({ prefix: "lockstep-replay-" })
        yield* files.writeFileString(`${dir}/Replay.tla`, tla)
        yield* files.writeFileString(`${dir}/Replay.cfg`, cfg)
        return yield* runTlc({ jar, dir, module: "Replay", library, workers: 1, brief: true })
      }).pipe(
        Effect.scoped,
        Effect.catchTag("PlatformError", ({ message }) => new TlcCrashed({ message: `TLC's modules: ${message}` }))
      )
      const reached = new Map<number, number>()
      for (const line of result.printed) {
        const [course, at] = parseValue(line) as unknown as readonly [number, number]
        reached.set(course, Math.max(at, reached.get(course) ?? 0))
      }
      if (result.outcome !== "ok") {
        const reason = result.violated ?? result.message ?? result.outcome
        const last = result.counterexample?.states.at(-1)?.variables
        if (last === undefined) return yield* new TlcCrashed({ message: `TLC: ${reason}` })
        // What can't be evaluated is the step after the last.
        const step = Number(last["at"]) + (result.outcome === "error" ? 1 : 0)
        const wrong = group[Number(last["course"]) - 1]!
        stuck.push({ course: wrong.position, step, reason })
        group = group.filter((other) => other !== wrong)
        continue
      }
      group.forEach(({ course, position }, n) => {
        const done = reached.get(n + 1) ?? 0
        const step = course.steps[done]
        if (step === undefined) return
        const reason = `${step.label} of ${step.after.id} is not a step of the specification`
        stuck.push({ course: position, step: done + 1, reason })
      })
      return
    }
  }), { concurrency: 2, discard: true })
  return stuck.toSorted((a, b) => a.course - b.course)
})
