// A map from the keys of a history. Plain JavaScript may pass a key such as `["users", 7]` or a Buffer, and creates a
// new one for each call. A `Map` would take each for another key, and check each operation alone.
import { hasToJson } from "./json.ts"
import { isObject, isRecord } from "./keyOrder.ts"

/** Compares arrays, plain objects, bytes and objects with `toJSON` by their content, and other keys as a `Map` does. */
export class KeyMap<Value> {
  readonly #values = new Map<unknown, Value>()
  /** For each content, an object that stands for it. The key itself cannot, because its owner may change it. */
  readonly #tokens = new Map<string, object>()
  /** A number for each part of a key that has no parts of its own. */
  readonly #atoms = new Map<unknown, number>()

  get(key: unknown): Value | undefined {
    return this.#values.get(this.#tokenOf(key))
  }

  set(key: unknown, value: Value): void {
    this.#values.set(this.#tokenOf(key), value)
  }

  values(): Iterable<Value> {
    return this.#values.values()
  }

  #tokenOf(key: unknown): unknown {
    if (!isObject(key)) return key
    const content = this.#contentOf(key)
    if (!this.#tokens.has(content)) this.#tokens.set(content, {})
    return this.#tokens.get(content)
  }

  #contentOf(part: unknown): string {
    if (Array.isArray(part)) return `[${part.map((item) => this.#contentOf(item)).join()}]`
    if (ArrayBuffer.isView(part)) return `<${new Uint8Array(part.buffer, part.byteOffset, part.byteLength).join()}>`
    if (hasToJson(part)) return this.#contentOf(part.toJSON())
    if (isRecord(part)) return `{${Object.entries(part).map((field) => this.#contentOf(field)).sort().join()}}`
    if (!this.#atoms.has(part)) this.#atoms.set(part, this.#atoms.size)
    return String(this.#atoms.get(part))
  }
}
