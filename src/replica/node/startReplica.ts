/** A node over any `Storage` and `Transport`. The simulator runs a user's machine through this function. */
import * as Effect from "effect/Effect"
import type { ServerId } from "../../raft/Server.ts"
import type { Configuration } from "../../shell/Configuration.ts"
import { replicate } from "../../shell/replica/Replica.ts"
import { Transport } from "../../shell/Transport.ts"
import type { StateMachine } from "../machine/StateMachine.ts"
import { hostedMachine } from "../machine/hostedMachine.ts"
import { withVersions } from "../versions/withVersions.ts"
import type { Administered } from "./administering.ts"
import { makeNode } from "./makeNode.ts"
import type { NodeOptions } from "./makeNode.ts"

export const startReplica = Effect.fnUntraced(function*<State, Command, Result>(
  machine: StateMachine<State, Command, Result>,
  id: ServerId,
  configuration: Configuration,
  options?: NodeOptions & Pick<Administered, "addresses">
) {
  const mail = (yield* Transport).mail ?? (yield* Effect.die(new TypeError("the transport has no mail")))
  const replica = yield* withVersions(machine, yield* replicate(hostedMachine(machine), id, configuration), mail)
  const addressed = { ...replica, addresses: options?.addresses }
  // A simulated crash closes the scope, and must not wait for calls.
  return { node: yield* makeNode(machine, addressed, mail, { drainTimeout: 0, ...options }), replica }
})
