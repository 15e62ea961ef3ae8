// Reading four bytes at once is about three times as fast as reading them one by one.

const views = new WeakMap<Uint8Array, DataView>()
let lastBytes: Uint8Array = new Uint8Array()
let lastView: DataView = new DataView(lastBytes.buffer)

/** A view of the bytes. Readers ask for the same one again and again, and get it at once. */
export const viewOf = (bytes: Uint8Array): DataView => {
  if (bytes === lastBytes) return lastView
  if (!views.has(bytes)) views.set(bytes, new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength))
  lastBytes = bytes
  lastView = views.get(bytes)!
  return lastView
}
