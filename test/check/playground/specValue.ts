/** Evaluates a part of a TLA+ operator for the arguments with which its TypeScript counterpart was called. */
import { readFileSync } from "node:fs"
import { Evaluator } from "../../../check/models/proof/concrete/Evaluator.ts"
import * as raft from "../../../check/models/proof/concrete/fromCode.ts"
import { setOf } from "../../../check/models/proof/concrete/values.ts"
import type { Value } from "../../../check/models/proof/concrete/values.ts"
import { isSameExpression, Modules, parseExpression } from "../../../check/models/proof/tla/index.ts"
import type { Node } from "../../../check/models/proof/tla/index.ts"
import type { Texts } from "../../../check/playground/Data.ts"
import type { Call } from "../../../check/playground/page/engine/Rules.ts"
import { specFileOf } from "../../../check/playground/ruleFiles.ts"
import type { Server, Settings } from "../../../src/raft/Server.ts"
import { storeConstants, storeValue } from "./storeValue.ts"

const standardModules = new Set(["Naturals", "Integers", "Sequences", "FiniteSets", "TLC"])

const withExtended = (texts: Texts, file: string): Texts => {
  const text = texts[file] ?? readFileSync(new URL(`../../../${file}`, import.meta.url), "utf8")
  const names = /^EXTENDS (.*)/m.exec(text)?.[1]!.split(", ").filter((name) => !standardModules.has(name)) ?? []
  // The parser lacks TLC's `:>` and `@@`. No marked text depends on their values.
  return Object.assign(
    { [file]: text.replaceAll(/:>|@@/g, "\\o") },
    ...names.map((name) => withExtended(texts, `spec/${name}.tla`))
  )
}

const raftValue = (value: unknown, name: string): Value => {
  if (typeof value !== "object" || value === null) return (value ?? (name === "round" ? 0 : null)) as Value
  if (Array.isArray(value)) {
    return name === "entries" ? value.map(raft.entryValue) : name === "values" ? value : setOf(value)
  }
  if ("role" in value) return raft.serverValue(value as never)
  if ("pages" in value) return raft.logValue(value as never)
  if ("source" in value) return raft.messageValue(value as never)
  return "voters" in value ? raft.configurationValue(value as never) : value as Value
}

/** `part` inside the LETs that surround it in `tree`. Quantifiers are left out, so a bound variable has no value. */
const inScope = (tree: unknown, part: Node): Node | undefined => {
  if (typeof tree !== "object" || tree === null) return undefined
  const node = tree as Node
  if (node.t === part.t && isSameExpression(node, part)) return part
  if (node.t === "except" && JSON.stringify(part).includes(`"@"`)) {
    const path = node.changes.find(({ value }) => inScope(value, part))?.path
    // The part becomes the field's new value, which gives `@` its meaning.
    if (path?.length === 1 && typeof path[0] === "string") {
      return { ...node, t: "field", of: { ...node, changes: [{ path, value: part }] }, name: path[0] }
    }
  }
  const body = Object.values(tree).map((child) => inScope(child, part)).find(Boolean)
  return body !== undefined && node.t === "let" ? { ...node, body } : body
}

const memo = <A>(known: Map<string, A>, key: string, make: () => A): A =>
  known.get(key) ?? known.set(key, make()).get(key)!

/** The returned function throws if the text is no expression of the operator, or has no single value in the call. */
export const specValues = (texts: Texts): (call: Call, text: string) => Value => {
  const specs = new Map<string, readonly [Modules, Evaluator]>()
  const parts = new Map<string, Node | undefined>()
  let settings: Settings
  const constants = { ...raft.settingsConstants(() => settings), ...storeConstants }
  return ({ args, file, name }, text) => {
    const [modules, evaluator] = memo(specs, file, () => {
      const parsed = new Modules(withExtended(texts, specFileOf(file)))
      return [parsed, new Evaluator(parsed, constants)] as const
    })
    const { body, params } = modules.get(name)!
    const part = memo(parts, `${file} ${name} ${text}`, () => inScope(body, parseExpression(text)))
    if (part === undefined) throw new Error("the text is no expression of the operator")
    settings = (args[0] as Server).settings
    const convert = file.startsWith("src/raft/") ? raftValue : storeValue
    return evaluator.value(part, Object.fromEntries(params.map((param, n) => [param, convert(args[n], param)])))
  }
}
