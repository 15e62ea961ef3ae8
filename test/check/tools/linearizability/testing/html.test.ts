// Goal: the option `html` follows the command line's rule for output files.
import { readFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { expect, test } from "vitest"
import { assertLinearizable, kv } from "../../../../../entries/linearizability.ts"
import { fileWith, serial } from "../entrances.ts"

const failing = (html, read = "b") => () =>
  assertLinearizable(serial([["put", "a"], ["get", null, read]]), kv, { html })

test("the user's own page stays, and the failure says why", () => {
  const html = fileWith("<h1>Shop</h1>", "html")
  expect(failing(html)).toThrow(/not linearizable[^]*cannot be written: .*is not a page of Lockstep/)
  expect(readFileSync(html, "utf8")).toBe("<h1>Shop</h1>")
})

test("a new file, an empty one and an earlier page are written", () => {
  const empty = fileWith("", "html")
  const pages = new Set([""])
  for (const [html, read] of [[join(dirname(empty), "new", "page.html"), "x"], [empty, "y"], [empty, "z"]]) {
    expect(failing(html, read)).toThrow("The history as a page")
    pages.add(readFileSync(html, "utf8"))
  }
  expect(pages.size).toBe(4)
})
