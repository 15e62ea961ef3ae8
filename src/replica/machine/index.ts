/** A user's state machine, hosted on the replica. */
export { decodeCommand, encodeCommand } from "./commands.ts"
export { hasBegun } from "./Hosted.ts"
export type { Hosted, HostedRequest } from "./Hosted.ts"
export { hostedMachine } from "./hostedMachine.ts"
export type { HostedGauges, HostedMachine } from "./hostedMachine.ts"
export { CannotApply } from "./reasons.ts"
export { decodeResponse } from "./responses.ts"
export type { Thrown } from "./responses.ts"
