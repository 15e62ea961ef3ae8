/** Records which of the student's private methods run within a call, so that a finding can list them. */

const traced = new WeakSet<object>()
let running: Set<string> | undefined

/** Wraps the other methods of the classes, once. */
export const traceHelpers = (classes: ReadonlyArray<Function>, publicMethods: ReadonlyArray<string>): void => {
  for (const { prototype } of classes) {
    if (traced.has(prototype)) continue
    traced.add(prototype)
    for (const [name, { value: method }] of Object.entries(Object.getOwnPropertyDescriptors(prototype))) {
      if (typeof method !== "function" || publicMethods.includes(name)) continue
      Reflect.set(prototype, name, function(this: unknown, ...args: ReadonlyArray<unknown>): unknown {
        running?.add(name)
        return method.apply(this, args)
      })
    }
  }
}

/** Adds to `names` each private method that `work` calls. */
export const recordHelpers = (names: Set<string>, work: () => void): void => {
  running = names
  try {
    work()
  } finally {
    running = undefined
  }
}
