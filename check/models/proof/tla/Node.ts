/** The syntax tree of TLA+ expressions. */
import type { Place } from "./Untranslatable.ts"

/** `name \in set` */
export interface Binder {
  readonly name: string
  readonly set: Node
}

/** `!.field[index] = value` in an EXCEPT. */
export interface Change {
  readonly path: ReadonlyArray<string | readonly Node[]>
  readonly value: Node
}

export interface Definition {
  readonly name: string
  readonly params: readonly string[]
  readonly body: Node
}

interface Binding<T> {
  readonly t: T
  readonly bound: readonly Binder[]
  readonly body: Node
}

export type Expression =
  | { readonly t: "number"; readonly value: number }
  | { readonly t: "string"; readonly value: string }
  /** A name, or any operator with its operands. Unary minus is named `-.`, and priming `'`. */
  | { readonly t: "call"; readonly name: string; readonly args: readonly Node[] }
  | { readonly t: "tuple"; readonly items: readonly Node[] }
  | { readonly t: "set"; readonly items: readonly Node[] }
  /** Also CASE: the first true guard applies, as in TLC. Without OTHER, the last `b` calls `no case applies`. */
  | { readonly t: "if"; readonly c: Node; readonly a: Node; readonly b: Node }
  | { readonly t: "let"; readonly definitions: readonly Definition[]; readonly body: Node }
  | { readonly t: "lambda"; readonly params: readonly string[]; readonly body: Node }
  | Binding<"\\A">
  | Binding<"\\E">
  | Binding<"CHOOSE">
  /** `{x \in S : body}` */
  | Binding<"filter">
  /** `{body : x \in S}` */
  | Binding<"map">
  /** `[x \in S |-> body]` */
  | Binding<"function">
  | { readonly t: "record"; readonly fields: ReadonlyArray<readonly [name: string, value: Node]> }
  | { readonly t: "field"; readonly of: Node; readonly name: string }
  | { readonly t: "apply"; readonly of: Node; readonly args: readonly Node[] }
  | { readonly t: "except"; readonly of: Node; readonly changes: readonly Change[] }

export type Node = Expression & Place
export type NodeOf<T extends Node["t"]> = Extract<Node, { readonly t: T }>

const withoutPlaces = (node: Node): string =>
  JSON.stringify(node, (key, value: unknown) => key === "file" || key === "line" ? undefined : value)

/** Whether two expressions differ only in their place. */
export const isSameExpression = (a: Node, b: Node): boolean => withoutPlaces(a) === withoutPlaces(b)

/** The operands, if the node applies the named operator. */
export const operandsOf = (node: Node | undefined, name: string): readonly Node[] | undefined =>
  node?.t === "call" && node.name === name ? node.args : undefined
