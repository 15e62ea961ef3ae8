/** The names of the layers in the report. Each is also an argument of `lockstep check`. */

/** The form of a name that needs no quotes in a shell: `real-replicas-3-servers`. */
export const slugOf = (name: string): string => name.toLowerCase().replace(/[^\p{L}\d]+/gu, "-")

const inPlainWords: Readonly<Record<string, string>> = {
  "real replicas": "simulated servers",
  "labs": "lab tests",
  "progress": "liveness",
  "nemesis": "real servers under faults",
  "zoo": "planted bugs"
}

export const layerName = (section: string): string => slugOf(inPlainWords[section] ?? section)
