// Goal: the replay of a failure, by the seed and the path that fast-check prints, passes only if the service works.
import * as fc from "fast-check"
import { expect, test } from "vitest"
import { kv } from "../../../../../entries/linearizability.ts"
import { linearizable } from "../../../../../entries/linearizability/fast-check.ts"
import { lostUpdate, rightServer } from "../../../../../examples/linearizability/servers.ts"

const [key, letter] = [fc.constantFrom("x", "y"), fc.constantFrom("a", "b")]
const commands = fc.oneof(
  key.map((key) => ({ op: "get", key, run: (server) => server.get(key) })),
  fc.tuple(key, letter).map(([key, value]) => ({
    op: "append",
    key,
    value,
    run: (server) => server.append(key, value)
  }))
)
const refuse = () => Promise.reject(new Error("connection refused"))
const systems = { lostUpdate, rightServer, down: () => ({ get: refuse, append: refuse }) }

const failureOf = (name, options) =>
  fc.assert(linearizable(kv, { system: systems[name], commands }), { seed: 2, ...options }).catch((error) => error)

test.for([
  ["lostUpdate", "lostUpdate", "NotLinearizable"],
  ["lostUpdate", "rightServer", "a pass"],
  ["lostUpdate", "down", "NothingReturned"],
  ["down", "down", "NothingReturned"],
  ["down", "rightServer", "a pass"]
])("a failure of %s, replayed on %s, gives %s", async ([first, second, expected]) => {
  const [, path] = /path: "(.*?)"/.exec((await failureOf(first)).message)
  expect((await failureOf(second, { path, endOnFailure: true }))?.cause.name ?? "a pass").toBe(expected)
})

test("the counterexample is the program that failed, also if the first ones give no evidence", async () => {
  for (let seed = 1; seed <= 12; seed++) {
    const { cause, message } = await failureOf("lostUpdate", { seed })
    expect(message).toContain(/The program:\n(.*?)\n\nIts steps/s.exec(cause.message)[1])
  }
})
