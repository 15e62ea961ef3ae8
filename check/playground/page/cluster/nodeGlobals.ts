/** What the linearizability checker uses of Node.js for its built-in models. The build injects it for the globals. */
import { isDeepStrictEqual } from "../engine/isDeepStrictEqual.ts"

class Bytes extends Uint8Array {
  write(text: string): number {
    return new TextEncoder().encodeInto(text, this).written
  }

  copy(target: Uint8Array): void {
    target.set(this)
  }

  compare(target: Uint8Array, targetStart: number, targetEnd: number, start: number, end: number): number {
    const [own, other] = [this.subarray(start, end), target.subarray(targetStart, targetEnd)]
    const at = own.findIndex((byte, n) => byte !== other[n])
    return Math.sign(at < 0 ? own.length - other.length : own[at]! - (other[at] ?? -1))
  }

  override toString(encoding: "utf8" | "latin1" = "utf8", start = 0, end = this.length): string {
    const bytes = this.subarray(start, end)
    if (encoding === "utf8") return new TextDecoder().decode(bytes)
    return Array.from(bytes, (byte) => String.fromCharCode(byte)).join("")
  }
}

const alloc = (size: number): Bytes => new Bytes(size)

export const PageBuffer = {
  alloc,
  allocUnsafeSlow: alloc,
  from: (data: string | Uint8Array): Bytes =>
    new Bytes(typeof data === "string" ? new TextEncoder().encode(data) : data)
}

/** A page cannot measure its heap. The checker's own budget of time and memory still applies. */
export const getBuiltinModule = (): object => ({
  getHeapStatistics: () => ({ heap_size_limit: Infinity, used_heap_size: 0 }),
  isDeepStrictEqual,
  types: {
    isDate: (value: unknown): boolean => value instanceof Date,
    isMap: (value: unknown): boolean => value instanceof Map,
    isSet: (value: unknown): boolean => value instanceof Set,
    isTypedArray: (value: unknown): boolean => ArrayBuffer.isView(value) && !(value instanceof DataView)
  }
})
