/** Loads the file of a twin or a driver. Each way in which that fails becomes one line with the file and the reason. */
import { spawnSync } from "node:child_process"
import { realpathSync } from "node:fs"
import { relative } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"
import { ProtocolError } from "../../entries/protocol.ts"
import { isError } from "../../src/wire/errors.ts"

export interface Exports {
  readonly default: object
  readonly nil?: string
}

const ownFiles = new URL("../../check/", import.meta.url).href

/** The first `file:line` in a stack that belongs to the user. */
const placeIn = (stack: string): string | undefined => {
  const places = stack.matchAll(/(?:^|\(|at (?:async )?)(file:\/\/\S+?|\/[^\n()]+?):(\d+)(?::\d+)?\)?$/gm)
  for (const [, name, line] of places) {
    const url = name!.startsWith("file:") ? name! : pathToFileURL(name!).href
    if (url.startsWith(new URL(".", import.meta.url).href)) return undefined
    if (!url.startsWith(ownFiles)) return `${relative(".", fileURLToPath(url))}:${line}`
  }
  return undefined
}

/** The stack of a syntax error in a JavaScript module has no line, but `node --check` prints it. */
const placeOf = (file: string, error: unknown): string | undefined => {
  if (!isError(error)) return undefined
  const place = placeIn(error.stack ?? "")
  if (place !== undefined || !(error instanceof SyntaxError) || !/\.m?js$/.test(file)) return place
  const options = { encoding: "utf8", timeout: 60_000, killSignal: "SIGKILL" } as const
  return placeIn(spawnSync(process.execPath, ["--check", realpathSync(file)], options).stderr ?? "")
}

const reasonOf = (error: unknown): string => {
  const { code, message } = Object(error) as NodeJS.ErrnoException
  if (error instanceof ProtocolError) return message
  if (code === "ERR_UNSUPPORTED_NODE_MODULES_TYPE_STRIPPING") {
    return "Node runs no TypeScript under node_modules: copy the file into your project"
  }
  if (error instanceof SyntaxError && /outside a module|Unexpected token 'export'/.test(message)) {
    return `Node reads the file as CommonJS: set "type": "module" in package.json, or name the file .mts or .mjs`
  }
  return `cannot be loaded: ${String(error).split("\n")[0]}`
}

/** `what` is "twin" or "driver". The tools check the fields of the default export. */
export const loadExports = async (file: string, what: string): Promise<Exports> => {
  const exports = await import(pathToFileURL(file).href).catch((error: unknown) => {
    throw new ProtocolError(`${placeOf(file, error) ?? file}: ${reasonOf(error)}`)
  }) as Readonly<Record<string, unknown>>
  const refusal = (reason: string) => new ProtocolError(`${file}: ${reason}`)
  if (exports.default === undefined) throw refusal(`no default export: write \`export default ${what}\``)
  const { actions } = Object(exports.default) as { readonly actions?: unknown }
  if (typeof exports.default !== "object" || actions === undefined) {
    throw refusal(
      `the default export is not a ${what}: expected an object with ${what === "twin" ? "init" : "start"} and actions`
    )
  }
  return { ...exports, default: exports.default as object }
}
