// Goal: a saved run is read back as it was, and any other file gets one line with the place and the reason.
import { expect, test } from "vitest"
import { BadSavedRun, drive, parseSavedRun, savedRunText } from "../../../../../entries/drive.ts"
import { createAdapter } from "../../../../../examples/adapters/typescript/adapter.ts"

const report = await drive(createAdapter("unsaved-vote"))
if (report.verdict !== "violated") throw new Error("the bug was not found")
const { saved } = report.finding
const text = savedRunText(saved)
const withAction = (action: unknown): string => JSON.stringify({ ...saved, actions: [action] })

test("a saved run is read back", () => expect(parseSavedRun(text, "f")).toEqual(saved))

test.for(
  [
    ["f: the file is empty", " \n"],
    ["f:3: not a JSON document", text.replace(/\{"label"/, "{label")],
    ["f:1: not a JSON document", "\u001b[2J\nhello"],
    ["f:3: not a JSON document", text.replace(/\{"label":/, '{"label":x')],
    ["f: the document is [], and must be an object", "[]"],
    ["f: format is missing", JSON.stringify(report)],
    ["f: servers is 1000000, and must be a whole number from 2 to 9", JSON.stringify({ ...saved, servers: 1e6 })],
    [`f: seed is "1"`, JSON.stringify({ ...saved, seed: "1" })],
    [`f: ignore[0] is "vote"`, JSON.stringify({ ...saved, ignore: ["vote"] })],
    ["f: actions is missing", JSON.stringify({ ...saved, actions: undefined })],
    ["f: actions[0] is null", withAction(null)],
    [`f: actions[0].op is "reset"`, withAction({ label: 3, op: "reset" })],
    ["f: actions[0].server is 4", withAction({ label: 3, op: "start", server: 4 })],
    ["f: actions[0].ms is -1", withAction({ label: 3, op: "tick", server: 1, ms: -1 })],
    ["f: actions[0].message is missing", withAction({ label: 3, op: "deliver", server: 1, id: 1 })],
    ["f: actions[0].message is 1", withAction({ label: 3, op: "start", server: 1, message: 1 })]
  ] as const
)("refuses a file with: %s", ([message, bad]) => {
  expect(() => parseSavedRun(bad, "f")).toThrow(BadSavedRun)
  expect(() => parseSavedRun(bad, "f")).toThrow(message)
  expect(() => parseSavedRun(bad, "f")).toThrow(/^\P{Cc}+$/u)
})
