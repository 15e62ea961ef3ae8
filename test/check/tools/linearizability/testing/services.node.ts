// A bank and a queue, tested from `node:test` as the manual describes. nodeTest.test.ts runs this file.
import assert from "node:assert"
import { test } from "node:test"
import { setImmediate } from "node:timers/promises"
import * as library from "../../../../../entries/linearizability.ts"

const { assertLinearizable, NotLinearizable, Recorder, sequential } = library

type Name = "anna" | "bob"

const bank = sequential(
  { anna: 10, bob: 0 },
  {
    transfer: (accounts, from: Name, to: Name, amount = 1) => {
      if (accounts[from] < amount) return [accounts, "refused"]
      accounts[from] -= amount
      accounts[to] += amount
      return [accounts, "done"]
    },
    balances: (accounts) => [accounts, accounts]
  }
)

const testBank = async (hasRace: boolean): Promise<void> => {
  const stored = { anna: 10, bob: 0 }
  const recorder = new Recorder()
  const client = recorder.client(bank, {
    transfer: async (from, to, amount = 1) => {
      const balance = stored[from]
      if (balance < amount) return "refused"
      if (hasRace) await setImmediate()
      stored[from] = balance - amount
      stored[to] += amount
      return "done"
    },
    balances: async () => stored
  })
  await Promise.all(Array.from({ length: 8 }, () => client.transfer("anna", "bob")))
  await client.transfer("bob", "anna", 20)
  await client.balances()
  assertLinearizable(recorder.history(), bank)
}

const queue = sequential([] as Array<string>, {
  push: (jobs, job: string) => [[...jobs, job], null],
  pop: (jobs) => [jobs, jobs.shift() ?? null]
})

const testQueue = async (hasRace: boolean): Promise<void> => {
  const jobs: Array<string> = []
  const recorder = new Recorder()
  const client = recorder.client(queue, {
    push: async (job) => void jobs.push(job),
    pop: async () => {
      const first = jobs[0] ?? null
      if (hasRace) await setImmediate()
      jobs.shift()
      return first
    }
  })
  await Promise.all(["a", "b", "c", "d"].map((job) => client.push(job)))
  await Promise.all(Array.from({ length: 5 }, () => client.pop()))
  assertLinearizable(recorder.history(), queue)
}

test("a bank keeps its total", () => testBank(false))
test("a race loses a debit", () => assert.rejects(testBank(true), NotLinearizable))
test("a queue delivers each job once", () => testQueue(false))
test("a race delivers a job twice", () => assert.rejects(testQueue(true), NotLinearizable))
