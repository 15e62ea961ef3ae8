/** Edits an example's text, and loads the result as a student's file. */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { temporaryDirectory } from "../../../../support/temporary.ts"

export type Edits = ReadonlyArray<readonly [old: string, replacement: string]>

export const editedText = (example: string, edits: Edits): string =>
  edits.reduce((text, [old, replacement]) => {
    if (!text.includes(old)) throw new Error(`The example lacks ${old}`)
    return text.replace(old, replacement)
  }, example)

export const loadFile = <Code>(name: string, text: string): Promise<Code> => {
  const directory = temporaryDirectory()
  writeFileSync(join(directory, "package.json"), `{ "type": "module" }`)
  writeFileSync(join(directory, name), text)
  return import(pathToFileURL(join(directory, name)).href)
}
