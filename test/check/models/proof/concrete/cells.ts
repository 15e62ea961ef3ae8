/** The intended meaning of the constants of spec/proof/Swaps.tla, on the values of the concrete evaluator. */
import { asFunction, FunctionValue, setOf } from "../../../../../check/models/proof/concrete/index.ts"
import { numberIn } from "../../../../../src/kv/Map.ts"

export const absent = "absent"

const pairsFor = (pairs = [], key) => pairs.filter(([other]) => other === key).map(([, said]) => said)
const orNull = (x) => x === absent ? null : x

const sum = (op, value) => {
  const [by, before] = [numberIn(op.value), numberIn(orNull(value))]
  return by === null || before === null ? null : `${by + before}`
}

const Written = (op, key, value) => {
  switch (op.op) {
    case "swap":
      return [value, ...pairsFor(op.to, key)].at(-1) ?? absent
    case "put":
      return op.value
    case "append":
      return `${orNull(value) ?? ""}${op.value}`
    case "add":
      return sum(op, value) ?? value
    case "lock":
      return value === absent ? op.token : value
    case "cas":
      return orNull(value) === op.from ? op.to ?? absent : value
    default:
      return absent
  }
}

const EndAfter = (op, key, { end, value }, time) => {
  if (op.op === "lock") return value === absent ? time + op.lease : end
  const life = pairsFor(op.lives, key).at(-1)
  const isNew = op.op === "swap"
    ? pairsFor(op.to, key).length > 0
    : op.op === "put" || (op.op === "cas" && orNull(value) === op.from)
  if (Written(op, key, value) === absent || (life === undefined && isNew)) return absent
  return typeof life === "number" ? time + life : end
}

const answers = {
  get: (_, value) => orNull(value),
  add: sum,
  lock: (op, value) => value === absent ? op.token : null,
  cas: (op, value) => orNull(value) === op.from,
  delete: (_, value) => value !== absent
}

export const cellMeanings = (keys) => ({
  Nil: () => null,
  Key: () => setOf(keys),
  Absent: () => absent,
  Null: () => null,
  ValueIn: (data, key) => asFunction(data).at([key]) ?? absent,
  EndIn: (ends, key) => asFunction(ends).domains[0].has(key) ? asFunction(ends).at([key]) : absent,
  IsOverdue: (end, time) => end !== absent && end < time,
  IsYes: (response) => response === true,
  WritesOf: ({ lives, to }) => ({ op: "swap", from: [], to, lives }),
  Written,
  EndAfter,
  Accepts: (op, key, { end, value }) =>
    pairsFor(op.from, key).every((said) => said === orNull(value))
    && pairsFor(op.until, key).every((said) => said === orNull(end))
    && (pairsFor(op.lives, key).length === 0 || Written(op, key, value) !== absent),
  Answers: (op, value, response) =>
    op.op === "remove"
      ? Number(response) >= Number(value !== absent)
      : response === (answers[op.op]?.(op, value) ?? null),
  ToString: (n) => String(n),
  "\\o": (a, b) => a.concat(b),
  ":>": (key, value) => new FunctionValue([setOf([key])], () => value)
})

/** A swap of some of these keys, which may name a key twice. */
export const randomSwap = (random, keys, percent = 40) => {
  const pairs = (values) =>
    [...keys, keys[0]].filter(() => random.percent(percent)).map((key) => [key, random.of(values)])
  return {
    op: "swap",
    from: pairs(["1", "x", null]),
    to: pairs(["1", "x", null]),
    lives: pairs([2, null]),
    until: pairs([3, null])
  }
}

export const randomOperation = (random, keys) => {
  const [key, value] = [random.of(keys), random.of(["1", "x"])]
  return random.of([
    ...["get", "delete"].map((op) => ({ op, key })),
    ...["put", "append", "add"].map((op) => ({ op, key, value })),
    { op: "cas", key, from: random.of(["1", null]), to: value },
    { op: "cas", key, from: value, to: null },
    { op: "remove", keys: [key, random.of(keys)] },
    { op: "clear" },
    { op: "lock", key, lease: 2, token: "7" },
    ...[10, 20, 40].map((percent) => randomSwap(random, keys, percent))
  ])
}
