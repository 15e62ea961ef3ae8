import type { Run } from "./Run.ts"
import type { Rule } from "./Violation.ts"

/** The rules that a run violates although they are set aside. Its later violations may be their consequences. */
export const ignoredIn = (run: Run): Array<Rule> =>
  [...run.setup.aside ?? []].filter((rule) => run.violations.has(rule))
