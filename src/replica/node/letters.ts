/** The letters that forward a request to the leader. Each is `>` and a JSON object. */
import { controlMessages } from "../../shell/control/ControlMessages.ts"
import type { ForwardingLetter } from "../../shell/control/forwarding.ts"

export type { ForwardingLetter }

export const textOf = (letter: ForwardingLetter): string => controlMessages.forwarding.prefix + JSON.stringify(letter)

/** `undefined`: the text is for another listener, or is malformed. */
export const letterIn: (text: string) => ForwardingLetter | undefined = controlMessages.forwarding.decode
