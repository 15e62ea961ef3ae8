import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"

const letters = "xyzabcdefghijmnpqrtuvw"

/** A value for the next write: x, y, z, a, …, then x1, y1, …. A lost or repeated write is then easy to see. */
export const freshValue = (moment: RaftMoment): string => {
  const used = new Set<string>()
  for (let m: RaftMoment | undefined = moment; m !== undefined; m = m.parent) {
    if (m.event.type === "propose" || m.event.type === "client") {
      for (const word of m.line.split(/[ "]/)) used.add(word)
    }
  }
  for (let n = 0;; n++) {
    const value = letters[n % letters.length]! + (Math.floor(n / letters.length) || "")
    if (!used.has(value)) return value
  }
}
