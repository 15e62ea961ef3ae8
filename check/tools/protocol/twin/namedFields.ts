/** An array, Set or Map can have a field with a name, as after `votes[voter] = true`. No hash or copy would keep it. */
import { isRecord } from "../values/defect.ts"
import { show } from "../values/index.ts"
import { objectsIn } from "../values/objects.ts"

/** The first named field of an array, Set or Map. Immer freezes a Set or Map by adding methods, which do not count. */
export const namedFieldOf = (collection: object): string | undefined => {
  if (Array.isArray(collection)) {
    // Node would make a string of each index for the keys.
    const { length } = collection
    return Object.values(collection).length === length ? undefined : Object.keys(collection)[length]
  }
  for (const name in collection) if (typeof Reflect.get(collection, name) !== "function") return name
  return undefined
}

/** The sentence for the first named field in a value, which is called `name`. */
export const namedFieldIn = (value: unknown, name: string): string | undefined => {
  for (const object of objectsIn(value)) {
    const field = isRecord(object) ? undefined : namedFieldOf(object)
    if (field === undefined) continue
    const [kind, remedy] = Array.isArray(object)
      ? ["an array", "use an object or a Map for keys that are not indices"]
      : object instanceof Map
      ? ["a Map", "use set(key, value)"]
      : ["a Set", "use add(element)"]
    const subject = `${name || "the value"} ${object === value ? "is" : "contains"} ${kind}`
    return `${subject} with the named field ${show(field)}, which a state cannot hold: ${remedy}`
  }
  return undefined
}
