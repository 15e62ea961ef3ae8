/** What the sources of all functions of a protocol show before any of them has run. */
import type { AnyNode } from "acorn"
import { isComposite, ProtocolError } from "../values/index.ts"
import { isNumbered } from "../values/numbers.ts"
import type { Protocol } from "./Protocol.ts"
import { readsByName } from "./readsByName.ts"
import { lostResultIn } from "./Returns.ts"
import { Source } from "./Source.ts"
import { methodOf, ownNodesIn } from "./syntax.ts"
import type { Risks } from "./UserFunction.ts"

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

const positional = /^(at|find|findIndex|findLast|findLastIndex|indexOf|join|next|pop|shift|slice|stringify)$/

/** Whether a node takes a part by its position, as `[...set][0]` and `const [first] = set` do. */
const picks = (node: AnyNode): boolean =>
  positional.test(methodOf(node) ?? "")
  || node.type === "VariableDeclarator" && node.id.type === "ArrayPattern" && Boolean(node.init)
  || node.type === "ForOfStatement" && ownNodesIn(node).some(({ type }) => /^(Break|Return)/.test(type))
  || node.type === "MemberExpression" && node.computed
    && (node.property.type === "Literal" || /^(Array|Call)Expression$/.test(node.object.type))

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

  /** The risks of functions whose first one or two parameters are states. */
  risksOf(users: ReadonlyArray<object>, states: 1 | 2): Risks {
    const sources = users.map(this.of)
    return {
      mayMisspell: sources.some(({ code }) =>
        [0, 1].slice(0, states).some((at) => !readsByName(code, at, this.variables))
      ),
      mayReadOrder: sources.some(({ code, reached }) =>
        code === undefined || reached.some(({ nodes }) => nodes.some(picks))
      )
    }
  }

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
