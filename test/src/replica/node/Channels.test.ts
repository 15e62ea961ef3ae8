// Goal: no copy of a forwarded request is new twice, whatever the receiver has forgotten.
import { expect, it } from "vitest"
import { Channels, reorderWindow } from "../../../../src/replica/node/Channels.ts"
import { letterIn } from "../../../../src/replica/node/letters.ts"

it("requests may be reordered, and a copy stays old beyond the window", () => {
  const channels = new Channels("a")
  const name = channels.open("s2", "x")
  const arrivals = [2, 1, 2, 2 + reorderWindow, 2].map((call) => channels.take("s2", name, call))
  expect(arrivals).toEqual(["new", "new", "old", "new", "old"])
})

it("a channel ends with the run of either server, and a late greeting does not bring it back", () => {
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

it.each(["", "#1", ">", ">null", ">{}", '>{"life":"a","call":0.5}'])("the text '%s' is no letter", (text) => {
  expect(letterIn(text)).toBeUndefined()
})
