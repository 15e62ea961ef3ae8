/** `lockstep drive`: searches for bugs in any Raft implementation, which an adapter process runs step by step. */
import * as Effect from "effect/Effect"
import * as Command from "effect/cli/Command"
import { printable } from "../../check/tools/pages/text.ts"
import { badInput } from "../common/Ending.ts"
import { flags, replayDirectory, usageProblem } from "../drive/flags.ts"
import { replayAll } from "../drive/replayAll.ts"
import { runCampaign, runCheck } from "../drive/run.ts"

export const drive = Command.make("drive", flags, (given) => {
  const problem = usageProblem(given)
  if (problem !== undefined) return Effect.fail(badInput(printable(problem)))
  const directory = replayDirectory(given)
  if (directory !== undefined) return replayAll(given, directory)
  return given.check ? runCheck(given) : runCampaign(given)
})
