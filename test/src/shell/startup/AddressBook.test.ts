// Goal: clients get the servers' addresses from the log, and operators are told where the cluster file is out of date.
// Method: chosen configurations, and one cluster file.
import { expect, test } from "vitest"
import { Configuration, NoConfiguration } from "../../../../src/raft/Server.ts"
import { differenceFrom, AddressBook } from "../../../../src/shell/startup/AddressBook.ts"
import { placeText } from "../../../../src/wire/ServerAddresses.ts"

const at = (port: number) => ({ host: "127.0.0.1", port })
const placeOf = (n: number) => ({ peers: at(10 + n), clients: at(20 + n) })
const file = new Map([["s1", placeOf(1)], ["s2", placeOf(2)]])

test("an address comes from the log, or from the cluster file if the log has none", () => {
  const directory = new AddressBook(file)
  directory.goBy(NoConfiguration, 0)
  expect([directory.index, ...directory]).toEqual([0, ["s1", "127.0.0.1:21"], ["s2", "127.0.0.1:22"]])
  directory.goBy(Configuration([["s2.2", "s3"]], [], { s3: placeText(placeOf(3)) }), 7)
  expect([directory.index, ...directory]).toEqual([7, ["s2.2", "127.0.0.1:22"], ["s3", "127.0.0.1:23"]])
})

test("with overrideAddresses, an address comes from the log only if the cluster file has none", () => {
  const directory = new AddressBook(file, true)
  directory.goBy(Configuration([["s2.2", "s3"]], [], { "s2.2": placeText(placeOf(4)), s3: placeText(placeOf(3)) }), 7)
  expect([...directory]).toEqual([["s2.2", "127.0.0.1:22"], ["s3", "127.0.0.1:23"]])
})

test.each([
  ["the same servers", Configuration([["s1", "s2"]], []), undefined],
  ["another disk", Configuration([["s1", "s2"], ["s1", "s2.2"]], [], { "s2.2": placeText(placeOf(2)) }), undefined],
  [
    "other servers",
    Configuration([["s1"]], ["s3"]),
    "the cluster file lists s1, s2, but the Raft log takes precedence: s1, s3"
  ],
  [
    "another address",
    Configuration([["s1", "s2"]], [], { s2: placeText(placeOf(3)) }),
    `the cluster file has a different address for s2, but the Raft log takes precedence: ${placeText(placeOf(3))}`
  ]
])(
  "a difference between the log and the cluster file is reported only for other servers or addresses: %s",
  (_, configuration, difference) => expect(differenceFrom(file, configuration)).toBe(difference)
)
