/** What the sources of all functions of a protocol show before any of them has run. */
import { ProtocolError } from "../values/index.ts"
import type { Protocol } from "./Protocol.ts"
import { readsByName } from "./readsByName.ts"
import { lostResultIn } from "./Returns.ts"
import { Source } from "./Source.ts"

type Named = readonly [name: string, user: unknown]

const functionsOf = <S extends object>(protocol: Protocol<S>): ReadonlyArray<Named> => [
  ...Object.entries(protocol.actions).flatMap(([name, action]) =>
    (typeof action === "function" ? [action] : [action.step, ...action.domains])
      .map((user): Named => [`action ${name}`, user])
  ),
  ...[protocol.always, protocol.sometimes, protocol.everyStep].flatMap((table) => Object.entries(table ?? {})),
  ...Object.entries(protocol.leadsTo ?? {}).flatMap(([name, pair]) => pair.map((user): Named => [name, user])),
  ["within", protocol.within]
]

export class Sources<S extends object> {
  private readonly known = new Map<object, Source>()
  /** Each source, with the name of the first function of the protocol that reaches it. */
  private readonly all = new Map<Source, string>()
  private readonly variables: ReadonlyArray<string>

  constructor(protocol: Protocol<S>) {
    this.variables = Object.keys(protocol.init[0]!)
    for (const [name, user] of functionsOf(protocol)) {
      if (typeof user !== "function") continue
      for (const source of this.of(user).reached) if (!this.all.has(source)) this.all.set(source, name)
    }
  }

  readonly of = (user: object): Source => Source.of(user, this.known)

  /** False if the sources prove that functions, whose first one or two parameters are states, read only variables. */
  mayMisspell(users: ReadonlyArray<object>, states: 1 | 2): boolean {
    return users.some((user) =>
      [0, 1].slice(0, states).some((at) => !readsByName(this.of(user).code, at, this.variables))
    )
  }

  refuseLostResults(): void {
    for (const [source, name] of this.all) {
      const lost = lostResultIn(source)
      if (lost !== undefined) throw new ProtocolError(`${name}: ${lost}`)
    }
  }
}
