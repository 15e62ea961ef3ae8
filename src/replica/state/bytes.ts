/**
 * Guards the typed arrays of a state, which cannot be frozen. They are copied before a call, and compared after it.
 * Those in a HashMap or HashSet are copied only when the call reaches their entry. Other values cost nothing.
 */

/** For a frozen object, its parts that are typed arrays or lead to some. */
const holders = new WeakMap<object, Array<object>>()

/** The objects that the current call has reached, with a copy of each typed array. */
let reached: Map<object, Buffer | undefined> | undefined

export const holdsBytes = (value: unknown): value is object => ArrayBuffer.isView(value) || holders.has(value as object)

export const noteHolder = (holder: object, part: object): void => {
  const parts = holders.get(holder)
  if (parts === undefined) holders.set(holder, [part])
  else parts.push(part)
}

const bytesOf = ({ buffer, byteLength, byteOffset }: ArrayBufferView): Buffer =>
  Buffer.from(buffer, byteOffset, byteLength)

const reach = (roots: ReadonlyArray<object>): void => {
  if (reached === undefined) return
  const open = [...roots]
  for (let object = open.pop(); object !== undefined; object = open.pop()) {
    if (reached.has(object)) continue
    reached.set(object, ArrayBuffer.isView(object) ? Buffer.from(bytesOf(object)) : undefined)
    for (const part of holders.get(object) ?? []) open.push(part)
  }
}

/** Makes each read of this field of a HashMap's node count as reaching the parts. */
export const watchField = (node: object, field: string, parts: ReadonlyArray<object>): void => {
  const value: unknown = Reflect.get(node, field)
  Object.defineProperty(node, field, {
    get: () => {
      reach(parts)
      return value
    },
    set: (next: unknown) => {
      Object.defineProperty(node, field, { value: next, writable: true })
    }
  })
}

/** Runs a call on a frozen state. A change of a typed array in that state is undone, and makes the call throw. */
export const guardingBytes = <A>(state: unknown, call: () => A): A => {
  const outer = reached
  const copies = reached = new Map<object, Buffer | undefined>()
  let isChanged = false
  let result: A
  try {
    if (holdsBytes(state)) reach([state])
    result = call()
  } finally {
    reached = outer
    // Two arrays may share memory, so the earliest copy is restored last.
    for (const [view, copy] of [...copies].toReversed()) {
      if (!ArrayBuffer.isView(view) || copy!.equals(bytesOf(view))) continue
      bytesOf(view).set(copy!)
      isChanged = true
    }
  }
  if (isChanged) throw new TypeError("Cannot assign to read only elements of a typed array")
  return result
}
