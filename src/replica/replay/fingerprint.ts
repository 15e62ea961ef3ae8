/**
 * The fingerprint of an entry's outcome: of its result, and of the differences between the states before and after it.
 * The cost is that of the objects that `apply` has made or moved. The order of keys does not count.
 *
 * Fingerprints are stored. A change to their values needs another name for the files of `OutcomeFiles.ts`.
 */
import { crc32 } from "node:zlib"
import { maxDepth } from "../state/nesting.ts"
import { contentOf, kindOf, textOf } from "./parts.ts"

/** Each hash is that of one value with its path. */
export type Fingerprint = readonly [
  /** The sum of the hashes of all values that were replaced, added or removed. */
  changed: number,
  /** The sum of the hashes of the values within new objects, and the number of those values. */
  created: number,
  count: number,
  /** The smallest of those hashes, in ascending order. */
  sample: ReadonlyArray<number>
]

const sampleSize = 16

/** The numbers of items that an array may have lost at its front. A negative number stands for new items. */
const shifts = [0, 1, -1, 2, -2, 3, -3, 4, -4]

type Items = ReadonlyArray<unknown>

const absent = Symbol("absent")

/** CRC-32 is linear, so two changes could cancel each other in a sum. The multiplication prevents that. */
const hashOf = (path: number, text: string): number => {
  const mixed = Math.imul(crc32(text, path), 0x9e3779b1)
  return (mixed ^ (mixed >>> 15)) >>> 0
}

class Changes {
  changed = 0
  created = 0
  count = 0
  readonly sample: Array<number> = []
  readonly #ancestors: Array<unknown>
  readonly #isProbe: boolean

  /** A probe only finds out whether two values differ. */
  constructor(ancestors: Array<unknown> = [], isProbe = false) {
    this.#ancestors = ancestors
    this.#isProbe = isProbe
  }

  compare(path: number, before: unknown, after: unknown, isInNew = false): void {
    if (Object.is(before, after) || this.#ancestors.length > maxDepth) return
    if (this.#isProbe && this.changed !== 0) return
    const [old, value] = [contentOf(before), contentOf(after)]
    const [oldKind, kind] = [kindOf(old), kindOf(value)]
    if (kind === undefined) {
      const text = textOf(value)
      if (oldKind !== undefined || textOf(old) !== text) this.#add(hashOf(path, text), isInNew)
      return
    }
    if (this.#ancestors.includes(after)) throw new RangeError("the value contains itself")
    this.#ancestors.push(after)
    const isNew = kind !== oldKind
    if (isNew) this.#add(hashOf(path, Array.isArray(value) ? `array ${value.length}` : kind.name), isInNew)
    const [removed, added] = Array.isArray(old) && Array.isArray(value) && !this.#isProbe
      ? kind.unshared(...this.#aligned(path, old, value))
      : kind.unshared(isNew ? kind.empty : old, value)
    const rest = new Map(removed.map(([key, part]) => [this.#keyText(key), part]))
    for (const [key, part] of added) {
      const text = this.#keyText(key)
      this.compare(hashOf(path, text), rest.has(text) ? rest.get(text) : absent, part, isNew)
      rest.delete(text)
    }
    for (const text of rest.keys()) this.#add(hashOf(path, text), false)
    this.#ancestors.pop()
  }

  /** Lines up two arrays. Otherwise a queue, or a list of the latest items, would differ at every index. */
  #aligned(path: number, old: Items, value: Items): readonly [Items, Items] {
    const shift = shifts.find((n) => this.#isEqual(old[Math.max(n, 0)], value[Math.max(-n, 0)])) ?? 0
    const moved = shift < 0 ? [...Array.from({ length: -shift }, () => absent), ...old] : old.slice(shift)
    let [end, newEnd] = [moved.length, value.length]
    while (end !== newEnd && end > 0 && newEnd > 0 && this.#isEqual(moved[end - 1], value[newEnd - 1])) {
      end--
      newEnd--
    }
    if (shift !== 0 || end !== newEnd) this.#add(hashOf(path, `moved ${shift} ${end} ${newEnd}`), false)
    return [moved.slice(0, end), value.slice(0, newEnd)]
  }

  #isEqual(a: unknown, b: unknown): boolean {
    if (Object.is(a, b)) return true
    const probe = new Changes(this.#ancestors, true)
    probe.compare(1, a, b)
    return probe.changed === 0
  }

  #keyText(key: unknown): string {
    if (typeof key !== "object") return textOf(key)
    const whole = new Changes(this.#ancestors)
    whole.compare(1, absent, key)
    return `${whole.changed} ${whole.created}`
  }

  #add(hash: number, isInNew: boolean): void {
    if (!isInNew) return void (this.changed = (this.changed + hash) >>> 0)
    this.created = (this.created + hash) >>> 0
    if (++this.count > sampleSize && hash >= this.sample.at(-1)!) return
    this.sample.splice(this.sample.findLastIndex((smaller) => smaller < hash) + 1, 0, hash)
    if (this.count > sampleSize) this.sample.pop()
  }
}

/** Values that cannot be walked, such as a state with a cycle, all get one fingerprint. No snapshot can hold them. */
export const fingerprintOf = (before: unknown, after: unknown, result: unknown): Fingerprint => {
  const changes = new Changes()
  try {
    changes.compare(1, before, after)
    changes.compare(2, absent, result)
  } catch {
    return [0, 0, 0, []]
  }
  return [changes.changed, changes.created, changes.count, changes.sample]
}

export const isSame = (a: Fingerprint, b: Fingerprint): boolean => a[0] === b[0] && a[1] === b[1]

/** Whether the second outcome is the first one with further fields in its new objects, as far as the samples show. */
export const isExtended = ([changed, , count, sample]: Fingerprint, extended: Fingerprint): boolean => {
  const [otherChanged, , otherCount, otherSample] = extended
  const sampledUpTo = otherCount > sampleSize ? otherSample.at(-1)! : Infinity
  return changed === otherChanged && count < otherCount
    && sample.every((hash) => hash > sampledUpTo || otherSample.includes(hash))
}
