// Goal: an explanation names the faulty call with little work, or says that it could not.
import { expect, test } from "vitest"
import { onKeys } from "../../../../../bench/compare/corpora/record.ts"
import { automaton } from "../../../../../check/runs/histories/linearizability/automaton.ts"
import { BruteForce } from "../../../../../check/runs/histories/linearizability/bruteForce.ts"
import { randomHistories } from "../../../../../check/runs/histories/linearizability/randomHistories.ts"
import { checkLinearizable, explanationText, History, sequential } from "../../../../../entries/linearizability.ts"
import { historyPicture } from "../../../../../check/tools/linearizability/pictures/HistoryPicture.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { long } from "../../../../support/long.ts"
import { withStepClock } from "../stepClock.ts"

/** The checksum gives each order of saves a state of its own. */
const document = {
  name: "document",
  init: [0, 1],
  step: ([revision, checksum], x) =>
    x.return === null || x.output === revision ? [revision + 1, (131 * checksum + x.value) % 1_000_000_007] : undefined
}

/** Rounds of concurrent saves. The one in row `wrong` returns the first revision again. */
const saves = (length, width, wrong) =>
  Array.from({ length }, (_, n) => {
    const call = 1000 * Math.floor(n / width) + n
    return { client: n % width, op: "save", key: "k", value: n, call, return: call + 500, output: n === wrong ? 0 : n }
  })

const blamed = ({ keys }) => keys.map(({ explanation }) => explanation?.isUndetermined ? "?" : explanation?.blocked)

test("each of three keys names its faulty call, although one core would take all the time", () => {
  const result = checkLinearizable(onKeys(saves(40, 4, 28), 3), withStepClock(document, 1))
  expect(blamed(result)).toEqual([28, 68, 108])
  for (const { explanation } of result.keys) expect(explanation.reason).toContain("but the state was [28,")
})

test("a key names its faulty call after an undecided key has taken all the time", () => {
  const hard = saves(41, 41).map((x, n) => ({
    ...x,
    key: "hard",
    ...n < 40 ? { return: null, output: null } : { output: -1 }
  }))
  expect(blamed(checkLinearizable([...saves(40, 4, 28), ...hard], withStepClock(document, 1)))).toEqual([28, undefined])
})

test.for([40, 2000])("the steps of an explanation grow with those of the verdict, for %d calls", long, (calls) => {
  const history = saves(calls, 4, calls - 12)
  const model = withStepClock(document, 0.001)
  checkLinearizable(history, model, { explanations: false })
  const verdictMs = performance.now()
  expect(blamed(checkLinearizable(history, model))).toEqual([calls - 12])
  expect(performance.now()).toBeLessThan(20 * verdictMs + 500)
})

test("fifty illegal keys of a sequential model take at most five times the steps of one", long, () => {
  let steps = 0
  const model = sequential(document.init, {
    save: (state, value) => {
      steps++
      return [document.step(state, { value, return: null }), state[0]]
    }
  })
  const stepsFor = (keys) => {
    steps = 0
    const result = checkLinearizable(onKeys(saves(40, 4, 28), keys), model, { timeoutMs: Infinity })
    expect(blamed(result).toSorted((a, b) => a - b)).toEqual(Array.from({ length: keys }, (_, k) => 40 * k + 28))
    return steps
  }
  expect(stepsFor(50)).toBeLessThan(5 * stepsFor(1))
})

test("the text and the page say so if a burst is too large to determine the call", () => {
  const history = History.of(saves(120, 30, 60))
  const result = checkLinearizable(history, withStepClock(document, 0.001))
  expect(result.keys[0].explanation).toMatchObject({ blocked: 60, before: 60, isUndetermined: true, isMinimal: false })
  const text = explanationText(history, document, result.keys[0], { width: 400 })
  expect(text).toMatch(/the faulty call could not be determined, .* client 0's save\(60\) returned 0/)
  expect(text).not.toMatch(/is linearizable until|save\(119\)/)
  expect(historyPicture(history, document, result, { title: "" }).sheets[0])
    .toMatchObject({ isUndetermined: true, reason: expect.stringContaining("could not be determined") })
})

test("a correct call at which the search gets stuck is not blamed", () => {
  const history = saves(8, 4, 4).map((x, n) => n === 4 ? { ...x, return: 9000 } : x)
  expect(blamed(checkLinearizable(history, document, { timeoutMs: Infinity }))).toEqual([4])
})

test("brute force finds an order until the blamed call returns, and none with its return", () => {
  const { model } = automaton
  const all = randomHistories(automaton, new Random(1), 600).operations().filter((x) => x.applied === undefined)
  const hasOrderAt = (key, time) => {
    const prefix = all.filter((x) => x.key === key && x.call <= time)
      .map((x) => x.return > time ? { ...x, return: null, output: null } : x)
    return new BruteForce(model).order(History.of(prefix), [...prefix.keys()]) !== undefined
  }
  const illegal = checkLinearizable(all, model, { timeoutMs: Infinity }).keys.filter(({ explanation }) => explanation)
  expect(illegal.length).toBeGreaterThan(100)
  for (const { explanation, key } of illegal) {
    const time = all[explanation.blocked].return
    expect([hasOrderAt(key, time - 1), hasOrderAt(key, time)], key).toEqual([true, false])
  }
})
