import { expect, onTestFinished, test } from "vitest"
import { Recorder, sequential } from "lockstep/linearizability"
import "lockstep/linearizability/vitest"
import { startBank } from "./bankServer.ts"

const account = sequential(0, {
  deposit: (balance, amount: number) => [balance + amount, null],
  withdraw: (balance, amount: number) => balance >= amount ? [balance - amount, true] : [balance, false]
})

test.for([false, true])("concurrent withdrawals overdraw an account only with the race: %s", async (hasRace) => {
  const { close, url } = await startBank({ hasRace })
  onTestFinished(close)
  const post = async (path: string): Promise<boolean> => {
    const { ok, status } = await fetch(url + path, { method: "POST" })
    if (!ok && status !== 409) throw new Error(`HTTP ${status}`)
    return ok // 409 is a refusal, and so an output
  }
  const recorder = new Recorder()
  const client = recorder.client(account, {
    deposit: async (amount) => void await post(`/deposit?amount=${amount}`),
    withdraw: (amount) => post(`/withdraw?amount=${amount}`)
  })
  await client.deposit(10)
  await Promise.all([client.withdraw(10), client.withdraw(10)])
  if (hasRace) expect(recorder.history()).not.toBeLinearizable(account)
  else expect(recorder.history()).toBeLinearizable(account)
})
