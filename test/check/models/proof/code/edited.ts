/** The project's sources with small edits to one module of src/raft. */
import { readFileSync } from "node:fs"
import { Theory } from "../../../../../check/models/proof/obligations/index.ts"

const read = (path) => readFileSync(new URL(`../../../../../${path}`, import.meta.url), "utf8")

export const unchanged = { read }

export const newEvaluator = () =>
  new Theory({ sources: unchanged, source: "code", wanted: () => true }, "Safety").evaluator

/** Replaces the first occurrence of `from`. Also returns the file and the lines of the new text. */
export const edited = (module, from, to) => {
  const file = `src/raft/${module}.ts`
  const at = read(file).indexOf(from)
  if (at < 0) throw new Error(`${file} lacks ${from}`)
  const text = read(file).replace(from, () => to)
  const first = text.slice(0, at).split("\n").length
  return {
    file,
    lines: to.split("\n").map((_, n) => first + n),
    sources: { read: (path) => path === file ? text : read(path) }
  }
}

/** What `action` throws. */
export const refusalOf = (action) => {
  try {
    action()
  } catch (error) {
    return error
  }
  throw new Error("nothing was refused")
}
