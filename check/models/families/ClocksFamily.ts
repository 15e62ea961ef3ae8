/** The models of spec/Clocks.tla: leases and their clocks. */
import type { Server } from "../../../src/raft/Server.ts"
import { ClockedActions, ClockedInit, clockedProperties, clockedSometimes, mail } from "../raft/Clocks.ts"
import type { ClockedWorld } from "../raft/Clocks.ts"
import { clocksWording } from "../scenarios/steps/clocks.ts"
import { stateLine } from "../scenarios/story/Notation.ts"
import { stringSet } from "../table/Module.ts"
import type { Module } from "../table/Module.ts"
import type { ClocksSpec } from "../table/Table.ts"
import { budget, most, restarts } from "./Bound.ts"
import { decodeWorld } from "./Decode.ts"
import { fieldsOf } from "./Family.ts"
import type { Family, Outline, Variables } from "./Family.ts"
import { extensionModule, messageLine, raftRoot } from "./RaftExtension.ts"
import { leftOf, worldBounds } from "./RaftModel.ts"
import type { RaftWorld } from "./RaftModel.ts"

const clocksModule = (spec: ClocksSpec, root: RaftWorld, outline: Outline): Module => {
  const module = extensionModule(spec, root, outline, {
    extends: "Clocks",
    init: "ClockedInit",
    vars: "cvars",
    variables: ["clock", "silence"],
    definitions: `MCApart == {${spec.apart.map(stringSet).join(", ")}}\n`
  })
  const constants = [
    `  ElectionTimeout = ${spec.electionTimeout}`,
    `  Drift = ${spec.drift}`,
    `  End = ${spec.end}`,
    "  Apart <- MCApart"
  ]
  return { ...module, cfg: module.cfg.replace("VIEW MCView", `${constants.join("\n")}\nVIEW MCView`) }
}

const decode = (spec: ClocksSpec, variables: Variables): ClockedWorld => {
  const { actors, ghost, messages } = decodeWorld(variables, spec.settings)
  const ticks = fieldsOf<Pick<ClockedWorld, "clock" | "silence">>(variables, ["clock", "silence"])
  return { servers: Object.fromEntries(actors.map((s) => [s.id, s])), messages: mail(messages), ghost, ...ticks }
}

const serverLine = ({ clock, silence }: ClockedWorld, s: Server): string => {
  const quiet = silence[s.id] === 0 ? "" : `, silent for ${silence[s.id]}`
  const rounds = Object.entries(s.answered).map(([j, round]) => `${j}@${round}`).join(" ")
  return `${stateLine(s)} at ${clock[s.id]}${quiet}${rounds === "" ? "" : `, answered by ${rounds}`}`
}

const lines = (w: ClockedWorld): ReadonlyArray<string> => [
  ...Object.values(w.servers).map((s) => serverLine(w, s)),
  ...w.messages.map(messageLine),
  `committed: ${w.ghost.committed.length}`
]

export const clocks: Family<ClocksSpec, ClockedWorld> = {
  bounds: {
    heartbeats: budget("heartbeats", "heartbeats"),
    restarts: budget("restarts", restarts),
    lease: {
      about: "length of a leader's read lease in ticks",
      least: 0,
      most,
      of: ({ settings }) => settings.lease ?? 0,
      set: (spec, to) => ({ ...spec, settings: { ...spec.settings, lease: to } })
    }
  },
  define: (spec) => {
    const root = raftRoot(spec)
    const { apart, drift, electionTimeout, end } = spec
    const bounds = { ...worldBounds(spec), electionTimeout, drift, end, apart }
    return {
      actor: "servers",
      init: ClockedInit(root.actors, root.messages, root.ghost),
      left: leftOf(spec),
      moves: root.actors.flatMap(({ id }) =>
        ClockedActions.map((action) => ({ ...action, by: id, next: (w) => action.outcomes(bounds, w, id) }))
      ),
      properties: clockedProperties,
      sometimes: clockedSometimes,
      module: (outline) => clocksModule(spec, root, outline),
      decode: (variables) => decode(spec, variables),
      lines,
      wording: clocksWording(spec)
    }
  }
}
