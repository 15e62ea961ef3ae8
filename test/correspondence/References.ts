/** A check for dangling references in pages and comments: files, headings, and commands with their flags. */
import { readFileSync } from "node:fs"
import { dirname, join, normalize } from "node:path"

/** A reference to something that isn't there. */
export interface Dangling {
  readonly file: string
  readonly line: number
  readonly reference: string
}

export interface Project {
  readonly root: string
  /** Paths from the root. */
  readonly files: ReadonlyArray<string>
  /** The flags of each command, by the words that call it. */
  readonly flags: ReadonlyMap<string, ReadonlyArray<string>>
  /** What `just` can do. */
  readonly recipes: ReadonlyArray<string>
}

/** The anchor that a heading gets on a page. */
const anchorOf = (heading: string): string =>
  heading.toLowerCase().replaceAll(/[^\p{L}\p{N}\s_-]/gu, "").trim().replaceAll(/\s/g, "-")

/** A link into a source file names a line, as in `#L12`. */
const lineAnchorsOf = (text: string): ReadonlySet<string> =>
  new Set(text.trimEnd().split("\n").map((_, n) => `L${n + 1}`))

const anchorsOf = (page: string): ReadonlySet<string> =>
  new Set(
    Array.from(page.replaceAll(/^```[^]*?^```$/gm, "").matchAll(/^#+ (.*)$/gm), ([, heading]) => anchorOf(heading!))
  )

/** From the top of the project; a `*` stands for any name. test/docs/quotes.test.ts checks the included rules. */
const paths =
  /(?<!^```(?:typescript|tla) (?=\S+#))(?<![\w/.@-])(?:bench|check|cli|docs|examples|spec|src|test|traces)\/[\w*./-]*[\w*](?:#[\w-]+)?/g
/** On pages also files by their last names, such as Network.test.ts; not those of the reader (./mine.ts). */
const names =
  /(?<![\w./*-])(?!(?:bench|check|cli|docs|examples|spec|src|test|traces)\/)\w[\w.-]*(?:\/[\w.-]+)*\.(?:tla|ts)\b/g
const links = /\]\((?!https?:)([^)\s]+)\)/g
const commands = /(?:^|`|run just (?:-- )?)lockstep ((?:admin )?[a-z]+)([^`]*)/g
const recipes = /(?:`just|run just(?: --)?) ([a-z][a-z-]*)/g

/** A comment's text in a line of code; what is no comment is held by the compiler. */
const comment = /(?:^\s*(?:\/\*)?\*|\/\/|\\\*|^#)(.*)$/

export const findDangling = (project: Project): (file: string) => ReadonlyArray<Dangling> => {
  const { files, flags, root } = project
  const known = new Set(files.flatMap((file) => file.split("/").map((_, n, parts) => parts.slice(0, n + 1).join("/"))))
  const anchors = new Map<string, ReadonlySet<string>>()
  const hasAnchor = (page: string, anchor: string): boolean => {
    if (!anchors.has(page)) {
      const text = readFileSync(join(root, page), "utf8")
      anchors.set(page, page.endsWith(".md") ? anchorsOf(text) : lineAnchorsOf(text))
    }
    return anchors.get(page)!.has(anchor)
  }
  const isPath = (reference: string): boolean => {
    const [path = "", anchor] = reference.split("#")
    const pattern = new RegExp(`^${path.replaceAll(".", "\\.").replaceAll("*", "[^/]*")}$`)
    const isThere = path.includes("*") ? files.some((file) => pattern.test(file)) : known.has(path.replace(/\/$/, ""))
    return isThere && (anchor === undefined || hasAnchor(path, anchor))
  }
  // The words after `--` are another program's.
  const isCommand = (name: string, rest: string): boolean =>
    flags.has(name) && Array.from(rest.split(" -- ")[0]!.matchAll(/--([a-z-]+)/g))
      .every(([, flag]) => flags.get(name)!.includes(flag!))
  return (file) => {
    const isPage = file.endsWith(".md")
    return readFileSync(join(root, file), "utf8").split("\n").flatMap((text, n) => {
      const prose = isPage ? text.replaceAll(links, "") : comment.exec(text)?.[1] ?? ""
      const references = [
        ...(isPage
          ? Array.from(
            text.matchAll(links),
            ([, to]) =>
              [to!, isPath(to!.startsWith("#") ? `${file}${to}` : normalize(join(dirname(file), to!)))] as const
          )
          : []),
        ...Array.from(prose.matchAll(paths), ([path]) => [path, isPath(path)] as const),
        ...(isPage
          ? Array.from(
            prose.matchAll(names),
            ([name]) => [name, files.some((one) => `/${one}`.endsWith(`/${name}`))] as const
          )
          : []),
        ...Array.from(prose.matchAll(commands), ([command, name, rest]) => [command, isCommand(name!, rest!)] as const),
        ...Array.from(prose.matchAll(recipes), ([recipe, name]) => [recipe, project.recipes.includes(name!)] as const)
      ]
      return references.filter(([, isThere]) => !isThere).map(([reference]) => ({ file, line: n + 1, reference }))
    })
  }
}
