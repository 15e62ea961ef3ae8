/** A run of Raft's servers as people read it: a table, a space-time diagram, and a scenario that replays it. */
import type { Told } from "../scenarios/runner/FromBehaviour.ts"
import { spaceTime } from "../scenarios/story/SpaceTime.ts"
import { storyTable } from "../scenarios/story/Table.ts"

const legend = [
  "F, P, C, L: follower, pre-candidate, candidate, leader. t2: term 2. c1: commit index 1. v=s1: voted for s1.",
  "[t1 x]: an entry of term 1 with the command x. [t1]: a no-op. +[t1]: appended. {3/t2}: a snapshot up to index 3.",
  "Vote(4): a message that was sent in step 4. Answer: a response to AppendEntries."
]

/** `heading` stands above the table, and the lines of `ending` follow the diagram. */
export const toldText = (
  { missing, opening, story, text }: Told,
  heading: string = story.title,
  ending: ReadonlyArray<string> = []
): string =>
  [
    storyTable({ ...story, title: heading }),
    "",
    spaceTime(story),
    ...legend,
    ...opening === 0
      ? []
      : [`The model starts after step ${opening}. The scenario below has the steps that lead there.`],
    ...missing === undefined
      ? []
      : ["", `Step ${opening + missing.step} is not a step of the TypeScript core: ${missing.reason}`],
    ...ending,
    "",
    "Scenario (save it, then: lockstep scenario FILE):",
    "",
    text
  ].join("\n")
