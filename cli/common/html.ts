/** `--html FILE`: what was found as a page (check/tools/pages/Page.ts). */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { page } from "../../check/tools/pages/Page.ts"
import type { Picture } from "../../check/tools/pages/Picture.ts"
import { reportFlags } from "./FlagTable.ts"
import { fullFlags } from "./fullFlags.ts"
import { replaceFile } from "./replaceFile.ts"

export const { html } = fullFlags(reportFlags)

/** Writes the page, if one is asked for. `report` is the command's result as text. */
export const writePage = (file: Option.Option<string>, picture: () => Picture, report: string) =>
  Option.match(file, { onNone: () => Effect.void, onSome: (path) => replaceFile(path, page(picture(), report)) })
