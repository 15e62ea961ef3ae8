// Goal: a handwritten model gets its verdict in the forms that plain JavaScript allows.
import { expect, test } from "vitest"
import {
  checkBoundedStaleness,
  checkLinearizable,
  OnlineChecker,
  OnlineFeed,
  sequential
} from "../../../../../entries/linearizability.ts"

const call = (op, value, time, output = null, key = "k") => ({
  client: 0,
  op,
  key,
  value,
  call: time,
  return: time + 1,
  output
})

test("a step may throw in the initial state, for a call that comes first only in the list", () => {
  const bank = sequential(
    {},
    {
      open: (s, id) => [{ ...s, [id]: { n: 0 } }, null],
      deposit: (s, id) => [{ ...s, [id]: { n: s[id].n + 1 } }, s[id].n + 1]
    }
  )
  const history = [
    ...Array.from({ length: 120 }, (_, n) => call("deposit", "a", 10 + 10 * n, n + 1)),
    { ...call("deposit", "a", 9000), return: null },
    call("open", "a", 0)
  ]
  expect([checkLinearizable(history, bank).verdict, checkBoundedStaleness(history, bank, 5).verdict])
    .toEqual(["ok", "ok"])
})

const register = {
  name: "mine",
  init: 0,
  step: (s, x) => x.op === "write" ? x.value : x.return === null || x.output === s ? s : undefined
}
const reasonWith = (methods, written = 1, read = 2) =>
  checkLinearizable([call("write", written, 0), call("read", null, 2, read)], { ...register, ...methods })
    .keys[0].explanation.reason

test.for([
  ["undefined", { describeState: () => undefined }, "the state was 1"],
  ["an array", { describeState: (s) => ["é", s] }, "the state was é,1"],
  ["undefined for a call", { describe: () => undefined }, "the state was 1"]
])("a description may be %s", ([, methods, words]) => {
  expect(reasonWith(methods)).toContain(words)
})

test("a reason shows where an output differs from a state that the model describes", () => {
  const document = (n) => `${"a".repeat(40)}${n}${"z".repeat(40)}`
  expect(reasonWith({ describeState: (s) => JSON.stringify(s) }, document(1), document(2)))
    .toMatch(/#1 and the state first differ at character 42: #1 has …a+2z+…, and the state has …a+1z+…/)
})

test("a reason names no difference between an output and a state with the same text", () => {
  const text = "a".repeat(80)
  expect(reasonWith({ describeState: () => JSON.stringify(text) }, 1, text)).not.toContain("differ")
})

class Sum {
  #prefix = "sum "
  name = "sum"
  init = [0]
  step([s], x) {
    return x.op === "add" ? [s + x.value] : x.return === null || x.output === s ? [s] : undefined
  }
  describeState([s]) {
    return this.#prefix + s
  }
}

class HashedSum extends Sum {
  #place = 0
  hash(s) {
    return s[this.#place]
  }
  equal(a, b) {
    return a[this.#place] === b[this.#place]
  }
}

test.for([[Sum, "k"], [Sum, ["user", 1]], [HashedSum, "k"], [HashedSum, ["user", 1]]])(
  "online, the methods of an instance keep their `this` (%#)",
  ([Model, key]) => {
    const checker = new OnlineChecker(new Model())
    const feed = new OnlineFeed(checker)
    feed.add(call("add", 1, 0, null, key))
    feed.add(call("read", null, 2, 2, key))
    feed.end()
    expect(checker.result().verdict).toBe("illegal")
    expect(JSON.stringify(checker.result())).toContain("sum 1")
  }
)
