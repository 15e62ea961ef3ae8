/** The time after which a test or a synchronous child process counts as hung. vitest.config.ts sets it for each tier. */
export const hangLimitMs = (): number => Number(process.env["LOCKSTEP_HANG_LIMIT_MS"] ?? 600_000)

/** The limit of one wait. A wait fails before its test does, because its message names what did not happen. */
export const waitLimitMs = (): number => hangLimitMs() / 2
