// Goal: the commands in the files of earlier releases are read, whichever type and prefix they were stored with.
import { expect, test } from "vitest"
import { decodeRequest, encodeRequest } from "../../../src/shards/Encoding.ts"
import { entryOf, pack, rowsOf, unpack } from "../../../src/shell/Packed.ts"

test.each([
  ["command", "3 *1 delete 1 1 1 1:k 1:v ", "3 1 delete 1 1 1 1:k 1:v "],
  ["until", "**3 1 swap 1 1 1 0 0 until 1 1:k null ", "3 1 swap 1 1 1 0 0 until 1 1:k null "],
  ["intents", "***txn 7 1 convert ", "txn 7 1 convert "],
  ["identity", "****piece 0 appends 3 2 1 0 0 0 0 1 1:k 1:v 0 ", "piece 0 appends 3 2 1 0 0 0 0 1 1:k 1:v 0 "]
])("a row of type %s is a command, which is now written without type and stars", (type, stored, written) => {
  const entry = entryOf([4, stored.length, type], unpack(pack({}, [stored])))
  expect(entry).toEqual({ term: 4, type: "command", value: stored })
  expect(rowsOf([entry], [])).toEqual([[4, stored.length]])
  expect(encodeRequest(decodeRequest(stored))).toBe(written)
})
