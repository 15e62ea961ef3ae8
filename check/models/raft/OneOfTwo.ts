/**
 * The Raft model in which one of two servers continues alone. Twin of spec/OneOfTwo.tla, whose comments state the
 * assumptions.
 */
import type { Action, Predicate } from "../../tools/explorer/Model.ts"
import { GoOnAlone, IsIndispensable } from "../../../src/raft/Alone.ts"
import type { Message } from "../../../src/raft/Message.ts"
import { entryAt, InForce, lastIndex, Voters } from "../../../src/raft/Server.ts"
import type { Server } from "../../../src/raft/Server.ts"
import { Settle } from "../../../src/raft/World.ts"
import type { Bounds, Ghost } from "../../../src/raft/World.ts"
import { sameEntry } from "./Entry.ts"
import { stateProperties } from "./Properties.ts"

type Property = Predicate<Server, Message, Ghost>

export const GoOnAloneAction = (bounds: Bounds): Action<Server, Message> => ({
  name: "GoOnAloneAction",
  spends: "alone",
  outcomes: (s) => {
    const step = s.role === "follower" ? GoOnAlone(s) : undefined
    return step === undefined ? [] : [{ actor: Settle(bounds, step.server), sends: step.sends }]
  }
})

const LacksNothing: Property = {
  name: "LacksNothing",
  reads: "world",
  holds: ({ actors, ghost: { committed }, left }) =>
    left["alone"] === 0
    || actors.every((s) =>
      !IsIndispensable(s)
      || committed.every(({ entry }, n) =>
        n < s.log.lastIncludedIndex || (n < lastIndex(s.log) && sameEntry(entryAt(s.log, n + 1), entry))
      )
    )
}

/** Who goes on alone changes the voters by itself, whatever change is under way. All else of Raft holds on. */
const ofChanges: ReadonlyArray<string> = ["ChangesAreJoint", "OneChangeAtATime"]

export const oneOfTwoProperties: ReadonlyArray<Property> = [
  ...stateProperties.filter(({ name }) => !ofChanges.includes(name)),
  LacksNothing
]

/** After that, a leader has so many voters, and all of its log is committed. */
const leads = (name: string, voters: number): Property => ({
  name,
  reads: "world",
  holds: ({ actors, left }) =>
    left["alone"] === 0
    && actors.some((s) =>
      s.role === "leader" && Voters(InForce(s)).length === voters && s.commitIndex === lastIndex(s.log)
    )
})

/** The operator's step alone makes one server the only voter, and the other one a learner. */
const OtherIsLearner: Property = {
  name: "OtherIsLearner",
  reads: "world",
  holds: ({ actors, left }) =>
    left["changes"] !== 0 && actors.some((s) => {
      const { learners, voters } = InForce(s)
      return voters.join() === s.id && learners.length === 1 && learners[0] !== s.id
    })
}

/** What models must reach, by name. */
export const oneOfTwoSometimes: ReadonlyMap<string, Property> = new Map(
  [leads("LeadsAlone", 1), leads("OtherIsBack", 2), OtherIsLearner].map((predicate) => [predicate.name, predicate])
)
