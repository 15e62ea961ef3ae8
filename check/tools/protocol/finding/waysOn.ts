/** What a user can do when `explore` runs out of memory. */

export const waysOn = (
  { fingerprints, walks }: { readonly fingerprints?: boolean | undefined; readonly walks?: number | undefined },
  allowsFingerprints: boolean
): string => {
  if (walks !== undefined) return "to go on, raise --memory or lower --max-depth (the options memoryMb and maxDepth)"
  const [flag, option] = fingerprints || !allowsFingerprints ? ["", ""] : ["--fingerprints, ", "fingerprints, "]
  return `to go on, use ${flag}--max-depth N, --walks N or a larger --memory `
    + `(the options ${option}maxDepth, walks and memoryMb)`
}
