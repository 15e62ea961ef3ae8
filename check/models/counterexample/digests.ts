/** Counterexamples in the models of the comparison of states. */
import type { Comparing, Constants, DigestsWorld } from "../raft/Digests.ts"
import { noticesDivergence } from "../raft/Digests.ts"
import { listed } from "../scenarios/steps/words.ts"
import type { Explainer } from "./Explainer.ts"

const knowledge = ({ round: { digests, index } }: Comparing): string =>
  `compares index ${index}, and has `
  + listed(Object.entries(digests).toSorted().map(([j, digest]) => `the digest "${digest}" of ${j}`), "no digest")

const conduct = ({ isStopped, refuses }: Comparing): string =>
  isStopped ? "has stopped" : refuses ? "refuses writes" : "accepts writes"

const faultyText = ({ faulty }: DigestsWorld): string =>
  faulty.length === 0 ? "no state was ever wrong" : `only ${listed(faulty)} had a wrong state`

export const digestsExplainer = (constants: Constants): Explainer<DigestsWorld> => ({
  state: ({ servers }) => [
    `The voters are ${constants.configuration.voters.map((half) => listed(half)).join(", jointly with ")}`,
    ...Object.entries(servers).flatMap(([i, s]) => [
      `${i} has the ${s.isWrong ? "wrong" : "right"} state at index ${s.lastApplied}, and ${conduct(s)}`,
      s.round.index > 0 && `${i} ${knowledge(s)}`
    ])
  ],
  faults: {
    NoFalseAlarm: ({ after }) =>
      Object.entries(after.servers).map(([i, s]) => s.refuses && `${i} refuses writes, although ${faultyText(after)}`),
    OnlyFaultyStop: ({ after }) =>
      Object.entries(after.servers).map(([i, s]) =>
        s.isStopped && !after.faulty.includes(i) && `${i} has stopped, although ${faultyText(after)}`
      ),
    DivergenceNoticed: ({ after }) =>
      Object.entries(after.servers).map(([i, s]) =>
        !noticesDivergence(constants, s, i) && `${i} ${conduct(s)}, although it ${knowledge(s)}`
      )
  }
})
