import { globSync, readFileSync } from "node:fs"
import http from "node:http"
import { dirname, join, relative } from "node:path"

/** Packages that are not installed with Lockstep. The proof needs the parser, acorn. */
const inlined = ["@effect/platform-node", "@sveltejs/acorn-typescript", "acorn"]

/**
 * What makes Effect run on Node goes into the modules that use it, and lies where they lay. As a dependency it would take any
 * newer version of its other half, and that a second Effect, whose requests this one never sees.
 */
const platform = {
  input: Object.fromEntries(
    globSync("dist/{src,check,cli}/**/*.js")
      .filter((file) => inlined.some((name) => readFileSync(file, "utf8").includes(`from "${name}`)))
      .map((file) => [file.replace(/^dist.(.*)\.js$/, "$1"), file])
  ),
  platform: "node",
  // Effect passes `__filename` to createRequire if it is a string. Under `node -e` it is "[eval]", which is no path.
  transform: { define: { __filename: "undefined" } },
  external: (id, importer, isResolved) =>
    !isResolved && importer !== undefined
    && (/^effect\b/.test(id) || (!importer.includes("node_modules") && !inlined.some((name) => id.startsWith(name)))),
  output: { dir: "dist", entryFileNames: "[name].js", chunkFileNames: "platform/[name].js" }
}

/** Modules find workers and files from where they lay in that folder, also when they have been joined with others elsewhere. */
export const places = (folder) => ({
  name: "places",
  transform(code, file) {
    const path = relative(folder, file).replaceAll("\\", "/")
    if (/^(\.\.|node_modules)/.test(path) || !code.includes("import.meta.")) return
    return code
      .replaceAll("import.meta.url", `new URL("@folder/${path}", import.meta.url).href`)
      .replaceAll("import.meta.dirname", `(import.meta.dirname + "/@folder/${dirname(path)}")`)
  },
  renderChunk: (code, { fileName }, { dir }) => code.replaceAll("@folder", relative(dirname(join(dir, fileName)), folder).replaceAll("\\", "/") || ".")
})

/**
 * Who imports a module of Node has all of its exports looked at, and some of these load what few need: a client for WebSockets, streams, more
 * ciphers. That takes as long as half of our own modules. So they are asked for without an import.
 */
export const nodeUnseen = {
  name: "node-unseen",
  renderChunk: (code) =>
    code.replace(/^import (?:\* as )?(\S+|\{.*\}) from "(node:.+)";$/gm, (_, names, id) =>
      `const ${names.replaceAll(" as ", ": ")} = process.getBuiltinModule("${id}");`)
}

/**
 * A group has its modules and their imports. Without groups, each `verify` loads over 30 small files, because the bundler splits
 * modules by who imports them. The first group has what other commands need too, so that they do not load the checker.
 */
const groups = [
  { name: "common", priority: 1, test: /(cli.common.(exitCodes|FlagTable|progress|signals)|tools.pages.(text|ValueLabels))\.js$/ },
  { name: "checker", test: /cli.common.verifying\.js$/ }
]

/**
 * The command line, joined into a few files together with Effect: to read hundreds of modules takes longer than what most
 * commands do. What begins a process or a thread lies where it lay, so nobody else has to know. Properties go by the names of
 * their functions, which stay.
 */
const commands = {
  input: Object.fromEntries(
    [
      "cli/lockstep", "cli/quickly", "cli/exploreFastPath", "cli/linearizability",
      "check/tools/linearizability/check/worker",
      "src/shell/storage/sqliteWorker", "check/suite/worker", "check/models/proof/solverWorker"
    ].map((name) => [name, `dist/${name}.js`])
  ),
  platform: "node",
  external: ["z3-solver"],
  plugins: [places("dist"), nodeUnseen],
  output: { dir: "dist", entryFileNames: "[name].js", chunkFileNames: "commands/[name].js", keepNames: true, comments: { jsdoc: false }, codeSplitting: { groups } }
}

export default [platform, commands]
