// Shortens the long lists in reports.

/** Longer lists are abbreviated. */
const SHOWN = 12

/** Keeps both ends of a long list, and the items at `positions` with their neighbours. Each gap becomes "…". */
export const abbreviated = (items: ReadonlyArray<string>, positions: Iterable<number>): ReadonlyArray<string> => {
  if (items.length <= SHOWN) return items
  const kept = new Set([0, items.length - 2, ...positions].flatMap((n) => [n - 1, n, n + 1]))
  return items.flatMap((item, n) => {
    if (kept.has(n) || (kept.has(n - 1) && kept.has(n + 1))) return [item]
    return kept.has(n - 1) ? ["…"] : []
  })
}
