/** Writes, reads and hashes a state through its Schema, in slices. */
import * as Hash from "effect/Hash"
import type * as Schema from "effect/Schema"
import { createHash } from "node:crypto"
import type { Sliced } from "../../raft/Machine.ts"
import { freezing } from "./freeze.ts"
import { shapeOf } from "./shapes.ts"
import { parse, Writer } from "./tokens.ts"
import type { Tree } from "./tokens.ts"
import { unfitShape, writingVisitor } from "./unfit.ts"
import { accepted, isUnfit, Misfit, unlabelled, walk } from "./walk.ts"
import type { Step } from "./walk.ts"

export interface StateCodec<State> {
  /**
   * The state as one or more lines of well-formed text, lazily. A field that the Schema lacks, or a value that does not
   * fit, throws an error with its path.
   */
  readonly parts: (state: State) => Iterable<string>
  /** `parts` that marks and keeps what does not fit. It throws only for a value that could not be read back. */
  readonly tolerantParts: (state: State) => Iterable<string>
  /** `restore` without freezing. */
  readonly read: StateCodec<State>["restore"]
  /**
   * Reads the lines of `parts` into a frozen state. It takes no more lines than the state has, and leaves the iterator
   * open. A stored field that the Schema lacks throws, unless `mayDrop`, which is called after the last line, is true.
   */
  readonly restore: (parts: Iterable<string>, mayDrop?: () => boolean) => Sliced<State>
  /**
   * A state and its round trip have the same digest. The order of the entries of a record, a Map or a Set counts,
   * because `apply` can observe it. The order of a struct's fields does not count. An unfit state has a digest too.
   */
  readonly digest: (state: State) => Sliced<string>
  /** The digest of the lines that `select` keeps. It throws for a state that does not fit. */
  readonly fittingDigest: (state: State, select: (lines: Iterable<string>) => Iterable<string>) => Sliced<string>
}

/** Only digests of one format are comparable. It covers Effect's hash function, which orders a HashMap's entries. */
export const digestFormat = `1.${(Hash.hash({ key: ["text", 1, 0.5, 2n, true, null] }) >>> 0).toString(36)}`

const pathOf = ({ keys }: Misfit): string => {
  const steps = keys.toReversed().map((key) =>
    typeof key === "string" && /^[a-z_$][\w$]*$/i.test(key) ? `.${key}` : `[${JSON.stringify(key)}]`
  )
  return `state${steps.slice(0, 20).join("")}${steps.length > 20 ? "..." : ""}`
}

function* explained<A>(subject: string, work: Sliced<A>): Sliced<A> {
  try {
    return yield* work
  } catch (error) {
    if (!(error instanceof Misfit)) throw error
    throw new Error(`${subject} does not fit its Schema at ${pathOf(error)}: ${error.reason}`)
  }
}

function* linesOf(root: Step, out: Writer): Generator<string> {
  for (const _ of explained("the state", walk(root, writingVisitor(out)))) yield* out.drain()
  yield* out.end()
}

function* hashOfLines(lines: Iterable<string>): Sliced<string> {
  const hash = createHash("sha256")
  for (const line of lines) {
    // Where the lines end does not count.
    if (line !== "[]") hash.update(line.slice(1, -1)).update(",")
    yield
  }
  return hash.digest("hex")
}

function* read<State>(ast: Step["ast"], parts: Iterable<string>, mayDrop?: () => boolean): Sliced<State> {
  const value = yield* parse(parts[Symbol.iterator]())
  const dropsFields = mayDrop?.() ?? false
  const reading = walk(
    { ast, value },
    {
      shapeOf: (part, tree) => isUnfit(tree as Tree) ? unfitShape : shapeOf(part),
      leaf: (shape, tree) => accepted(shape, unlabelled(tree as Tree)),
      branch: (shape, tree) => shape.read(tree as Tree, dropsFields),
      isFull: () => false
    }
  )
  return (yield* explained("the stored state", reading)) as State
}

export const stateCodec = <State>({ ast }: Schema.Codec<State, unknown>): StateCodec<State> => ({
  parts: (value) => linesOf({ ast, value }, new Writer(false)),
  tolerantParts: (value) => linesOf({ ast, value }, new Writer(false, true)),
  read: (parts, mayDrop) => read(ast, parts, mayDrop),
  *restore(parts, mayDrop) {
    return yield* freezing(yield* read<State>(ast, parts, mayDrop))
  },
  fittingDigest: (value, select) => hashOfLines(select(linesOf({ ast, value }, new Writer(true)))),
  *digest(value) {
    try {
      return yield* hashOfLines(linesOf({ ast, value }, new Writer(true)))
    } catch {
      // A tolerant walk is slower, so only an unfit state gets one.
      return yield* hashOfLines(linesOf({ ast, value }, new Writer(true, true)))
    }
  }
})
