/** The twins that no random call compares, with the reasons. */
import type { OperatorId } from "../coverage/operators.ts"

const ofModels = "It maintains the history variables or the bounds of a model, and no server calls it."

export const exceptions: Readonly<Record<OperatorId, string>> = {
  "EpochRules!hasEpochPrefix": "The operator knows only a model's name of the key. The calls give it the real name.",
  "Watch!Visible": "The operator takes an abstract group, which consists of the result.",
  "World!Batches": ofModels,
  "World!BeginRead": ofModels,
  "World!Fold": ofModels,
  "World!MachineAt": ofModels,
  "World!Remember": ofModels,
  "World!Settle": ofModels
}
