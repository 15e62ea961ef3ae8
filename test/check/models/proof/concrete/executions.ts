// Real executions for the tests of the proof's assumptions: those of traces/, and the fuzzer's.
import { readdirSync } from "node:fs"
import * as Result from "effect/Result"
import { fuzz } from "../../../../../check/runs/fuzz/Fuzz.ts"
import { readTrace } from "../../../../../check/runs/trace/TraceReader.ts"
import { source } from "../../../../../check/zoo/mutants/Workshop.ts"
import type { Message, Server, Step } from "../../../../../src/raft/index.ts"

export interface RealStep {
  readonly action: string
  readonly before: Server
  /** The message that the step handles: the very object that an earlier step has sent. */
  readonly message: Message | undefined
  readonly step: Step
}

export interface Execution {
  readonly name: string
  readonly ids: ReadonlyArray<string>
  /** The voters of the first configuration. */
  readonly first: ReadonlyArray<string>
  readonly steps: ReadonlyArray<RealStep>
}

const folder = new URL("../../../../../traces", import.meta.url)

export const traces = (): Array<Execution> =>
  readdirSync(folder).filter((file) => file.endsWith(".ndjson")).map((name) => {
    const { header, steps } = Result.getOrThrow(readTrace(source(`traces/${name}`), name))
    return {
      name,
      ids: [...new Set([...header.servers, ...steps.map(({ node }) => node)])],
      first: header.servers,
      steps: steps.map(({ action, after, before, consumed, resetElectionTimer, sends }) => ({
        action,
        before,
        message: consumed?.sender.sends[consumed.position - 1],
        step: { server: after, sends, resetElectionTimer }
      }))
    }
  })

export const randomExecutions = async (servers: number, runs: number, events = 1000): Promise<Array<Execution>> => {
  const executions: Array<Execution> = []
  await fuzz({
    servers,
    runs,
    events,
    seed: 1,
    shrink: false,
    onRun: ({ ids, number, sent, taken }) =>
      executions.push({
        name: `run ${number} of ${servers} servers`,
        ids,
        first: ids,
        steps: taken.map(({ action, before, consumed, step }) => ({
          action,
          before,
          message: consumed === undefined ? undefined : sent[consumed],
          step
        }))
      })
  })
  return executions
}
