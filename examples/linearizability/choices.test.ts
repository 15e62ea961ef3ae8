import { expect, test } from "vitest"
import { oneOf, Recorder, sequential } from "lockstep/linearizability"
import "lockstep/linearizability/vitest"
import { startQueue } from "./jobQueue.ts"

const jobs = sequential([] as Array<string>, {
  enqueue: (ready, job: string) => [[...ready, job].sort(), null],
  claim: (ready) => ready.length === 0 ? [ready, null] : oneOf(ready, (job) => ready.filter((other) => other !== job))
})

test.for([false, true])("two workers claim the same job only with the race: %s", async (hasRace) => {
  const recorder = new Recorder()
  const client = recorder.client(jobs, startQueue({ hasRace }))
  await Promise.all([client.enqueue("mail"), client.enqueue("backup")])
  await Promise.all([client.claim(), client.claim()])
  if (hasRace) expect(recorder.history()).not.toBeLinearizable(jobs)
  else expect(recorder.history()).toBeLinearizable(jobs)
})
