/** `--html FILE` for scenarios and counterexamples: the playground, which starts with that run. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import type { Opened } from "../../check/playground/Data.ts"
import { playgroundPage } from "../../check/playground/playgroundPage.ts"
import type { Ending } from "./Ending.ts"
import { replaceFile } from "./replaceFile.ts"

/** Writes the page, if one is asked for. */
export const writePlayground = (file: Option.Option<string>, opened: () => Opened): Effect.Effect<void, Ending> =>
  Option.match(file, {
    onNone: () => Effect.void,
    onSome: (path) => Effect.flatMap(Effect.promise(() => playgroundPage(opened())), (page) => replaceFile(path, page))
  })
