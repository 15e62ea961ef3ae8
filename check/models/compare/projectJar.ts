/** Finds the jar with which TLC checks the project's models. */
import * as Effect from "effect/Effect"
import { findProgram } from "../../tools/support/findProgram.ts"
import { findJar, isUsualJar, withoutJava } from "../../tools/tlc/Jar.ts"

/** The jar that `findJar` finds. Missing Java is reported first, because the jar is useless without it. */
export const projectJar = Effect.gen(function*() {
  if (findProgram(["java"]) === undefined) return yield* withoutJava()
  return yield* findJar()
})

/** Whether the jar is the user's own. Such a jar runs without Memo.java, and its results are never pinned. */
export const hasOwnJar = Effect.map(Effect.flatMap(projectJar, isUsualJar), (isUsual) => !isUsual)
