/**
 * Effect encodes and decodes a value by recursion. The depth at which the stack overflows differs between servers, and
 * grows as a process warms up. So what Effect must decode has a fixed limit, far below that depth.
 */

/** Every server checks this limit when it applies a command, so a change would make servers diverge. */
export const maxDepth = 100

export const tooDeep = `it is nested more than ${maxDepth} levels deep`

/** Whether the value has more than this many levels of arrays and objects. */
export const isTooDeep = (value: unknown, levels = maxDepth): boolean =>
  typeof value === "object" && value !== null && !ArrayBuffer.isView(value)
  && (levels === 0 || Object.values(value).some((part) => isTooDeep(part, levels - 1)))

/** Returns the value, or throws if it is too deep. */
export const withinDepth = <A>(value: A): A => {
  if (isTooDeep(value)) throw new RangeError(tooDeep)
  return value
}
