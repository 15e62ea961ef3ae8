/**
 * Where each file of the project is in the site. The pages of `docs` are at the top. Any other file that a page links
 * to gets a page below `source`, so no link needs a network or a checkout.
 */
import { posix } from "node:path"
import { lessonNamed } from "../../lessonNames.ts"
import type { Inputs } from "./Inputs.ts"

export const isImage = (file: string): boolean => /\.(png|jpe?g|gif|svg|webp)$/.test(file)

/** What the pages of one build share. */
export interface Build {
  readonly inputs: Inputs
  /** The titles of the playground's lessons, by id. */
  readonly lessons: ReadonlyMap<string, string>
  /** The files and directories that the site must have. Each link adds its target. */
  readonly wanted: Set<string>
  readonly problems: Array<string>
}

/** The path in the site. Web hosts leave out names that begin with a dot. */
export const sitePathOf = (file: string): string => {
  if (file === "docs/README.md") return "contents.html"
  const path = file.startsWith("docs/")
    ? file.slice("docs/".length)
    : `source/${file.replaceAll(/(?<=^|\/)\./g, "dot-")}`
  return isImage(file) ? path : `${file.startsWith("docs/") ? path.replace(/\.md$/, "") : path}.html`
}

/** The relative URLs that one page needs. */
export class Links {
  readonly #build: Build
  readonly #file: string

  constructor(build: Build, file: string) {
    this.#build = build
    this.#file = file
  }

  #missing(what: string): undefined {
    this.#build.problems.push(`${this.#file}: ${what} does not exist`)
  }

  toSitePath(path: string): string {
    const relative = posix.relative(posix.dirname(`/${sitePathOf(this.#file)}`), `/${path}`)
    return relative.split("/").map(encodeURIComponent).join("/")
  }

  /** `file` is a path from the project's directory. */
  toFile(file: string): string | undefined {
    if (this.#build.inputs.kind(file) === "missing") return this.#missing(file)
    this.#build.wanted.add(file)
    return this.toSitePath(sitePathOf(file))
  }

  /** The URL for a link in Markdown. A range of lines, `#L3-L9`, leads to its first line. */
  toTarget(href: string): string | undefined {
    if (/^(#|\w+:)/.test(href)) return href
    const [path = "", anchor] = href.split("#")
    const url = this.toFile(posix.join(posix.dirname(this.#file), decodeURIComponent(path)).replace(/\/$/, ""))
    return url === undefined || anchor === undefined ? url : `${url}#${anchor.replace(/^(L\d+)-L\d+$/, "$1")}`
  }

  toLesson(name: string): { readonly url: string; readonly title: string } | undefined {
    const id = lessonNamed(name, [...this.#build.lessons.keys()])
    if (id === undefined) return this.#missing(`the lesson ${name}`)
    return { url: `${this.toSitePath("playground.html")}#${name}`, title: this.#build.lessons.get(id)! }
  }
}
