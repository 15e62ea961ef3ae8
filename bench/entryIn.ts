import { readFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"

/** The URL of the source behind an import path, such as `./client`, in a checkout of any version. */
export const entryIn = (checkout: string, path: string): string => {
  const { exports } = JSON.parse(readFileSync(join(checkout, "package.json"), "utf8"))
  return pathToFileURL(join(checkout, exports[path].default.replace(/^\.\/dist\/(.+)\.js$/, "$1.ts"))).href
}
