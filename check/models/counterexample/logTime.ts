/** Counterexamples in the models of a key's expiry in real time. */
import { amount } from "../../tools/pages/text.ts"
import { readersOf } from "../kv/LogTime.ts"
import type { Bounds, Summary, TimeWorld } from "../kv/LogTime.ts"
import { listed } from "../scenarios/steps/words.ts"
import { statesOf } from "./Explainer.ts"
import type { Explainer } from "./Explainer.ts"

const summaryText = ({ expiry, has, shardTime, time }: Summary): string => {
  const key = expiry === null ? "no key" : `the key until ${expiry}`
  return `log time ${time}, and ${has ? `the shard at its own time ${shardTime}, with ${key}` : "no shard"}`
}

const readText = (world: TimeWorld, result: "gone" | "there"): string =>
  `read at ${listed(readersOf(world, result).map((s) => `s${s}`))} finds the key ${
    result === "gone" ? "expired" : "present"
  }`

const ageText = ({ age }: TimeWorld): string => `${amount(age!, "tick")} after its write`

export const logTimeExplainer = ({ rates, ttl }: Pick<Bounds, "rates" | "ttl">): Explainer<TimeWorld> => {
  const limitText = ({ excused }: TimeWorld): string =>
    `its TTL is ${ttl}, and delays excuse ${amount(excused, "tick")}`
  return {
    state: ({ chunk, last, leader, now, servers }) => [
      `Real time is ${now}`,
      `s${leader} leads group 1, of s1 and s2; s3 is group 2`,
      ...last.map((state, n) => `The log of group ${n + 1} ends with ${summaryText(state)}`),
      ...servers.flatMap(({ elapsed, state }, n) => [
        `s${n + 1} has ${summaryText(state)}`,
        `s${n + 1} estimates that log time is ${state.time + elapsed}`
      ]),
      chunk !== null
      && `The last chunk has the shard's time ${chunk.time}, and ${
        chunk.expiry === null ? "no key" : `the key until ${chunk.expiry}`
      }`
    ],
    faults: {
      NeverEarly: ({ after }) => [
        `A ${readText(after, "gone")} ${ageText(after)}, although it must outlast its TTL of ${ttl}, `
        + `and the fastest clock has advanced by only ${after.age! * Math.max(...rates)}`
      ],
      NeverBack: (run) => {
        const states = statesOf(run)
        const step = states.findIndex((world) => readersOf(world, "gone").length > 0)
        return [
          step >= 0 && `After step ${step}, a ${readText(states[step]!, "gone")}`,
          `At the end, a ${readText(run.after, "there")} again`
        ]
      },
      NeverLate: ({ after }) => [`A ${readText(after, "there")} ${ageText(after)}, although ${limitText(after)}`],
      EventuallyGone: ({ after }) => [`No entry has removed the key ${ageText(after)}, although ${limitText(after)}`]
    }
  }
}
