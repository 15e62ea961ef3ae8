/** Makes a state read-only, so that a change in place throws. */

/** Freezes the value and all that it holds, and returns it. What is frozen already costs nothing. */
export const freeze = <A>(value: A): A => {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return value
  if (!Array.isArray(value) && Object.getPrototypeOf(value) !== Object.prototype) return value
  for (const child of Object.values(Object.freeze(value))) freeze(child)
  return value
}
