/** Records which of the student's private methods run within a call, so that a finding can list them. */
import type { Store } from "./Store.ts"

const publicMethods = "constructor call receive timeout value request apply snapshot restore".split(" ")

const traced = new WeakSet<object>()
let running: Set<string> | undefined

/** Wraps the private methods of both classes, once. */
export const traceHelpers = ({ Client, Server }: Store): void => {
  for (const { prototype } of [Client, Server]) {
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
