// Which of TLC's and SANY's messages can be left out, and which warnings leave a verdict intact. Both are allow-lists:
// an unknown message is shown, and an unknown warning puts a pass in doubt. The codes are those of tlc2.output.EC.

const routine: ReadonlySet<number> = new Set([
  // The version, the mode, the start and the end; Java classes that were loaded; files that were written.
  2262,
  2187,
  2188,
  2185,
  2186,
  2168,
  2501,
  // Progress of the initial states, of the search, of a simulation and of the liveness check; checkpoints.
  2190,
  2191,
  2207,
  2208,
  2269,
  2204,
  2205,
  2206,
  2209,
  2210,
  2211,
  2268,
  2192,
  2267,
  2263,
  2195,
  2196,
  // Coverage.
  2202,
  2774,
  2776,
  2777,
  2778,
  2779
])

/** Distributed TLC reports its workers with the codes from 7000, which `distributed/` reads. */
export const isRoutine = (code: number): boolean => routine.has(code) || (code >= 7000 && code < 7100)

const harmless: ReadonlySet<number> = new Set([
  // TLC evaluated an unusual expression as TLA+ defines it: EXCEPT outside a domain, or a contradicted UNCHANGED.
  2141,
  2142,
  2143,
  2144,
  // Advice: a constant invariant, a property of the initial state, a tautology, no fairness, a small symmetry set.
  2149,
  2255,
  2257,
  2258,
  2259,
  2300,
  // Java: the garbage collector, a class that matches no operator, a temporary file, the kind of fingerprint set.
  2401,
  2400,
  2402,
  2403,
  2270,
  2156,
  // The caller judges these itself: the subscript of Next, and liveness under SYMMETRY or a constraint.
  2139,
  2140,
  2279,
  2284
])

/** A lost worker takes only its statistics with it: the server gives its states to the others. The code is a general one. */
const lostWorker = /^(?:Failed to read remote worker cache statistic|Ignoring attempt to exit dead worker)/

export const isHarmless = (code: number, text: string): boolean => harmless.has(code) || lostWorker.test(text)

/** Java's standard error, without the line in which it repeats JAVA_TOOL_OPTIONS or a similar variable. */
export const withoutPickedUp = (text: string): string => text.replace(/^(?:NOTE: )?Picked up \w+_OPTIONS.*/gm, "")

const SanyProgress = /^(?:Parsing file|Semantic processing of module|Linting of module) /
const SanyHeading = /^(?:Semantic errors(?: in global context)?:|Warnings \(\d+\) .*|\*\*\* Warnings: \d+)$/

/** All that SANY wrote except its progress and headings, one warning in each line. */
export function sanyWarnings(lines: ReadonlyArray<string>): ReadonlyArray<string> {
  const text = lines.map((line) => SanyProgress.test(line) || SanyHeading.test(line.trim()) ? "" : line).join("\n")
  // A blank line also separates a warning from the place before it.
  return text.replace(/^(line \d+, .* of module \w+|In module \w+|Unknown location)\s*\n/gm, "$1: ")
    .split(/\n\s*\n|\n(?=!! )/)
    .map((warning) => warning.replace(/^\s*!! WARNING:/, "").replace(/\s+/g, " ").trim())
    .filter((warning) => warning !== "")
}
