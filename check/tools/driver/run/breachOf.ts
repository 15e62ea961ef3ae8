/** Reads the field `breach`, which the check of a starter's steps adds to a reply. */
import type { Breach, Reply } from "../adapter/protocol.ts"

/** Another adapter may use the name for something else. */
export const breachOf = (reply: Reply | null): Breach | undefined => {
  const breach = reply?.breach
  if (!breach) return undefined
  const { action, callers, handler, helpers, lesson, rule, step } = breach
  const hasTexts = Array.isArray(callers) && Array.isArray(helpers)
    && [action, handler, lesson, rule, ...callers, ...helpers].every((text) => typeof text === "string")
  return hasTexts && Number.isSafeInteger(step) ? { rule, lesson, action, handler, callers, helpers, step } : undefined
}
