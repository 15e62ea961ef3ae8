// Goal: a forwarded request is accepted at most once, even if the receiver has forgotten it.
import { expect, it } from "vitest"
import { Channels, reorderWindow } from "../../../../src/replica/node/Channels.ts"
import { letterIn } from "../../../../src/replica/node/letters.ts"

it("reordered requests are accepted, and a duplicate is refused even beyond the reorder window", () => {
  const channels = new Channels("a")
  const name = channels.open("s2", "x")
  const arrivals = [2, 1, 2, 2 + reorderWindow, 2].map((call) => channels.take("s2", name, call))
  expect(arrivals).toEqual(["new", "new", "old", "new", "old"])
})

it("a restart of either server ends the channel, and a late request to open it does not revive it", () => {
  const channels = new Channels("a")
  const name = channels.open("s2", "x")
  expect(channels.open("s2", "x")).toBe(name)
  channels.open("s2", "y")
  channels.open("s2", "x")
  expect(channels.take("s2", name, 1)).toBe("unknown")
  const restarted = new Channels("b")
  restarted.open("s2", "x")
  expect(restarted.take("s2", name, 1)).toBe("unknown")
})

it.each(["", "#1", ">", ">null", ">{}", '>{"life":"a","call":0.5}'])(
  "the text '%s' is not parsed as a forwarding message",
  (text) => {
    expect(letterIn(text)).toBeUndefined()
  }
)
