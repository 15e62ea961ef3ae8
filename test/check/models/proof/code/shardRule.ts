/** A function of a list `xs`, a table `t` and numbers `a` and `b`, read as a rule of src/shards and run by Node. */
import { objectOf, shardRulesOf } from "../../../../../check/models/proof/code/kv/index.ts"
import { eq, number } from "../../../../../check/models/proof/logic/index.ts"
import { merge, setOf } from "../../../../../check/models/proof/symbolic/index.ts"
import type { Value } from "../../../../../check/models/proof/symbolic/index.ts"
import type { Random } from "../../../../../check/tools/support/Random.ts"
import * as Table from "../../../../../src/kv/Table.ts"
import { read } from "../edited.ts"

export interface Input {
  readonly xs: ReadonlyArray<number>
  readonly t: Table.Table<number, number>
  readonly a: number
  readonly b: number
}

/** The list is unsorted, and may have an element twice. */
export const randomInput = (random: Random): Input => {
  const list = (): number[] => Array.from({ length: random.below(5) }, () => random.below(5))
  const t = list().reduce((table, key) => Table.set(table, key, random.below(5)), Table.empty as Input["t"])
  return { xs: list(), t, a: random.below(5), b: random.below(5) }
}

export const inNode = (body: string, input: Input): unknown =>
  new Function("Table", `return ({ xs, t, a, b }) => { ${body} }`)(Table)(input)

const symbolic = ({ a, b, t, xs }: Input): Value =>
  objectOf({
    xs: setOf(xs.map(number)),
    t: {
      kind: "function",
      domain: [setOf(Table.keys(t).map(number))],
      at: (n) =>
        Table.entries(t).reduce((rest: Value, [key, row]) => merge(eq(n!, number(key)), number(row), rest), number(-1))
    },
    a: number(a),
    b: number(b)
  })

/** The body is on line 3 of a made-up module of the shards. */
export const inReader = (body: string): (input: Input) => Value => {
  const text = `import * as Table from "../kv/Table.ts"\nexport const f = ({ xs, t, a, b }) => {\n${body}\n}`
  const rule = shardRulesOf({ read: (path: string) => path === "src/shards/Example.ts" ? text : read(path) })(
    "Example.f"
  )
  return (input) => rule(() => symbolic(input))
}
