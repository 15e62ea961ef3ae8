/** The page of a check that has no order to draw: the verdict and its reasons. */
import { noOperations } from "../../pages/noOperations.ts"
import type { Picture } from "../../pages/Picture.ts"
import type { HistoryReport } from "../files/verify.ts"

export const verdictWords = { ok: "holds", illegal: "is broken", unknown: "is undecided" } as const

export const verdictPicture = ({ bad, file, model, nothing, promise, verdict }: HistoryReport): Picture => ({
  title: file,
  about: [`${promise} ${verdictWords[verdict]}`, `model ${model}`, bad[0]?.reason, nothing].filter(Boolean).join(" · "),
  texts: [],
  operations: noOperations,
  annotations: [],
  sheets: []
})
