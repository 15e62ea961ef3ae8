/** A run of Raft's servers as people read it: a table, a space-time diagram, and a scenario that replays it. */
import type { Told } from "../scenarios/runner/FromBehaviour.ts"
import { spaceTime } from "../scenarios/story/SpaceTime.ts"
import { storyTable } from "../scenarios/story/Table.ts"

/** `heading` stands above the table, and the lines of `ending` follow the diagram. */
export const toldText = (
  { missing, story, text }: Told,
  heading: string = story.title,
  ending: ReadonlyArray<string> = []
): string =>
  [
    storyTable({ ...story, title: heading }),
    "",
    spaceTime(story),
    ...missing === undefined
      ? []
      : ["", `Step ${missing.step} is not a step of the TypeScript core: ${missing.reason}`],
    ...ending,
    "",
    "Scenario (save it, then: lockstep scenario FILE):",
    "",
    text
  ].join("\n")
