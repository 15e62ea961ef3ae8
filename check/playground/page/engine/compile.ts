/** Compiles the TypeScript of a rule file to a CommonJS module. One parse serves to strip types and to add probes. */
import { tsPlugin } from "@sveltejs/acorn-typescript"
import { Parser } from "acorn"
import type { AnyNode, ImportDeclaration, MemberExpression, Node, Program, VariableDeclaration } from "acorn"

/** A part of a file's text. */
export interface Range {
  readonly start: number
  readonly end: number
}

/**
 * A place with a probe, in the body of a top-level function. `test`: a condition, or an operand of `&&` or `||`.
 * `value`: the value of the local `name`. `arm`: a branch of `? :`. `statement`: only shows that it was reached.
 */
export interface Site extends Range {
  readonly kind: "test" | "value" | "arm" | "statement"
  readonly name?: string
  readonly isInLoop?: boolean
}

export interface Sites {
  readonly sites: ReadonlyArray<Site>
  /** The top-level functions by name, from `export` or `const` to the end of the body. */
  readonly functions: Readonly<Record<string, Range>>
}

export interface Compiled extends Sites {
  readonly plain: string
  readonly probed: string
}

/** Code that is added to the probes of an edited file. Each function gets a node's code, and returns what replaces it. */
export interface Checks {
  readonly prelude: string
  /** For the object whose field is read. */
  readonly object: (read: MemberExpression, code: string) => string
  /** For a top-level function. */
  readonly rule: (rule: AnyNode, name: string, code: string) => string
}

const parser = Parser.extend(tsPlugin())

export const lineOf = (node: Node): number => node.loc?.start.line ?? 0
const isNode = (value: unknown): value is AnyNode =>
  typeof value === "object" && value !== null && "type" in value && "start" in value
export const childrenOf = (node: Node): Array<AnyNode> =>
  Object.values(node).flat().filter(isNode).toSorted((a, b) => a.start - b.start || b.end - a.end)
const isLogic = (node: AnyNode): boolean =>
  node.type === "ParenthesizedExpression"
    ? isLogic(node.expression)
    : node.type === "LogicalExpression" && node.operator !== "??"
const isType = (node: Node): boolean =>
  ("importKind" in node && node.importKind === "type") || ("exportKind" in node && node.exportKind === "type")

export const parse = (file: string, text: string): Program => {
  try {
    return parser.parse(text, { sourceType: "module", ecmaVersion: "latest", locations: true, preserveParens: true })
  } catch (error) {
    const { loc, message } = error as SyntaxError & { readonly loc?: { readonly line: number } }
    throw new Error(`${file}:${loc?.line ?? 1}: ${message.replace(/ \(\d+:\d+\)$/, "")}`, { cause: error })
  }
}

const requireOf = ({ source, specifiers }: ImportDeclaration): string =>
  specifiers.filter((specifier) => !isType(specifier)).map((specifier) => {
    const field = specifier.type === "ImportSpecifier" && specifier.imported.type === "Identifier"
      ? `.${specifier.imported.name}`
      : ""
    return `const ${specifier.local.name}=require(${source.raw})${field};`
  }).join("")

const generate = (
  file: string,
  text: string,
  program: Program,
  hasProbes: boolean,
  checks?: Checks
): Sites & { code: string } => {
  const sites: Array<Site> = []
  const functions: Record<string, Range> = {}
  let loopEnd = 0
  let chainEnd = 0

  /** The node's text, with each child replaced. */
  const copy = (node: Node, each: (child: AnyNode) => string): string => {
    let [out, at] = ["", node.start]
    for (const child of childrenOf(node)) {
      if (child.start < at) continue
      out += text.slice(at, child.start) + each(child)
      at = child.end
    }
    return out + text.slice(at, node.end)
  }

  const probe = ({ start, end, loc }: Node, site: Omit<Site, keyof Range>): string =>
    `$probe.at(${sites.push({ start, end, isInLoop: start < loopEnd, ...site }) - 1},${loc?.start.line}`

  /** A function's result is a condition if it is a comparison. */
  const returned = (node: AnyNode, depth: number): string =>
    hasProbes && depth === 1 && node.type === "BinaryExpression" && /^([=!]==|[<>]=?)$/.test(node.operator)
      ? ` ${probe(node, { kind: "test" })},${emit(node, depth)})`
      : emit(node, depth)

  /** `depth` counts the functions around the node. Inner functions run many times in a call, and get no probes. */
  const emit = (node: AnyNode, depth: number): string => {
    const isProbed = hasProbes && depth === 1
    const plain = (child: AnyNode): string => emit(child, depth)
    const probed = (child: AnyNode, site: Omit<Site, keyof Range>): string =>
      isProbed ? `${probe(child, site)},(${plain(child)}))` : plain(child)
    const test = (child: AnyNode): string => isLogic(child) ? plain(child) : probed(child, { kind: "test" })
    const statement = (child: AnyNode): string =>
      `${isProbed ? `${probe(child, { kind: "statement" })});` : ""}${plain(child)};`

    if (/^TS(As|Satisfies|NonNull|Instantiation)Expression$/.test(node.type)) return plain(childrenOf(node)[0] ?? node)
    if (node.type.startsWith("TS")) return ""
    switch (node.type) {
      case "Identifier":
        return node.name
      case "ArrowFunctionExpression":
        return `(${node.params.map((param) => emit(param, depth + 1)).join(",")})=>${returned(node.body, depth + 1)}`
      case "ReturnStatement":
        return copy(node, (child) => returned(child, depth))
      case "FunctionDeclaration":
      case "FunctionExpression":
        return copy(node, (child) => emit(child, depth + 2))
      case "BlockStatement":
        return copy(node, statement)
      case "SwitchCase":
        return copy(node, (child) => child === node.test ? plain(child) : statement(child))
      case "VariableDeclarator":
        return copy(node, (child) =>
          child === node.init && node.id.type === "Identifier"
            ? probed(child, { kind: "value", name: node.id.name })
            : plain(child))
      case "IfStatement":
        return copy(node, (child) => child === node.test ? test(child) : `{${statement(child)}}`)
      case "WhileStatement":
      case "DoWhileStatement":
      case "ForStatement":
      case "ForInStatement":
      case "ForOfStatement":
        loopEnd = Math.max(loopEnd, node.end)
        return copy(node, (child) => {
          if (child === node.body && hasProbes) return `{$probe.turn(${lineOf(node)});${plain(child)}}`
          return "test" in node && child === node.test ? test(child) : plain(child)
        })
      case "ChainExpression":
        // A call around a part of `a?.b.c` would end the chain early.
        chainEnd = Math.max(chainEnd, node.end)
        return copy(node, plain)
      case "MemberExpression": {
        const isChecked = checks !== undefined && node.start >= chainEnd
        return copy(
          node,
          (child) => isChecked && child === node.object ? checks.object(node, plain(child)) : plain(child)
        )
      }
      case "ConditionalExpression":
        return copy(node, (child) => child === node.test ? test(child) : probed(child, { kind: "arm" }))
      case "LogicalExpression":
        return copy(node, node.operator === "??" ? plain : test)
      default:
        return copy(node, plain)
    }
  }

  const declare = ({ declarations, kind }: VariableDeclaration, whole: Node, isExported: boolean): string =>
    declarations.map((declarator) => {
      const { id, init } = declarator
      if (id.type !== "Identifier") return `${kind} ${emit(declarator, 0)};`
      const exported = isExported ? `exports.${id.name}=${id.name};` : ""
      if (init?.type !== "ArrowFunctionExpression") return `${kind} ${emit(declarator, 0)};${exported}`
      functions[id.name] = { start: whole.start, end: whole.end }
      const code = emit(init, 0)
      const checked = checks?.rule(init, id.name, code) ?? code
      const rule = hasProbes ? `$probe.rule("${file}","${id.name}",${lineOf(whole)},${checked})` : code
      return `${kind} ${id.name}=${rule};${exported}`
    }).join("")

  const topLevel = (node: AnyNode): string => {
    if (isType(node)) return ""
    if (node.type === "ImportDeclaration") return requireOf(node)
    if (node.type === "VariableDeclaration") return declare(node, node, false)
    if (!node.type.startsWith("Export")) return `${emit(node, 0)};`
    if (node.type === "ExportNamedDeclaration" && node.declaration?.type === "VariableDeclaration") {
      return declare(node.declaration, node, true)
    }
    throw new Error(`${file}:${lineOf(node)}: a rule file can only export types and constants`)
  }

  return { code: (checks?.prelude ?? "") + program.body.map(topLevel).join("\n"), sites, functions }
}

/** Throws an error that begins with `file:line` if the text cannot be parsed. */
export const compile = (file: string, text: string, checks?: Checks): Compiled => {
  const program = parse(file, text)
  const { code, functions, sites } = generate(file, text, program, true, checks)
  let plain: string | undefined
  return {
    probed: code,
    sites,
    functions,
    get plain(): string {
      return plain ??= generate(file, text, program, false).code
    }
  }
}
