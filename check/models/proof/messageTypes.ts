/** A handler is proved once for each type of message in `Next`. This file checks that it handles no other type. */
import { refuseAt, rulesOf } from "./code/index.ts"
import type { Code } from "./code/index.ts"
import { FALSE, TRUE } from "./logic/index.ts"
import { anyMessage, anyServer, rulesOfNext, Theory } from "./obligations/index.ts"
import type { Sources } from "./obligations/index.ts"
import { asSet, isRecord } from "./symbolic/index.ts"
import type { Operator } from "./symbolic/index.ts"
import { Untranslatable } from "./tla/index.ts"

/** The words in quotes, also in types, but not in comments. */
const wordsIn = (text: string): ReadonlyArray<string> =>
  text.replaceAll(/\/\*.*?\*\/|\/\/[^\n]*/gs, "").match(/(?<=["'])[\w-]+(?=["'])/g) ?? []

const mayTakeStep = (handler: Operator, type: string): boolean => {
  try {
    const results = asSet(handler(() => anyServer("s"), () => anyMessage(type)))
    return results.all((result) => isRecord(result) && "server" in result.fields ? FALSE : TRUE) !== TRUE
  } catch (error) {
    if (error instanceof Untranslatable && error.reason.startsWith("the code always throws")) return false
    throw error
  }
}

/** Tries each word of the code as the type of a message, except the roles and the types of entries in Server.ts. */
export const checkMessageTypes = (sources: Sources, { exported, references }: Code): void => {
  const theory = new Theory({ sources, source: "code", wanted: () => true }, "Safety")
  const rules = rulesOfNext(theory).filter(({ type }) => type !== undefined)
  const handlers = rulesOf(sources)(theory.evaluator)
  const others = wordsIn(sources.read("src/raft/Server.ts"))
  const paths = new Set([...references.keys()].map(({ value }) => value.loc!.source!))
  const words = new Set([...paths].flatMap((path) => wordsIn(sources.read(path))))
  for (const name of new Set(rules.map(({ operator }) => operator).filter((operator) => exported.has(operator)))) {
    const proved = rules.filter(({ operator }) => operator === name).map(({ type }) => type)
    for (const type of words) {
      if (proved.includes(type) || others.includes(type) || !mayTakeStep(handlers[name]!, type)) continue
      refuseAt(exported.get(name)!.value, `${name} handles messages of the type ${type}: give them an action in Next`)
    }
  }
}
