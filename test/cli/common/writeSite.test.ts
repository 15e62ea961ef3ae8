import * as Effect from "effect/Effect"
import { createHash } from "node:crypto"
import { existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { beforeEach, expect, test } from "vitest"
import { writeSite } from "../../../cli/common/writeSite.ts"
import { temporaryDirectory } from "../../support/temporary.ts"

let directory = ""
beforeEach(() => void (directory = temporaryDirectory()))

const write = (files: Readonly<Record<string, string>>): string =>
  Effect.runSync(Effect.match(writeSite(directory, new Map(Object.entries(files))), {
    onFailure: (ending) => ending.message,
    onSuccess: () => "written"
  }))
const put = (name: string, text: string): void => writeFileSync(join(directory, name), text)
const text = (name: string): string => readFileSync(join(directory, name), "utf8")

test("a later site replaces the earlier one, and keeps the user's files", () => {
  write({ "a.html": "1", "learn/old.html": "1", "edited.html": "1" })
  put("CNAME", "mine")
  put("edited.html", "mine")
  expect(write({ "a.html": "2", "learn/new.html": "2" })).toBe("written")
  expect(["a.html", "CNAME", "edited.html"].map(text)).toEqual(["2", "mine", "mine"])
  expect(readdirSync(join(directory, "learn"))).toEqual(["new.html"])
})

test.each(["index.html", ".lockstep-site"])("a user's file %s stops the command before it writes", (name) => {
  put(name, "mine")
  expect(write({ "a.html": "1", "index.html": "1" })).toContain(`its file ${name} `)
  expect(readdirSync(directory)).toEqual([name])
  expect(text(name)).toBe("mine")
})

test("a page that the user has changed stops the command before it writes", () => {
  write({ "a.html": "1", "b.html": "1" })
  put("b.html", "mine")
  expect(write({ "a.html": "2", "b.html": "2" })).toContain("its file b.html ")
  expect(["a.html", "b.html"].map(text)).toEqual(["1", "mine"])
})

test("a symbolic link in place of a page is not followed", () => {
  symlinkSync(join(directory, "elsewhere"), join(directory, "a.html"))
  expect(write({ "a.html": "1" })).toContain("its file a.html ")
  expect(existsSync(join(directory, "elsewhere"))).toBe(false)
})

test("a manifest cannot remove a file outside its directory", () => {
  const outside = join(directory, "notes.txt")
  put("notes.txt", "mine")
  directory = temporaryDirectory("site-", directory)
  put(".lockstep-site", `${createHash("sha256").update("mine").digest("hex")}  ../notes.txt\n`)
  expect(write({ "a.html": "1" })).toContain("its file .lockstep-site ")
  expect(existsSync(outside)).toBe(true)
})
