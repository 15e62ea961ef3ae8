/** The playground's HTML. The package has it prebuilt; a checkout builds it when a source has changed. */
import { execFile } from "node:child_process"
import { createHash } from "node:crypto"
import { existsSync, globSync, mkdirSync, readFileSync, renameSync, rmSync, statSync } from "node:fs"
import { join } from "node:path"
import { promisify } from "node:util"
import { gunzipSync } from "node:zlib"
import type { Data, Opened } from "./Data.ts"
import { jsonElement } from "./jsonElement.ts"
import { unpack } from "./packedData.ts"

const root = join(import.meta.dirname, "../..")
const prebuilt = join(import.meta.dirname, "playground.html")
const hour = 60 * 60 * 1000

const sourcesDigest = (): string => {
  const hash = createHash("sha256")
  const sources = ["{src,spec}/**/*.*", "check/{tools,models,zoo,playground}/**/*.*", "package-lock.json"]
  for (const file of globSync(sources, { cwd: root }).toSorted()) {
    const { mtimeMs, size } = statSync(join(root, file))
    hash.update(`${file} ${mtimeMs} ${size}\n`)
  }
  return hash.digest("hex").slice(0, 16)
}

/** Builds in a process of its own, so the command line does not depend on the bundler. */
const built = async (): Promise<string> => {
  const cache = join(root, ".cache/playground")
  const file = join(cache, `${sourcesDigest()}.html`)
  if (existsSync(file)) return file
  mkdirSync(cache, { recursive: true })
  for (const old of globSync("*", { cwd: cache }).map((name) => join(cache, name))) {
    const modified = statSync(old, { throwIfNoEntry: false })?.mtimeMs ?? 0
    if (modified < Date.now() - hour) rmSync(old, { force: true })
  }
  const unfinished = `${file}.${crypto.randomUUID()}`
  await promisify(execFile)(process.execPath, [join(import.meta.dirname, "build/main.ts"), unfinished])
  renameSync(unfinished, file)
  return file
}

/**
 * The page, which starts with this run, or else with the first lesson. Only a page at the top of the site (site.ts)
 * links to the manual.
 */
export const playgroundPage = async (opened: Opened = {}, isInSite = false): Promise<string> =>
  readFileSync(existsSync(prebuilt) ? prebuilt : await built(), "utf8")
    .replace(
      jsonElement("opened", {}),
      () => jsonElement("opened", opened) + (isInSite ? jsonElement("manual", { url: "./" }) : "")
    )

/** The data of the page. With `linkRules`, it gives the page's engine without a browser. */
export const playgroundData = async (): Promise<Data> => {
  const packed = /<script id="data"[^>]*>([^<]*)/.exec(await playgroundPage())?.[1] ?? ""
  return unpack(JSON.parse(gunzipSync(Buffer.from(packed, "base64")).toString()))
}
