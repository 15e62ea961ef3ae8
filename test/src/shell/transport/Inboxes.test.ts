// Goal: no control message is lost before its receiver listens.
import { expect, test } from "vitest"
import { Inbox } from "../../../../src/shell/transport/Inboxes.ts"

test("every listener hears each message, and the first one empties a full queue", () => {
  const inbox = new Inbox<string>()
  const heard: Array<string> = []
  inbox.put(["early"], 2 ** 30)
  for (const name of ["a", "b"]) inbox.listen((message) => heard.push(`${name} ${message}`))
  inbox.put(["late"], 1)
  expect([heard, inbox.isFull]).toEqual([["a early", "a late", "b late"], false])
})
