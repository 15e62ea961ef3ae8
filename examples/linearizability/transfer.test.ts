import { expect, test } from "vitest"
import { Recorder, sequential } from "lockstep/linearizability"
import "lockstep/linearizability/vitest"

interface Transfer {
  from: "anna" | "bob"
  to: "anna" | "bob"
  amount: number
}

const accounts = sequential(
  { anna: 10, bob: 0 },
  {
    transfer: (all, { amount, from, to }: Transfer) => {
      const debited = { ...all, [from]: all[from] - amount }
      return [{ ...debited, [to]: debited[to] + amount }, null]
    },
    balances: (all) => [all, all]
  }
)

test("a read between the two halves of a transfer is a violation", async () => {
  const stored = { anna: 10, bob: 0 }
  const recorder = new Recorder()
  const client = recorder.client(accounts, {
    transfer: async ({ amount, from, to }) => {
      stored[from] -= amount
      await new Promise((resolve) => setTimeout(resolve))
      stored[to] += amount
    },
    balances: async () => stored
  })
  await Promise.all([client.transfer({ from: "anna", to: "bob", amount: 3 }), client.balances()])
  expect(() => expect(recorder.history()).toBeLinearizable(accounts)).toThrow('balances() -> {"anna":7,"bob":0}')
})
