/**
 * Thrown by a job of `OptimisticCommands` that has grown too large. None of its writes take effect. The message is the
 * error reply, with its code.
 */
export class LimitExceeded extends Error {}
