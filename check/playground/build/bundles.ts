/** Bundles the playground's code: the page's script, and the engine without its rule files. */
import { readFileSync } from "node:fs"
import { join, posix, relative } from "node:path"
import { rolldown } from "rolldown"
import type { InputOptions, OutputOptions, Plugin } from "rolldown"
import type { Texts } from "../Data.ts"
import { modelLoader, ruleFiles } from "../ruleFiles.ts"

export const root = join(import.meta.dirname, "../../..")
export const read = (file: string): string => readFileSync(join(root, file), "utf8")

const page = join(root, "check/playground/page")
const nodeGlobals = join(page, "cluster/nodeGlobals.ts")
const fileOf = (path: string): string => relative(root, path).replaceAll("\\", "/")

const bundle = async (input: InputOptions, output: OutputOptions): Promise<Texts> => {
  const build = await rolldown({
    cwd: root,
    platform: "browser",
    resolve: { alias: { "node:util": join(page, "engine/isDeepStrictEqual.ts") } },
    transform: {
      inject: { Buffer: [nodeGlobals, "PageBuffer"], "process.getBuiltinModule": [nodeGlobals, "getBuiltinModule"] }
    },
    onLog: (level, log, report) => report(log.code === "UNRESOLVED_IMPORT" ? "error" : level, log),
    ...input
  })
  try {
    const chunks = (await build.generate({ minify: true, comments: false, ...output })).output
    return Object.fromEntries(chunks.map((chunk) => [chunk.fileName, chunk.type === "chunk" ? chunk.code : ""]))
  } finally {
    await build.close()
  }
}

/** The modules that the rule files import, directly or not, and that are no rule files themselves. */
const supportFiles = (): ReadonlyArray<string> => {
  const files = new Set(ruleFiles)
  for (const file of files) {
    for (const [, path = ""] of read(file).matchAll(/^import (?!type\b)[^"]*"(\.[^"]+)"/gm)) {
      files.add(posix.join(posix.dirname(file), path))
    }
  }
  return [...files].filter((file) => !ruleFiles.includes(file))
}

/** Leaves the imports of these files to the linker, under their names from the project's directory. */
const linkedLater = (files: ReadonlyArray<string>): Plugin => ({
  name: "linked-later",
  resolveId: (id, importer) => {
    const file = importer !== undefined && id.startsWith(".") ? fileOf(join(importer, "..", id)) : ""
    return files.includes(file) ? { id: file, external: true } : null
  }
})

/** The engine as CommonJS modules: `api`, and each module that the rule files need. */
export const engineModules = (): Promise<Texts> => {
  const support = supportFiles()
  const input = Object.fromEntries(support.map((file) => [file, join(root, file)]))
  const plugins = [linkedLater([...ruleFiles, ...support, modelLoader])]
  return bundle(
    { input: { ...input, api: join(page, "engine/api.ts") }, plugins },
    // Properties go by the names of their functions.
    { format: "cjs", keepNames: true, entryFileNames: "[name]", chunkFileNames: "[name].js", esModule: true }
  )
}

/** The modules of the history checker of which the page needs only a part. */
const smallerModules: Texts = {
  // The page marks the operations of a violation, and never shows the checker's sentence about them.
  "check/tools/linearizability/explain/reason.ts": `export const reasonFor = () => "", lateIn = () => []`,
  // The blame differs from the blocked operation only in a queue.
  "check/tools/linearizability/explain/blame.ts": `export const blamedAmong = ({ blocked }) => blocked`,
  // The page's clients use only the key-value store.
  "check/tools/linearizability/models/index.ts": `import { kv } from "./kv.ts"; export const models = { kv }`,
  "check/tools/linearizability/models/unorderedQueue.ts": "export const unorderedQueue = {}, stateAfter = undefined"
}

const smallerChecker: Plugin = { name: "smaller-checker", load: (path) => smallerModules[fileOf(path)] ?? null }

export const pageScript = async (): Promise<string> =>
  Object.values(
    await bundle({ input: join(page, "main.tsx"), plugins: [smallerChecker] }, { format: "es", codeSplitting: false })
  ).join("")
