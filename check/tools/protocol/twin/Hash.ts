/** Hashes of 96 bits. The hash of a composite value is the sum of the hashes of its parts, mixed once more. */

export const mix = (word: number): number => {
  const first = Math.imul(word ^ word >>> 16, 0x7feb352d)
  const second = Math.imul(first ^ first >>> 15, 0x846ca68b)
  return second ^ second >>> 16
}

export interface Hash {
  a: number
  b: number
  c: number
}

export const newHash = (): Hash => ({ a: 0, b: 0, c: 0 })

/** Sets the hash to a permutation of the three words, in which each word depends on all. */
export const setHash = (hash: Hash, a: number, b: number, c: number): void => {
  const first = mix(a + 0x3c6ef372 | 0)
  const second = mix(b + first | 0)
  const third = hash.c = mix(c + second | 0)
  hash.b = mix(second + (hash.a = mix(first + third | 0)) | 0)
}

/** One word of the hash of a key and its value. The factor tells a pair from its reverse. */
export const paired = (key: number, value: number): number => mix(Math.imul(key, 0x9e3779b1) + value | 0)

export const hashOfWords = (words: Iterable<number>): Hash => {
  const hash = newHash()
  for (const word of words) setHash(hash, hash.a ^ word, hash.b, hash.c + 1 | 0)
  return hash
}

export const areEqual = (x: Hash, y: Hash): boolean => x.a === y.a && x.b === y.b && x.c === y.c

export const keyOf = ({ a, b, c }: Hash): string => `${a} ${b} ${c}`
