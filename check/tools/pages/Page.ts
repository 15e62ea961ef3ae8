/**
 * A picture as one HTML file that needs nothing else: style, script and data are in it, it may load nothing (its
 * Content-Security-Policy says so), and opens from a disk as from a server.
 */
import { readFileSync } from "node:fs"
import { gzipSync } from "node:zlib"
import { digest, escaped } from "./markup.ts"
import { withoutTypes } from "./withoutTypes.ts"
import type { Picture } from "./Picture.ts"

/** The script's modules, each after those that it imports. */
const modules = ["../text", "../Picture", "../Columns", "../ValueLabels", "Scene", "ObjectScene", "StoryScene", "CourseScene", "CycleScene", "Shapes", "Viewport", "TimeAxis", "CycleLayout", "CycleShapes", "Labels", "View", "Overview", "Details", "Legend", "Report", "Gestures", "main"]

const extension = import.meta.url.endsWith(".ts") ? ".ts" : ".js"
const source = (name: string) => readFileSync(new URL(`./browser/${name}`, import.meta.url), "utf8")

/**
 * The page of a picture, under the report that the terminal has for the same result. The report's first paragraph is
 * open, so it must have the verdicts and hints. The rest opens on a click.
 */
export const page = (picture: Picture, report: string): string => {
  const [style, script] = [source("page.css") + source("page.report.css"), code()]
  const policy = `default-src 'none'; style-src '${digest(style)}'; script-src '${digest(script)}'`
  const parts: Readonly<Record<string, string>> = {
    title: escaped(picture.title),
    policy,
    style,
    script,
    // Compressed, and in letters that mean nothing in HTML: what a client has written cannot become a part of the page.
    data: gzipSync(JSON.stringify({ ...picture, report } satisfies Picture)).toString("base64")
  }
  return source("page.html").replaceAll(/<!--(\w+)-->|\{\{(\w+)\}\}/g, (_, a: string, b: string) => parts[a ?? b]!)
}

/**
 * The modules as one script: with their imports and exports gone they share one scope, so no two may have the same name
 * for different things.
 */
const code = (): string =>
  modules.map((name) => extension === ".js" ? source(`${name}.js`) : withoutTypes(source(`${name}.ts`)))
    .join("\n")
    .replaceAll(/^import .*$/gm, "")
    .replaceAll(/^export (?=const|class|function)/gm, "")
