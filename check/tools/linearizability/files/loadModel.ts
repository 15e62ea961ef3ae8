// Loads a built-in model by name, or a custom model from a file.
import { resolve } from "node:path"
import { pathToFileURL } from "node:url"
import { HistoryError } from "../history/History.ts"
import { misshapen } from "../history/Model.ts"
import type { Model } from "../history/Model.ts"
import { plainModel } from "../models/derivedModels.ts"

/** Is it a path, and no plain name? */
export const isPath = (name: string): boolean => /[/\\]|\.[cm]?[jt]s$/.test(name)

/**
 * The model in a module: its default export, or what it exports as `model`. A word that is no path is a model's name
 * and stays as it is. Rejects with a `HistoryError` if there is no model.
 */
export const loadModel = async (nameOrPath: string): Promise<Model | string> => {
  if (!isPath(nameOrPath)) return nameOrPath
  const model = await loadExport(nameOrPath, "model", isModel, "name, init and step")
  const wrong = misshapen(model)
  if (wrong !== undefined) throw new HistoryError({ file: nameOrPath, reason: wrong })
  try {
    return plainModel(model)
  } catch (error) {
    throw new HistoryError({ file: nameOrPath, reason: messageOf(error) })
  }
}

export const messageOf = (error: unknown): string => error instanceof Error ? error.message : String(error)

/** What a module exports by default or by a name, if it is what is wanted; otherwise rejects with a `HistoryError`. */
export const loadExport = async <A>(
  path: string,
  name: string,
  isWanted: (x: unknown) => x is A,
  parts: string
): Promise<A> => {
  const failure = (reason: string) => new HistoryError({ file: path, reason: reason.replaceAll(/\s+/g, " ") })
  let module: { readonly [name: string]: unknown }
  try {
    module = await import(pathToFileURL(resolve(path)).href) as typeof module
  } catch (error) {
    const isCommonJs = error instanceof SyntaxError && /outside a module|Unexpected token 'export'/.test(error.message)
    const reason = isCommonJs
      ? `Node reads the file as CommonJS: name the file .mts or .mjs, or set "type": "module" in package.json`
      : messageOf(error)
    throw failure(`the ${name} cannot be loaded: ${reason}`)
  }
  // The default export of a CommonJS module has all its exports, of which Node names only some.
  const found = [module["default"], module[name], Object(module["default"])[name]].find(isWanted)
  if (found === undefined) throw failure(`no ${name}: expected a default export, or one named ${name}, with ${parts}`)
  return found
}

const isModel = (x: unknown): x is Model =>
  typeof x === "object" && x !== null && "name" in x && typeof x.name === "string" && "init" in x && "step" in x
  && typeof x.step === "function"
