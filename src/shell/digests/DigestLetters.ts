/** The letters with which servers compare their states. */
import { controlMessages } from "../control/ControlMessages.ts"
import type { DigestLetter } from "../control/digests.ts"

export type { DigestLetter }

export const encodeDigestLetter = (letter: DigestLetter): string =>
  controlMessages.digests.prefix + JSON.stringify(letter)

/** `undefined` for a letter of another kind, or one that this release cannot read. */
export const decodeDigestLetter: (text: string) => DigestLetter | undefined = controlMessages.digests.decode
