/** `CHOOSE` and `SelectSeq`. Their results have no formula, so each is a Skolem symbol with a definition. */
import { and, described, eq, forall, implies, le, not, number, some, symbol, TRUE, word } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { refuse } from "../tla/index.ts"
import { image, sequence } from "./collections.ts"
import { field } from "./records.ts"
import { asArgument, exists, filter, range } from "./sets.ts"
import { asTerm, isRecord, isTerm, kindOf, mapFields } from "./Value.ts"
import type { Sequence, Sets, Value } from "./Value.ts"

/** A formula that determines the value, for the key of a Skolem symbol. No query contains it. */
export const fingerprint = (v: Value): Term => {
  const of = (kind: string, ...parts: Term[]): Term => symbol(`fingerprint.${kind}`, parts, "Bool")
  if (isTerm(v)) return of("term", v)
  switch (v.kind) {
    case "record":
      return of("record", ...Object.entries(v.fields).flatMap(([name, part]) => [word(name), fingerprint(part())]))
    case "set":
      return of("set", v.all(fingerprint))
    case "either":
      return of("either", v.c, fingerprint(v.a), fingerprint(v.b))
    case "function":
      if (v.domain.length > 1) refuse("a function of several arguments is not translated here")
      return of("function", v.domain[0]!.all((x) => of("row", asArgument(x), fingerprint(v.at(asArgument(x))))))
  }
}

/** Some element of a set of simple values or of records. Each field is known only to be that of some element. */
export const chosen = (set: Sets): Value => {
  const samples: Value[] = []
  set.all((x) => (samples.push(x), TRUE))
  const key = fingerprint(set)
  const part = (path: readonly string[]): Value => {
    const of = (x: Value): Value => path.reduce(field, x)
    const sample = of(samples[0] ?? refuse("CHOOSE finds no element"))
    if (isRecord(sample)) return mapFields(sample.fields, (_, name) => part([...path, name]))
    if (!isTerm(sample)) refuse(`CHOOSE of ${kindOf(sample)} is not translated`)
    const isPart = (v: Term): Term => implies(exists(set, () => TRUE), exists(set, (x) => eq(asTerm(of(x)), v)))
    return described("chosen", sample.sort, [key, ...path.map(word)], isPart)
  }
  return part([])
}

/** The elements that pass a test, in their order. `from` maps their indexes to the old ones, and `to` back. */
export const selected = (whole: Sequence, keeps: (x: Value) => Term): Sequence => {
  if (whole.most === 0) return whole
  const indexes = range(number(1), whole.length)
  const isKept = (n: Term): Term => and(indexes.has(n), keeps(whole.at(n)))
  const index = (name: string, length: Term, n: Term): Term =>
    symbol(`${length.op}.${name}`, [...length.args, n], "Int")
  const length = some("selected", "Int", [forall("Int", isKept)], (length) => {
    const [from, to] = [(k: Term): Term => index("from", length, k), (n: Term): Term => index("to", length, n)]
    const isIndex = range(number(1), length).has
    const isBefore = (a: Term, b: Term): Term => not(le(b, a))
    return and(
      le(number(0), length),
      forall("Int", (k) => implies(isIndex(k), and(isKept(from(k)), eq(to(from(k)), k)))),
      forall("Int", (n) => implies(isKept(n), and(isIndex(to(n)), eq(from(to(n)), n)))),
      forall(
        "Int",
        (a) => forall("Int", (b) => implies(and(isIndex(a), isIndex(b), isBefore(a, b)), isBefore(from(a), from(b))))
      )
    )
  })
  return sequence(length, (k) => whole.at(index("from", length, k)), {
    elements: whole.elements && filter(whole.elements, keeps)
  })
}

/** The set of a sequence's elements. */
export const elementsOf = (s: Sequence): Sets => s.elements ?? image(s.domain[0]!, (n) => s.at(asTerm(n)))
