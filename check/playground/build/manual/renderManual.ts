/** Renders each page of `docs`, and each file that those pages reach by links. */
import type { ManualArchive } from "../../ManualArchive.ts"
import type { Article } from "./Article.ts"
import { contentsOf } from "./contents.ts"
import type { Inputs } from "./Inputs.ts"
import { pageOf, startPage } from "./layout.ts"
import { isImage, Links, sitePathOf } from "./Links.ts"
import type { Build } from "./Links.ts"
import { markdownArticle } from "./markdown.ts"
import { directoryArticle, fileArticle } from "./sources.ts"

const articleOf = (file: string, build: Build): Article => {
  const { inputs } = build
  const links = new Links(build, file)
  if (inputs.kind(file) === "directory") return directoryArticle(file, links, inputs)
  return file.endsWith(".md") ? markdownArticle(file, links, inputs) : fileArticle(file, inputs)
}

/** `lessons` has the titles of the playground's lessons, by id. */
export const renderManual = (inputs: Inputs, lessons: ReadonlyMap<string, string>): Omit<ManualArchive, "inputs"> => {
  const wanted = new Set(inputs.filesBelow("docs").filter((file) => file.endsWith(".md")))
  const build: Build = { inputs, lessons, wanted, problems: [] }
  const articles = new Map<string, Article>()
  const images: Record<string, string> = {}
  // The loop also visits the files that the articles add.
  for (const file of wanted) {
    if (isImage(file)) images[sitePathOf(file)] = inputs.bytes(file).toString("base64")
    else articles.set(file, articleOf(file, build))
  }
  const manual = { ...build, articles, contents: contentsOf(inputs) }
  const texts = Object.fromEntries(articles.keys().map((file) => [sitePathOf(file), pageOf(file, manual)]))
  return { texts: { ...texts, "index.html": startPage }, images, problems: build.problems }
}
