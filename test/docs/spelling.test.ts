// Goal: the manual has one spelling, Oxford's: behaviour and modelled, but recognize.
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { pages, root } from "./Page.ts"

const otherSpellings = [
  "(behavi|col|neighb|hon|fav|flav)or(s|ed|ing|al|ite)?",
  "(model|label|cancel|signal|travel|dial)(ed|ing|er)",
  "center(s|ed)?|gray(ed)?|acknowledgments?",
  "(author|initial|linear|maxim|memo|minim|normal|optim|organ|random|recogn|serial|special|stabil|summar|synchron)"
  + "is(e|es|ed|ing|ation|able|ability)"
]
const misspelled = new RegExp(`\\b(${otherSpellings.join("|")})\\b`, "gi")

/** Code and the targets of links are exempt. */
const misspelledIn = (page: string): ReadonlyArray<string> =>
  page.replace(/```.*?```|`[^`]*`|\]\([^)]*\)/gs, " ").match(misspelled) ?? []

test("the pages have Oxford spelling", () => {
  const found = [...pages, "CONTRIBUTING.md"].flatMap((page) =>
    misspelledIn(readFileSync(join(root, page), "utf8")).map((word) => `${page}: ${word}`)
  )
  expect(found).toEqual([])
})

test("another spelling is noticed in prose, and not in code or in a link's target", () => {
  const page = "Behavior is modeled, and serialised: `color`, [behaviour](center.md).\n```\ngray\n```\n"
  expect(misspelledIn(page)).toEqual(["Behavior", "modeled", "serialised"])
})
