/** The rules of this page. */
import { data } from "./data.ts"
import { linkRules } from "./Rules.ts"
import type { RuleChanges, Rules } from "./Rules.ts"

export const loadRules = (changes: RuleChanges = {}): Rules => linkRules(data, changes)
