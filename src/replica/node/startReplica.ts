/** A node over any `Storage` and `Transport`. The simulator runs a user's machine through this function. */
import * as Effect from "effect/Effect"
import type { ServerId } from "../../raft/Server.ts"
import type { Configuration } from "../../shell/Configuration.ts"
import { replicate } from "../../shell/replica/Replica.ts"
import { Transport } from "../../shell/Transport.ts"
import type { StateMachine } from "../machine/StateMachine.ts"
import { hostedMachine } from "../machine/hostedMachine.ts"
import { withVersions } from "../versions/withVersions.ts"
import { makeNode } from "./makeNode.ts"
import type { NodeOptions } from "./makeNode.ts"

export const startReplica = Effect.fnUntraced(function*<State, Command, Result>(
  machine: StateMachine<State, Command, Result>,
  id: ServerId,
  configuration: Configuration,
  options?: NodeOptions
) {
  const mail = (yield* Transport).mail ?? (yield* Effect.die(new TypeError("the transport has no mail")))
  const replica = yield* withVersions(machine, yield* replicate(hostedMachine(machine), id, configuration), mail)
  return { node: yield* makeNode(machine, replica, mail, options), replica }
})
