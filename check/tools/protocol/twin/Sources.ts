/** What the sources of all functions of a protocol show before any of them has run. */
import type { AnyNode } from "acorn"
import { isComposite, ProtocolError } from "../values/index.ts"
import { isNumbered } from "../values/numbers.ts"
import type { Protocol } from "./Protocol.ts"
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

/** The expressions that a node compares by identity. */
const comparedBy = (node: AnyNode): ReadonlyArray<AnyNode> => {
  if (node.type === "SwitchCase") return node.test ? [node.test] : []
  return node.type === "BinaryExpression" && /^[=!]==?$/.test(node.operator) ? [node.left, node.right] : []
}

export class Sources<S extends object> {
  private readonly known = new Map<object, Source>()
  /** Each source, with the name of the first function of the protocol that reaches it. */
  private readonly all = new Map<Source, string>()

  constructor(protocol: Protocol<S>) {
    for (const [name, user] of functionsOf(protocol)) {
      if (typeof user !== "function") continue
      for (const source of this.of(user).reached) if (!this.all.has(source)) this.all.set(source, name)
    }
  }

  readonly of = (user: object): Source => Source.of(user, this.known)

  refuseLostResults(): void {
    for (const [source, name] of this.all) {
      const lost = lostResultIn(source)
      if (lost !== undefined) throw new ProtocolError(`${name}: ${lost}`)
    }
  }

  /** The first function that compares as in `s.role === Role.Leader`, with an object that `same` has not returned. */
  comparerWithConstant(): string | undefined {
    return this.all.entries().find(([source]) =>
      source.nodes.flatMap(comparedBy).flatMap((node) => source.valuesOf(source.definitionOf(node)))
        .some((value) => isComposite(value) && !isNumbered(value))
    )?.[1]
  }
}
