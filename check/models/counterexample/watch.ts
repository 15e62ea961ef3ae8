/** Counterexamples in the models of a watch. The shard's content is the number of its latest write. */
import { amount } from "../../tools/pages/text.ts"
import type { Constants, WatchWorld } from "../shards/Watch.ts"
import type { Explainer } from "./Explainer.ts"

const contentText = (content: number | null): string =>
  content === null ? "nothing" : content === 0 ? "an empty shard" : `write ${content}`

const watchText = ({ at, index, silence }: WatchWorld): string =>
  at === null
    ? "No watch is open"
    : `The watch on ${at} is at index ${index}${silence === 0 ? "" : `, after ${amount(silence, "failed probe")}`}`

export const watchExplainer = ({ groupOf }: Constants): Explainer<WatchWorld> => ({
  state: (world) => [
    ...world.log.flatMap((states, n) =>
      states.map(({ leaving, shard }, index) => {
        const copy = leaving === null ? "does not have the shard" : `has a frozen copy with write ${leaving}`
        return `At index ${index + 1}, group ${n + 1} ${shard === null ? copy : `serves the shard with write ${shard}`}`
      })
    ),
    ...Object.entries(world.applied).map(([s, index]) => `${s} of group ${groupOf[s]} has applied index ${index}`),
    watchText(world),
    `The client sees ${contentText(world.view)}`
  ],
  faults: {
    ViewIsReal: ({ after }) => [`The client sees ${contentText(after.view)}, a state that the shard never had`],
    ViewNeverBack: ({ after, before }) => [
      `The client has seen ${contentText(before.view)}, and now sees ${contentText(after.view)}`
    ],
    FirstViewIsCurrent: ({ after, before }) => [
      `The first view has ${
        contentText(after.view)
      }, although write ${before.due} was acknowledged before the watch opened`
    ],
    CatchesUp: ({ after }) => [
      `The client sees ${contentText(after.view)}, but the latest is write ${after.written}`,
      `${watchText(after)}, and only a further write, migration or fault can happen`
    ],
    Terminates: ({ after, before }) => [
      "The last step is no write, migration or fault, and does not reduce the remaining work",
      `Before it: ${watchText(before).replace(/^./, (first) => first.toLowerCase())}`,
      `After it: ${watchText(after).replace(/^./, (first) => first.toLowerCase())}`
    ]
  }
})
