/** Marks the objects that `freeze` has entered. */

/** A constructor that returns its argument, which then gets the private fields of a subclass. */
const Itself = function(object: object) {
  return object
} as unknown as new(object: object) => object

class Visited extends Itself {
  readonly #isVisited = true

  static has(object: object): boolean {
    return #isVisited in object && object.#isVisited
  }
}

/** For an engine that adds no private field to a frozen object. */
const unmarked = new WeakSet<object>()

export const isVisited = (object: object): boolean => Visited.has(object) || unmarked.has(object)

/**
 * Remembers objects by adding a private field to them, which no other code can see. A WeakSet with millions of members
 * would slow down every garbage collection, and a frozen object may still hold one that is not frozen. True once for
 * each object.
 */
export const isFirstVisit = (object: object): boolean => {
  if (isVisited(object)) return false
  try {
    void new Visited(object)
  } catch {
    unmarked.add(object)
  }
  return true
}
