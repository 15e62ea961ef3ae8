/**
 * Writes a state that does not fit its Schema, for a digest or a backup. Each smallest part that does not fit is marked,
 * and written as `AnyData`. Any other object, and a cycle, can be hashed but not stored.
 */
import { AnyData } from "./AnyData.ts"
import { absent } from "./objects.ts"
import { shapeOf } from "./shapes.ts"
import type { Writer } from "./tokens.ts"
import { accepted, containerIn } from "./walk.ts"
import type { Branch, Shape, Visitor, Walk } from "./walk.ts"

/** A walk follows every path, and a dense graph has too many. */
const maxCycles = 1_000_000

/** What a digest sees of a value that cannot be stored. */
const outlineOf = (value: unknown): unknown => {
  if (typeof value !== "object" || value === null) return typeof value
  if ("toJSON" in value && typeof value.toJSON === "function") return [value.toJSON()]
  return [Object.fromEntries(Object.entries(value)), value instanceof Error ? value.message : ""]
}

export const unfitShape: Branch = {
  accepts: () => true,
  *write(value, out) {
    out.open("unfit")
    out.unfitDepth++
    if (value !== absent) yield { ast: AnyData.ast, value }
    out.unfitDepth--
    out.close()
  },
  *read(tree) {
    const { items } = containerIn(tree, "unfit")
    return items.length === 0 ? absent : yield { ast: AnyData.ast, value: items[0] }
  }
}

/** Writes a value to `out`, which says whether unfit parts are kept. */
export const writingVisitor = (out: Writer): Visitor => {
  const ancestors = new Map<Shape, Map<unknown, number>>()
  let cycles = 0

  function* write(shape: Branch, value: unknown): Walk {
    const start = out.tokens
    try {
      return yield* shape.write(value, out)
    } catch (error) {
      const isInUnfit = out.unfitDepth > 0
      if (!out.isCanonical && (isInUnfit || out.tokens > start)) throw error
      return yield* unfitShape.write(isInUnfit ? outlineOf(value) : value, out)
    }
  }

  function* hash(shape: Branch, value: unknown): Walk {
    const depths = ancestors.get(shape) ?? new Map<unknown, number>()
    if (depths.has(value)) {
      if (++cycles > maxCycles) throw new RangeError("the state has too many cycles")
      return out.primitive(`cycle ${depths.get(value)}`)
    }
    ancestors.set(shape, depths.set(value, depths.size))
    yield* write(shape, value)
    return depths.delete(value)
  }

  return {
    shapeOf: (ast, value) => {
      const shape = shapeOf(ast)
      return shape.isLeaf && out.keepsUnfit && !shape.accepts(value) ? unfitShape : shape
    },
    leaf: (shape, value) => out.primitive(accepted(shape, value)),
    branch: (shape, value) => out.keepsUnfit ? (out.isCanonical ? hash : write)(shape, value) : shape.write(value, out),
    isFull: () => out.isFull
  }
}
