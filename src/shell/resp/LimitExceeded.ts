/** Thrown by a job of `OptimisticCommands` that has grown too large. None of its writes take effect. */
export class LimitExceeded extends Error {}
