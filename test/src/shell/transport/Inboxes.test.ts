// Goal: several receivers share the control messages, and none piles up without a receiver.
import { expect, test } from "vitest"
import { Inbox } from "../../../../src/shell/transport/Inboxes.ts"

test("every listener hears each message that arrives after it", () => {
  const inbox = new Inbox()
  const heard: Array<string> = []
  inbox.put({ source: "s1", text: "early" })
  for (const name of ["a", "b"]) inbox.listen(({ text }) => heard.push(`${name} ${text}`))
  inbox.put({ source: "s1", text: "late" })
  expect(heard).toEqual(["a late", "b late"])
})
