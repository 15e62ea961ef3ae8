/**
 * Runs modules of src/raft from their text, which may differ from the files on disk. The result has every top-level
 * constant, exported or not.
 */
import { posix } from "node:path"
import { compileFunction } from "node:vm"
import { withoutTypes } from "../../../tools/pages/withoutTypes.ts"

export type Declarations = Readonly<Record<string, unknown>>

/** `read` gives the text of a path such as `src/raft/Server.ts`. Only named and namespace imports are supported. */
export const loadModules = (read: (path: string) => string, paths: ReadonlyArray<string>): Array<Declarations> => {
  const loaded = new Map<string, Declarations>()
  const load = (path: string): Declarations => {
    const known = loaded.get(path)
    if (known !== undefined) return known
    const text = withoutTypes(read(path))
      .replaceAll(/^import \* as (\w+) from (".*")/gm, "var $1 = load($2);")
      .replaceAll(
        /^import (\{[^}]*\}) from (".*")/gm,
        (_, names: string, from: string) => `var ${names.replaceAll(/\bas\b/g, ":")} = load(${from});`
      )
      .replaceAll(/^export /gm, "")
    const names = [...text.matchAll(/^(?:const|function) (\w+)/gm)].map(([, name]) => name)
    const run = compileFunction(`"use strict"; ${text}\nreturn { ${names.join()} }`, ["load"], { filename: path })
    const declarations = run((from: string) => load(posix.join(posix.dirname(path), from))) as Declarations
    loaded.set(path, declarations)
    return declarations
  }
  return paths.map(load)
}

/** The declarations of all these modules together. */
export const loadCode = (read: (path: string) => string, paths: ReadonlyArray<string>): Declarations =>
  Object.assign({}, ...loadModules(read, paths)) as Declarations
