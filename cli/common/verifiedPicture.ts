// The drawing of a history that `verify` or `conform --history` has checked.
import { historyPicture } from "../../check/tools/linearizability/pictures/HistoryPicture.ts"
import { emptyPicture } from "../../check/tools/pages/emptyPicture.ts"
import type { Picture } from "../../check/tools/pages/Picture.ts"
import { transactionsPicture } from "../../check/tools/transactions/picture.ts"
import type { Verified } from "./verifying.ts"

/** These formats have times. The others only order their events. */
const timedFormats = ["jsonl", "porcupine-json", "porcupine-html"]

/** The picture is empty for several histories, and for a check that finds no orders or anomalies. */
export const verifiedPicture = ({ checked, only, transactions }: Verified): Picture => {
  if (transactions !== undefined) return transactionsPicture(transactions)
  if (checked?.result === undefined) return emptyPicture(only?.file ?? "")
  const { file, history, model, report: { format, nothing }, result } = checked
  const unit = timedFormats.includes(format) ? "tick" : "event"
  return historyPicture(history, model, result, { title: file, unit, nothing })
}
