import { describe, expect, it } from "vitest"
import { compile } from "../../../check/playground/page/engine/compile.ts"
import { link, tracer } from "../../../check/playground/page/engine/link.ts"

type Exports = { readonly Rule: (...args: Array<unknown>) => unknown }

const loaded = (text: string) => {
  const { functions, plain, probed, sites } = compile("Rule.ts", text)
  const probes = tracer()
  const [withProbes, without] = [link({ api: probed }, probes), link({ api: plain })] as unknown as [Exports, Exports]
  /** The sites of the first call that were reached, without its statements. */
  const seen = (...args: Array<unknown>) =>
    [...probes.record(() => withProbes.Rule(...args)).calls[0]?.seen ?? []].flatMap(([n, value]) =>
      sites[n] === undefined || sites[n].kind === "statement"
        ? []
        : [[text.slice(sites[n].start, sites[n].end), value]]
    )
  return { functions, probes, seen, withProbes, without }
}

describe("A compiled rule", () => {
  it.each([
    ["annotations", "export const Rule = (a: 3, b?: 4): number => { const c: 3 = a; return c + (b ?? 4) }"],
    ["casts", "export const Rule = (a: unknown) => [a as number][0]! + (4 satisfies number)"],
    ["type parameters", "const id = <A extends number>(a: A): A => a\nexport const Rule = (a: 3) => id<3>(a) + 4"],
    ["type declarations", "interface A { n: 4 }\ntype B = A\nexport const Rule = (a, { n }: B = { n: 4 }) => a + n"],
    ["no semicolons", "export const Rule = (a) => {\nlet n = a\nif (n < 0) return 0\nelse n++\nreturn n + 3\n}"],
    ["a switch", "export const Rule = (a) => {\nswitch (a) {\ncase 2:\ncase 3:\nreturn 7\n}\n}"],
    ["loops", "export const Rule = (a) => {\nfor (const n of [1, 2]) a += n\nwhile (a < 7) a++\nreturn a\n}"]
  ])("with %s has the same result with and without probes", (_, text) => {
    const { withProbes, without } = loaded(text)
    expect([withProbes.Rule(3), without.Rule(3)]).toEqual([7, 7])
  })

  it("reports the value of each condition that was evaluated, and of each local name", () => {
    const { seen } = loaded("export const Rule = (a) => {\n  const b = a + 1\n  return b > 2 && a < 9 ? 1 : 0\n}")
    expect(seen(0)).toEqual([["a + 1", 1], ["b > 2", false], ["0", 0]])
    expect(seen(2)).toEqual([["a + 1", 3], ["b > 2", true], ["a < 9", true], ["1", 1]])
  })

  it("reports a result that is a comparison as a condition", () =>
    expect(loaded("export const Rule = (a: number) => a === 1").seen(2)).toEqual([["a === 1", false]]))

  it("records nested calls with their arguments and results", () => {
    const { probes, withProbes } = loaded("const twice = (a) => 2 * a\nexport const Rule = (a) => twice(a) + 1")
    expect(probes.record(() => withProbes.Rule(5)).calls).toMatchObject([
      { name: "Rule", depth: 0, args: [5], result: 11 },
      { name: "twice", depth: 1, args: [5], result: 10 }
    ])
  })

  it.each([
    ["throws", "  const b = a.x.y", /^Rule\.ts:3: Cannot read/],
    ["loops for ever", "  while (true);", /^Rule\.ts:3: the rule does not terminate$/],
    ["loops for ever in a callback", "  a.map(() => { for (;;); })", /^Rule\.ts:3: the rule does not terminate$/],
    ["calls itself for ever", "  return Rule(a)", /^Rule\.ts:[23]: Maximum call stack/]
  ])("that %s fails with its file and line, and can be called again", (_, line, error) => {
    const { withProbes } = loaded(`\nexport const Rule = (a) => { if (a === 0) return 0\n${line}\n}`)
    expect(() => withProbes.Rule([1])).toThrow(error)
    expect(withProbes.Rule(0)).toBe(0)
  })

  it("is refused with its file and line if it cannot be parsed", () => {
    expect(() => compile("Rule.ts", "const a = 1\nconst b = = 2")).toThrow(/^Rule\.ts:2: Unexpected token$/)
    expect(() => compile("Rule.ts", "\n\nexport default 1")).toThrow(/^Rule\.ts:3: a rule file can only export/)
  })
})
