/** The shape of a union. The text names the member, because two members may encode different values alike. */
import * as SchemaAST from "effect/SchemaAST"
import type { AST } from "effect/SchemaAST"
import { crc32 } from "node:zlib"
import { isContainer } from "./tokens.ts"
import type { Tree, Writer } from "./tokens.ts"
import { expected, Misfit, unlabelled } from "./walk.ts"
import type { Branch, Shape, Step } from "./walk.ts"

/** The outline of a member. Unlike its position, this stays when a later version adds or reorders members. */
const outlineOf = (ast: AST): string => {
  if (SchemaAST.isSuspend(ast)) return outlineOf(ast.thunk())
  if (!SchemaAST.isObjects(ast)) return ast._tag
  return ast.propertySignatures
    .map(({ name, type }) => `${String(name)}=${SchemaAST.isLiteral(type) ? type.literal : ""}`)
    .sort()
    .join()
}

/** The number of stored fields that a member has, or -1 if a tag differs. The closest member explains a refusal. */
const closeness = (ast: AST, tree: Tree): number => {
  if (SchemaAST.isSuspend(ast)) return closeness(ast.thunk(), tree)
  if (!SchemaAST.isObjects(ast) || !isContainer(tree)) return 0
  let count = 0
  for (const { name, type } of ast.propertySignatures) {
    const at = tree.items.findIndex((item, index) => index % 2 === 0 && item === name)
    if (at < 0) continue
    if (SchemaAST.isLiteral(type) && tree.items[at + 1] !== type.literal) return -1
    count++
  }
  return count
}

interface Member {
  readonly ast: AST
  readonly label: number
}

/** The first of the members that the value fits, if any. Nothing is written. */
function* firstFitting(
  members: ReadonlyArray<Member>,
  value: unknown,
  out: Writer
): Generator<Step, Member | undefined> {
  for (const member of members) {
    out.trials++
    try {
      yield { ast: member.ast, value }
      return member
    } catch (error) {
      if (!(error instanceof Misfit)) throw error
    } finally {
      out.trials--
    }
  }
  return undefined
}

export const unionShape = ({ types }: SchemaAST.Union, shapeOf: (ast: AST) => Shape): Branch => {
  const leaves = types.map(shapeOf).filter((shape) => shape.isLeaf)
  const others = types.filter((ast) => !shapeOf(ast).isLeaf)
  const outlines = others.map((ast) => outlineOf(SchemaAST.toEncoded(ast)))
  const members = others.map((ast, n): Member => {
    const alike = outlines.slice(0, n).filter((outline) => outline === outlines[n])
    return { ast, label: crc32(`${outlines[n]} ${alike.length}`) }
  })
  const isLeafValue = (value: unknown): boolean => leaves.some((leaf) => leaf.accepts(value))
  return {
    accepts: (value) => isLeafValue(value) || members.some(({ ast }) => shapeOf(ast).accepts(value)),
    *write(value, out) {
      if (isLeafValue(value)) return out.primitive(value as string)
      const candidates = members.length === 1 ? members : members.filter(({ ast }) => shapeOf(ast).accepts(value))
      if (candidates.length === 0) throw expected("a member of the union", value)
      const tried = candidates.length > 1 ? yield* firstFitting(candidates.slice(0, -1), value, out) : undefined
      // A second walk within another union's trial would double the time at each level.
      if (tried !== undefined && out.trials > 0) return undefined
      const { ast, label } = tried ?? candidates.at(-1)!
      if (out.isCanonical) return yield { ast, value }
      out.open("member")
      out.primitive(label)
      yield { ast, value }
      return out.close()
    },
    *read(tree) {
      const [label, value] = isContainer(tree) && tree.kind === "member" ? tree.items : [undefined, tree]
      const named = members.find((member) => member.label === label)
      if (named === undefined && isLeafValue(unlabelled(value))) return unlabelled(value)
      const refusals: Array<{ readonly misfit: Misfit; readonly rank: number }> = []
      // A text from another version of the Schema may fit another member than the one that it names.
      for (const { ast } of named === undefined ? members : [named, ...members.filter((other) => other !== named)]) {
        try {
          return yield { ast, value }
        } catch (error) {
          if (!(error instanceof Misfit)) throw error
          refusals.push({ misfit: error, rank: closeness(SchemaAST.toEncoded(ast), unlabelled(value)) })
        }
      }
      refusals.sort((a, b) => b.rank - a.rank || b.misfit.keys.length - a.misfit.keys.length)
      throw refusals[0]?.misfit ?? new Misfit("expected a member of the union")
    }
  }
}
