/**
 * Removes from dist/ the modules that nobody reaches who has the package: the command line is joined into few files, and does
 * without its parts.
 */
import { existsSync, globSync, readFileSync, rmSync } from "node:fs"
import { dirname, join } from "node:path"
import packageJson from "../package.json" with { type: "json" }

const reached = new Set()
const reach = (file) => {
  if (reached.has(file) || !/\.[jt]s$/.test(file) || !existsSync(file)) return
  reached.add(file)
  // Imports, and what is found from where a module lies, such as workers.
  for (const [, path] of readFileSync(file, "utf8").matchAll(/["'](\.\.?\/[^"'\n]+)["']/g)) {
    const to = join(dirname(file), path)
    reach(file.endsWith(".d.ts") ? to.replace(/(\.d)?\.[jt]s$/, ".d.ts") : to)
  }
}

for (const file of Object.values(packageJson.bin)) reach(join(file))
for (const { default: module, types } of Object.values(packageJson.exports)) {
  reach(join(module))
  reach(join(types))
}
// What a browser runs is read as text (check/tools/pages/Page.ts).
for (const file of globSync("dist/check/tools/pages/**/*.js")) reach(file)
for (const file of globSync("dist/{src,check,entries,cli}/**/*.{js,d.ts}")) if (!reached.has(file)) rmSync(file)
