/**
 * Random TLA+ expressions with their values. The values are computed here in plain JavaScript, and the text has only
 * the parentheses that TLA+ requires. Nothing is shared with the translator.
 *
 * Types: int, bool, set (a sorted array of numbers), seq (an array of numbers), fun (a Map of numbers) and rec
 * (`{ n: int, s: seq }`).
 */

/** Thrown where TLC would report an error. */
export class Undefined extends Error {}
const fail = () => {
  throw new Undefined()
}

const setOf = (items) => [...new Set(items)].sort((a, b) => a - b)
const range = (from, to) => Array.from({ length: Math.max(0, to - from + 1) }, (_, n) => from + n)
const canonical = (v) => JSON.stringify(v instanceof Map ? [...v] : v)
const same = (a, b) => canonical(a) === canonical(b)

const ATOM = 20
const atom = (text, value) => ({ text, value, level: ATOM })
/** IF, LET and quantifiers extend as far as possible. */
const open = (text, value) => ({ text, value, level: 0 })
const prefix = (level, text, value) => ({ text, value, level })
const within = (level, e) => e.level >= level ? e.text : `(${e.text})`

/** `chains`: the operator may follow itself without parentheses. */
const infix = (op, level, chains, a, b, value) => ({
  text: `${chains && a.op === op ? a.text : within(level + 1, a)} ${op} ${within(level + 1, b)}`,
  op,
  level,
  value
})
const strict = (op, level, chains, a, b, f) => infix(op, level, chains, a, b, (env) => f(a.value(env), b.value(env)))

export const literal = (type, v) =>
  ({
    int: () => `${v}`,
    bool: () => v ? "TRUE" : "FALSE",
    set: () => `{${v.join(", ")}}`,
    seq: () => `<<${v.join(", ")}>>`,
    rec: () => `[n |-> ${v.n}, s |-> <<${v.s.join(", ")}>>]`,
    fun: () => {
      const rows = [...v].map(([k, x]) => `key = ${k} -> ${x} [] `).join("")
      return `[key \\in {${[...v.keys()].join(", ")}} |-> CASE FALSE -> 0 [] ${rows}OTHER -> 0]`
    }
  })[type]()

export const types = ["int", "bool", "set", "seq", "fun", "rec"]
export const inputTypes = { x: "int", y: "int", p: "bool", S: "set", s: "seq", t: "seq" }

export const randomInputs = (random) => {
  const int = () => random.below(5) - 1
  const list = () => Array.from({ length: random.below(4) }, int)
  return { x: int(), y: int(), p: random.percent(50), S: setOf(list()), s: list(), t: [int(), ...list()] }
}

/** An expression of the type: `{ text, value(inputs) }`. */
export const randomExpression = (random, type, depth, names = inputTypes) => {
  const sub = (type, more = {}) => randomExpression(random, type, depth - 1 - random.below(2), { ...names, ...more })
  // Names repeat in sibling scopes and in operator bodies, which provokes capture.
  const v = `v${Object.keys(names).filter((name) => name !== "@").length}`
  const binding = (bodyType, build) => {
    const set = sub("set")
    const body = sub(bodyType, { [v]: "int" })
    const pairs = (env) => set.value(env).map((k) => [k, body.value({ ...env, [v]: k })])
    return build(`${v} \\in ${within(6, set)}`, body, pairs)
  }
  const using = (...signature) => () => signature.at(-1)(...signature.slice(0, -1).map((type) => sub(type)))
  const variables = Object.keys(names).filter((name) => names[name] === type)
  const variable = () => {
    const name = random.percent(50) ? variables.at(-1) : random.of(variables)
    return atom(name, (env) => env[name])
  }
  const at = (s, n) => s[n - 1] ?? fail()
  const element = (f, k) => f.get(k) ?? fail()

  if (depth <= 0 && variables.length > 0 && (type !== "int" || random.percent(70))) return variable()
  const numeral = () => {
    const n = random.below(4)
    return atom(`${n}`, () => n)
  }
  const fun = () =>
    binding("int", (binder, body, pairs) => atom(`[${binder} |-> ${body.text}]`, (env) => new Map(pairs(env))))
  const rec = using(
    "int",
    "seq",
    (n, s) => atom(`[s |-> ${s.text}, n |-> ${n.text}]`, (env) => ({ n: n.value(env), s: s.value(env) }))
  )
  if (depth <= 0) return { int: numeral, fun, rec }[type]()

  const except = (of, path, change) => {
    const e = sub("int", { "@": "int" })
    return atom(
      `[${of.text} EXCEPT !${path} = ${e.text}]`,
      (env) => change(env, of.value(env), (old) => e.value({ ...env, "@": old }))
    )
  }
  const replaced = (s, n, f) => s.map((old, k) => k + 1 === n ? f(old) : old)
  const comparison = (op, f) => using("int", "int", (a, b) => strict(op, 5, false, a, b, f))
  const extreme = (name, f) =>
    using("set", (a) => atom(`${name}(${a.text})`, (env) => a.value(env).length > 0 ? f(...a.value(env)) : fail()))
  const any = random.of(types)

  const forms = {
    int: [
      using("int", "int", (a, b) => strict("+", 10, true, a, b, (a, b) => a + b)),
      using("int", "int", (a, b) => strict("-", 11, true, a, b, (a, b) => a - b)),
      using("int", (a) => strict("*", 13, true, numeral(), a, (a, b) => a * b)),
      using("seq", (s) => atom(`Len(${s.text})`, (env) => s.value(env).length)),
      using("seq", "int", (s, n) => atom(`${within(ATOM, s)}[${n.text}]`, (env) => at(s.value(env), n.value(env)))),
      using(
        "fun",
        "int",
        (f, k) => atom(`${within(ATOM, f)}[${k.text}]`, (env) => element(f.value(env), k.value(env)))
      ),
      using("rec", (r) => atom(`${within(ATOM, r)}.n`, (env) => r.value(env).n)),
      using("seq", (s) => atom(`Head(${s.text})`, (env) => at(s.value(env), 1))),
      // Only a choice among one element has a known result.
      () =>
        binding("bool", (binder, body, pairs) =>
          open(`CHOOSE ${binder} : ${body.text}`, (env) => {
            const found = pairs(env).filter(([, b]) => b)
            return found.length === 1 ? found[0][0] : fail()
          })),
      extreme("Max", Math.max),
      extreme("Min", Math.min)
    ],
    bool: [
      comparison("<", (a, b) => a < b),
      comparison("<=", (a, b) => a <= b),
      comparison(">", (a, b) => a > b),
      comparison(">=", (a, b) => a >= b),
      using(any, any, (a, b) => strict("=", 5, false, a, b, same)),
      using(any, any, (a, b) => strict("#", 5, false, a, b, (a, b) => !same(a, b))),
      using("bool", (a) => prefix(4, `~ ${within(5, a)}`, (env) => !a.value(env))),
      using("bool", "bool", (a, b) => infix("/\\", 3, true, a, b, (env) => a.value(env) && b.value(env))),
      using("bool", "bool", (a, b) => infix("\\/", 3, true, a, b, (env) => a.value(env) || b.value(env))),
      using("bool", "bool", (a, b) => infix("=>", 1, false, a, b, (env) => !a.value(env) || b.value(env))),
      using("bool", "bool", (a, b) => strict("<=>", 2, false, a, b, same)),
      using("int", "set", (a, b) => strict("\\in", 5, false, a, b, (a, b) => b.includes(a))),
      using("int", "set", (a, b) => strict("\\notin", 5, false, a, b, (a, b) => !b.includes(a))),
      using("set", "set", (a, b) => strict("\\subseteq", 5, false, a, b, (a, b) => a.every((k) => b.includes(k)))),
      () =>
        binding(
          "bool",
          (binder, body, pairs) => open(`\\A ${binder} : ${body.text}`, (env) => pairs(env).every(([, b]) => b))
        ),
      () =>
        binding(
          "bool",
          (binder, body, pairs) => open(`\\E ${binder} : ${body.text}`, (env) => pairs(env).some(([, b]) => b))
        )
    ],
    set: [
      using("int", "int", (a, b) => atom(`{${a.text}, ${b.text}}`, (env) => setOf([a.value(env), b.value(env)]))),
      using("int", "int", (a, b) => strict("..", 9, false, a, b, range)),
      using("set", "set", (a, b) => strict("\\cup", 8, true, a, b, (a, b) => setOf([...a, ...b]))),
      using("set", "set", (a, b) => strict("\\cap", 8, true, a, b, (a, b) => a.filter((k) => b.includes(k)))),
      using("set", "set", (a, b) => strict("\\", 8, false, a, b, (a, b) => a.filter((k) => !b.includes(k)))),
      using("seq", (s) => prefix(9, `DOMAIN ${within(ATOM, s)}`, (env) => range(1, s.value(env).length))),
      using("fun", (f) => prefix(9, `DOMAIN ${within(ATOM, f)}`, (env) => [...f.value(env).keys()])),
      () =>
        binding(
          "bool",
          (binder, body, pairs) =>
            atom(`{${binder} : ${body.text}}`, (env) => pairs(env).filter(([, b]) => b).map(([k]) => k))
        ),
      () =>
        binding(
          "int",
          (binder, body, pairs) =>
            atom(`{${within(1, body)} : ${binder}}`, (env) => setOf(pairs(env).map(([, n]) => n)))
        ),
      () =>
        binding(
          "set",
          (binder, body, pairs) =>
            prefix(8, `UNION {${within(1, body)} : ${binder}}`, (env) => setOf(pairs(env).flatMap(([, set]) => set)))
        )
    ],
    seq: [
      using("int", "int", (a, b) => atom(`<<${a.text}, ${b.text}>>`, (env) => [a.value(env), b.value(env)])),
      using("seq", "seq", (a, b) => strict("\\o", 13, true, a, b, (a, b) => [...a, ...b])),
      using("seq", "int", (s, n) => atom(`Append(${s.text}, ${n.text})`, (env) => [...s.value(env), n.value(env)])),
      using(
        "seq",
        "int",
        "int",
        (s, a, b) =>
          atom(
            `SubSeq(${s.text}, ${a.text}, ${b.text})`,
            (env) => range(a.value(env), b.value(env)).map((n) => at(s.value(env), n))
          )
      ),
      using("seq", (s) => atom(`Tail(${s.text})`, (env) => s.value(env).length > 0 ? s.value(env).slice(1) : fail())),
      using("seq", (s) => {
        const keeps = sub("bool", { [v]: "int" })
        return atom(
          `SelectSeq(${s.text}, LAMBDA ${v} : ${keeps.text})`,
          (env) => s.value(env).filter((k) => keeps.value({ ...env, [v]: k }))
        )
      }),
      using("rec", (r) => atom(`${within(ATOM, r)}.s`, (env) => r.value(env).s)),
      using("seq", "int", (s, n) => except(s, `[${n.text}]`, (env, s, f) => replaced(s, n.value(env), f))),
      using("int", (n) => {
        const e = sub("int", { [v]: "int" })
        return atom(
          `[${v} \\in 1 .. ${within(10, n)} |-> ${e.text}]`,
          (env) => range(1, n.value(env)).map((k) => e.value({ ...env, [v]: k }))
        )
      })
    ],
    fun: [
      fun,
      using("int", "int", (k, x) => strict(":>", 7, false, k, x, (k, x) => new Map([[k, x]]))),
      using(
        "fun",
        "int",
        (g, k) =>
          except(
            g,
            `[${k.text}]`,
            (env, g, f) => new Map([...g].map(([key, old]) => [key, key === k.value(env) ? f(old) : old]))
          )
      )
    ],
    rec: [
      rec,
      using("rec", (r) => except(r, ".n", (_, r, f) => ({ ...r, n: f(r.n) }))),
      using(
        "rec",
        "int",
        (r, n) => except(r, `.s[${n.text}]`, (env, r, f) => ({ ...r, s: replaced(r.s, n.value(env), f) }))
      )
    ]
  }
  const anyType = [
    using(
      "bool",
      type,
      type,
      (c, a, b) => open(`IF ${c.text} THEN ${a.text} ELSE ${b.text}`, (env) => (c.value(env) ? a : b).value(env))
    ),
    using(any, (a) => {
      const body = sub(type, { [v]: any })
      const value = (env) => body.value({ ...env, [v]: a.value(env) })
      return random.percent(50)
        ? open(`LET ${v} == ${a.text} IN ${body.text}`, value)
        : open(`LET F${depth}(${v}) == ${body.text} IN F${depth}(${a.text})`, value)
    })
  ]
  return random.of(random.percent(25) ? anyType : forms[type])()
}
