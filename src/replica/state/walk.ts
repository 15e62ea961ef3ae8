/** Walks a value along its Schema, in slices and without recursion, so that neither its size nor its depth matters. */
import type { AST } from "effect/SchemaAST"
import type { Sliced } from "../../raft/Machine.ts"
import { isContainer } from "./tokens.ts"
import type { Container, Kind, Primitive, Tree, Writer } from "./tokens.ts"

/** A part of a value, with its Schema and its place in the value. */
export interface Step {
  readonly ast: AST
  readonly value: unknown
  readonly key?: string | number
}

/** Yields the parts of a value, and gets the result for each, or its `Misfit` as a throw. */
export type Walk = Generator<Step, unknown, unknown>

/** A Schema of primitives. */
export interface Leaf {
  readonly isLeaf: true
  readonly accepts: (value: unknown) => boolean
  readonly refusal: (value: unknown) => Misfit
}

/** How the values of any other Schema are written and read. */
export interface Branch {
  readonly isLeaf?: undefined
  /** A quick test, by which a union selects members. It is true for every value that fits. */
  readonly accepts: (value: unknown) => boolean
  readonly write: (value: unknown, out: Writer) => Walk
  /** `dropsFields`: a stored field that the Schema lacks is left out, instead of being a `Misfit`. */
  readonly read: (tree: Tree, dropsFields?: boolean) => Walk
}

export type Shape = Leaf | Branch

/** A value does not fit its Schema. This is no `Error`, because unions catch it and need no stack trace. */
export class Misfit {
  readonly reason: string
  /** The keys from the value up to the state. */
  readonly keys: Array<string | number> = []

  constructor(reason: string) {
    this.reason = reason
  }
}

const nameOf = (value: unknown): string => {
  if (value === null || value === undefined) return `${value}`
  if (typeof value !== "object") return `a ${typeof value}`
  return `an instance of ${Object.getPrototypeOf(value)?.constructor?.name ?? "no class"}`
}

export const expected = (what: string, value: unknown): Misfit => new Misfit(`expected ${what}, got ${nameOf(value)}`)

export const misfitAt = (key: string, reason: string): Misfit => {
  const misfit = new Misfit(reason)
  misfit.keys.push(key)
  return misfit
}

/** The tree without a union's labels: the Schema that reads it may have no union here. */
export const unlabelled = (tree: Tree): Tree =>
  isContainer(tree) && tree.kind === "member" ? unlabelled(tree.items[1]) : tree

export const isUnfit = (tree: Tree): boolean => {
  const found = unlabelled(tree)
  return isContainer(found) && found.kind === "unfit"
}

export const accepted = (leaf: Leaf, value: unknown): Primitive => {
  if (!leaf.accepts(value)) throw leaf.refusal(value)
  return value as Primitive
}

export const containerIn = (tree: Tree, kind: Kind, other?: Kind): Container => {
  const found = unlabelled(tree)
  if (isContainer(found) && (found.kind === kind || found.kind === other)) return found
  throw new Misfit(`expected a stored ${kind}, got ${isContainer(found) ? `a stored ${found.kind}` : nameOf(found)}`)
}

export interface Visitor {
  readonly shapeOf: (ast: AST, value: unknown) => Shape
  readonly leaf: (shape: Leaf, value: unknown) => unknown
  readonly branch: (shape: Branch, value: unknown) => Walk
  /** Ends a slice early. */
  readonly isFull: () => boolean
}

const stepsInSlice = 1000

/** A cycle leads to any depth, so a search at each power of two finds it. */
const closesCycle = (steps: ReadonlyArray<Step>, { ast, value }: Step): boolean =>
  steps.length >= 64 && (steps.length & (steps.length - 1)) === 0
  && steps.some((step) => step.value === value && step.ast === ast)

export function* walk(root: Step, { branch, isFull, leaf, shapeOf }: Visitor): Sliced<unknown> {
  const steps: Array<Step> = []
  const walks: Array<Walk> = []
  let step: Step | undefined = root
  let result: unknown
  let misfit: Misfit | undefined
  for (let count = 1; step !== undefined || walks.length > 0; count++) {
    if (count % stepsInSlice === 0 || isFull()) yield
    try {
      if (step !== undefined) {
        const shape = shapeOf(step.ast, step.value)
        if (shape.isLeaf) result = leaf(shape, step.value)
        else if (closesCycle(steps, step)) throw new Misfit("the value contains itself")
        else {
          walks.push(branch(shape, step.value))
          steps.push(step)
        }
        step = undefined
        if (walks.length === 0) break
      }
      const thrown = misfit
      misfit = undefined
      const next = thrown === undefined ? walks.at(-1)!.next(result) : walks.at(-1)!.throw(thrown)
      if (next.done === true) {
        result = next.value
        walks.pop()
        steps.pop()
      } else step = next.value
    } catch (error) {
      if (!(error instanceof Misfit)) throw error
      if (step === undefined) walks.pop()
      const { key } = step ?? steps.pop()!
      if (key !== undefined) error.keys.push(key)
      misfit = error
      step = undefined
    }
  }
  if (misfit !== undefined) throw misfit
  return result
}
