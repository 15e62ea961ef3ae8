// Goal: a long frame arrives intact or not at all, whatever happens to its fragments. Method: fragments are lost,
// duplicated and reordered, as in the nemesis.
import { describe, expect, test } from "vitest"
import { FrameSplitter, longestFrame } from "../../../../src/shell/transport/Frames.ts"
import { Fragmenter, isFragment, Reassembler } from "../../../../src/shell/transport/Fragments.ts"
import { usualSliceSizes } from "../../../../src/shell/SliceSizes.ts"

const { fragmentBytes } = usualSliceSizes

/** The parts of all these bodies, as a receiver has them. */
const cut = (...bodies: ReadonlyArray<Buffer>): ReadonlyArray<Buffer> => {
  const cutter = new Fragmenter()
  const splitter = new FrameSplitter(longestFrame)
  const parts: Array<Buffer> = []
  for (const body of bodies) {
    for (cutter.begin(body); !cutter.done;)
      parts.push(...splitter.push(Buffer.concat(cutter.next())) as ReadonlyArray<Buffer>)
  }
  return parts
}
const join = (parts: ReadonlyArray<Buffer>): ReadonlyArray<Buffer> => {
  const joiner = new Reassembler()
  return parts.flatMap((part) => {
    const bodies = joiner.push(part)
    if (typeof bodies === "string") throw new Error(bodies)
    return bodies.map((body) => Buffer.from(body))
  })
}
const body = (length: number, first: number) => Buffer.from(Array.from({ length }, (_, n) => (first + n * 7) % 251))

const [long, other] = [body(3.5 * fragmentBytes, 1), body(3 * fragmentBytes, 2)]

test.each([0, 1, fragmentBytes - 1, fragmentBytes, fragmentBytes + 1, 5 * fragmentBytes])(
  "a frame of %i bytes arrives intact",
  (length) => {
    const parts = cut(body(length, 3))
    expect(parts).toHaveLength(Math.max(1, Math.ceil(length / fragmentBytes)))
    expect(parts.every(isFragment)).toBe(true)
    expect(join(parts).map((found) => found.equals(body(length, 3)))).toEqual([true])
  }
)

describe("the frame is lost, and the next one arrives,", () => {
  const parts = cut(long, other)
  const arrives = (some: ReadonlyArray<Buffer>) =>
    expect(join(some).map((found) => found.equals(other))).toEqual([true])

  test.each([0, 1, 2, 3])("when fragment %i is lost", (n) => arrives(parts.toSpliced(n, 1)))
  test("when its fragments are reordered", () => arrives([parts[0]!, parts[2]!, parts[1]!, ...parts.slice(3)]))
})

test("a duplicated fragment is ignored", () => {
  const parts = cut(long, other)
  expect(join(parts.flatMap((part) => [part, part])).map(({ length }) => length)).toEqual([long.length, other.length])
})

test("an empty fragment and an oversized frame are refused", () => {
  expect(new Reassembler().push(Buffer.from([0, 0, 0, 0, 0]))).toBe("malformed frame: an empty fragment")
  expect(new Reassembler().push(Buffer.from([0, 0, 0, 0, 0, 0xff, 0, 0, 0]))).toBe(
    `a frame of ${0xff000000} bytes exceeds the limit of ${longestFrame}`
  )
})
