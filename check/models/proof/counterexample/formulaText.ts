/** An expression as one line of TLA+. Forms that no condition of the link needs are abridged. */
import type { Binder, Node } from "../tla/index.ts"
import { infix, prefix } from "../tla/operators.ts"

const list = (nodes: ReadonlyArray<Node>): string => nodes.map((node) => formulaText(node)).join(", ")

const binders = (bound: ReadonlyArray<Binder>): string =>
  bound.map(({ name, set }) => `${name} \\in ${formulaText(set)}`).join(", ")

/** `outer`: the precedence of the enclosing operator. */
export const formulaText = (node: Node, outer = 0): string => {
  const bracketed = (precedence: number, text: string) => precedence <= outer && outer > 0 ? `(${text})` : text
  switch (node.t) {
    case "number":
    case "string":
      return JSON.stringify(node.value)
    case "field":
      return `${formulaText(node.of, Infinity)}.${node.name}`
    case "apply":
      return `${formulaText(node.of, Infinity)}[${list(node.args)}]`
    case "set":
      return `{${list(node.items)}}`
    case "tuple":
      return `<<${list(node.items)}>>`
    case "if":
      return bracketed(0, `IF ${formulaText(node.c)} THEN ${formulaText(node.a)} ELSE ${formulaText(node.b)}`)
    case "\\A":
    case "\\E":
      return bracketed(0, `${node.t} ${binders(node.bound)} : ${formulaText(node.body)}`)
    case "call": {
      const { args, name } = node
      const precedence = (args.length === 2 ? infix : prefix).get(name)
      if (precedence === undefined) return args.length === 0 ? name : `${name}(${list(args)})`
      const operands = args.map((arg, n) => {
        const isChain = n === 0 && arg.t === "call" && arg.name === name && name !== "=>"
        return formulaText(arg, isChain ? 0 : args.length === 1 ? Infinity : precedence)
      })
      return bracketed(precedence, args.length === 2 ? operands.join(` ${name} `) : `${name} ${operands[0]}`)
    }
    default:
      return "…"
  }
}
