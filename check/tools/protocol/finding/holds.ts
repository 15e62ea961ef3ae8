/** The assertion for any test runner. */
import type { Finding } from "./Finding.ts"
import { textOf } from "./text.ts"

/** Throws the finding's text unless the verdict is "holds": undecided fails too. The error's `cause` is the finding. */
export const holds = async (pending: Finding | PromiseLike<Finding>): Promise<Finding> => {
  const finding = await pending
  if (finding.verdict !== "holds") throw new Error(textOf(finding), { cause: finding })
  return finding
}
