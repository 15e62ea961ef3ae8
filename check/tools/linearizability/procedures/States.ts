// The states of a model, numbered from 0. Equal states, and only those, have the same number.
import { hasToJson, isPlain, isSameState, isState } from "../history/json.ts"
import type { Model } from "../history/Model.ts"
import { HashIndex, mix, NO_ENTRY } from "./HashIndex.ts"

/** Estimates in bytes: for a state with its table entries, and for each object, value and character in it. */
const STATE_BYTES = 250
const OBJECT_BYTES = 32
const VALUE_BYTES = 8
const CHARACTER_BYTES = 2

const float = new Float64Array(1)
const floatBits = new Int32Array(float.buffer)

export class States<S> {
  readonly all: Array<S> = []
  /** The bytes of each state, and of all. */
  readonly sizes: Array<number> = []
  bytes = 0
  readonly #model: Pick<Model<S>, "name" | "equal" | "hash">
  readonly #index = new HashIndex()
  /** A number for each result of the model's `hash`. */
  readonly #keys = new Map<unknown, number>()
  /** The bytes of the state that is being hashed. */
  #size = 0

  constructor(model: Pick<Model<S>, "name" | "equal" | "hash">) {
    this.#model = model
  }

  number(state: S): number {
    this.#size = STATE_BYTES
    const hash = mix(0, this.#hashOf(state))
    const index = this.#index
    for (let known = index.latest(hash); known !== NO_ENTRY; known = index.earlier(known))
      if (this.#areEqual(this.all[known]!, state)) return known
    this.all.push(state)
    this.sizes.push(this.#size)
    this.bytes += this.#size
    return index.add(hash)
  }

  /** A key by which equal states sort alike in every table. */
  sortKey(state: S): string | number {
    return this.#model.hash?.(state) ?? this.#hashOfJson(state)
  }

  #areEqual(a: S, b: S): boolean {
    const model = this.#model
    if (model.hash === undefined) return isSameState(a, b) && (model.equal === undefined || model.equal(a, b))
    if (model.equal !== undefined) return model.equal(a, b)
    return isState(a) && isState(b) ? isSameState(a, b) : this.#refuse()
  }

  #hashOf(state: S): number {
    if (this.#model.hash === undefined) return this.#hashOfJson(state)
    const key = this.#model.hash(state)
    // A text from `hash` stands for a state of about its size.
    if (typeof key === "string") this.#size += (key === state ? 1 : 2) * CHARACTER_BYTES * key.length
    const known = this.#keys.get(key)
    return known ?? this.#keys.set(key, this.#keys.size).size - 1
  }

  #hashOfJson(value: unknown): number {
    if (typeof value === "number" && (value | 0) === value) return value | 0
    if (typeof value === "string") return this.#hashOfText(value)
    if (typeof value === "object") return value === null ? -1001 : this.#hashOfObject(value)
    if (typeof value === "boolean") return value ? -1002 : -1003
    if (typeof value === "bigint") return this.#hashOfText(String(value))
    if (!Number.isFinite(value)) return this.#refuse()
    float[0] = value as number
    return mix(floatBits[0]!, floatBits[1]!)
  }

  #hashOfText(text: string): number {
    this.#size += CHARACTER_BYTES * text.length
    const odd = text.length & 1
    // Each multiplication waits for the one before, so it takes two characters.
    let hash = odd === 0 ? 0 : text.charCodeAt(0) + 1
    for (let i = odd; i < text.length; i += 2) hash = mix(hash, text.charCodeAt(i) | text.charCodeAt(i + 1) << 16)
    return hash
  }

  #hashOfObject(object: object): number {
    this.#size += OBJECT_BYTES
    let hash = 0
    if (Array.isArray(object)) {
      this.#size += VALUE_BYTES * object.length
      for (let i = 0; i < object.length; i++) {
        const item: unknown = object[i]
        hash = mix(hash, this.#hashOfJson(item === undefined && !(i in object) ? null : item))
      }
      return mix(hash, object.length)
    }
    if (hasToJson(object)) return this.#hashOfJson(object.toJSON())
    if (!isPlain(object)) return this.#refuse()
    // A sum does not depend on the order of the keys.
    for (const key in object) {
      this.#size += 3 * VALUE_BYTES
      hash = (hash + mix(mix(this.#hashOfText(key), this.#hashOfJson(object[key as never] ?? null)), 0)) | 0
    }
    return hash
  }

  /** As JSON, all Maps look the same, so the search would take different states for one. */
  #refuse(): never {
    throw new TypeError(`the states of model ${this.#model.name} are not plain JSON: give it "equal" and "hash"`)
  }
}
