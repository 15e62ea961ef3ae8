// Goal: a server's addresses are decoded to what was encoded. Method: round trips, and malformed texts.
import { expect, test } from "vitest"
import { placeOf, placeText, serverNameOf } from "../../../src/wire/ServerAddresses.ts"

const at = (port: number) => ({ host: "::1", port })

test("addresses survive a round trip, and their encoding does not depend on the order of the fields", () => {
  const place = { peers: at(1), clients: at(2), http: at(3) }
  expect(placeText(place)).toBe('{"peers":"[::1]:1","clients":"[::1]:2","http":"[::1]:3"}')
  expect(placeText({ http: at(3), clients: at(2), peers: at(1) })).toBe(placeText(place))
  expect(placeOf(placeText(place))).toEqual(place)
  expect(placeOf(placeText({ peers: at(1), clients: at(2) }))).toEqual({ peers: at(1), clients: at(2) })
})

test.each([
  "",
  "1",
  "null",
  "[]",
  '{"clients":"a:2"}',
  '{"peers":"a:1","clients":"a:0"}',
  '{"peers":"a:1","clients":"a:2","http":3}'
])(
  "%j is refused as a server's addresses",
  (text) => expect(placeOf(text)).toBeUndefined()
)

test("the id of a replacement disk, such as s2.2, maps to its server's name", () => {
  expect(["s2", "s2.2", "s12.10"].map(serverNameOf)).toEqual(["s2", "s2", "s12"])
})
