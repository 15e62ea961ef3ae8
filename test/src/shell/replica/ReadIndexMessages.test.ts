// Goal: the ReadIndex messages stay compatible with released versions. Method: comparison of their exact texts.
import { expect, test } from "vitest"
import type { Server } from "../../../../src/raft/Server.ts"
import { readIndexSender, serveReadIndex } from "../../../../src/shell/replica/ReadIndexMessages.ts"
import type { Mail } from "../../../../src/shell/Transport.ts"

/** A server of term 3, and what it does. */
const watched = () => {
  const done: Array<string> = []
  const mail = { post: (dest, text) => void done.push(`to ${dest}: ${text}`) } as Mail["Service"]
  const hear = serveReadIndex({
    mail,
    life: "s1 0.5",
    server: () => ({ currentTerm: 3 }) as Server,
    reads: {
      ticket: () => 9,
      told: (...what) => done.push(`told ${what.join()}`) > 0,
      vouched: (...what) => done.push(`vouched ${what.join()}`) > 0
    },
    proceed: () => {},
    index: () => {},
    announce: () => {}
  })
  return { done, hear, mail }
}

test("requests use priority frames if the transport has them, and otherwise control messages", () => {
  const { done, mail } = watched()
  const questions = (["vouch", "index"] as const).map((asks) => ({ asks, to: "s2", term: 3, round: 7 }))
  readIndexSender(mail, "s1 0.5", questions)
  readIndexSender({ ...mail, ask: (_, text) => void done.push(`note: ${text}`) }, "s1 0.5", questions)
  expect(done).toEqual(
    ["to s2", "note"].flatMap((how) => [`${how}: {"vouch":[3,7]}`, `${how}: {"question":"s1 0.5 7","term":3}`])
  )
})

test.each([
  [`{"vouch":[3,${Number.MAX_SAFE_INTEGER}]}`, `{"vouched":[3,${Number.MAX_SAFE_INTEGER}]}`],
  [`{"question":"s2 0.1 7","term":3}`, `{"answers":"s2 0.1 7","index":9}`]
])("the reply to %s uses the channel of the request", (text, answer) => {
  const { done, hear } = watched()
  hear({ source: "s2", text })
  hear({ source: "s2", text, reply: (said) => void done.push(`back: ${said}`) })
  expect(done).toEqual([`to s2: ${answer}`, `back: ${answer}`])
})

test("a reply is delivered, and is not replied to", () => {
  const { done, hear } = watched()
  for (const text of [`{"vouched":[3,7]}`, `{"answers":"s1 0.5 7","index":9}`]) hear({ source: "s2", text })
  expect(done).toEqual(["vouched s2,3,7", "told 7,9"])
})

test.each([
  `{"vouch":[2,7]}`,
  `{"vouch":[4,7]}`,
  `{"vouch":[3]}`,
  `{"vouched":[3,-7]}`,
  `{"answers":"s1 0.4 7","index":9}`,
  "null",
  "{"
])(
  "the stale or malformed message %s is ignored",
  (text) => {
    const { done, hear } = watched()
    hear({ source: "s2", text })
    expect(done).toEqual([])
  }
)
