/** Limits on encoded values, in UTF-16 code units. Each fits into a letter and a log entry. */

export const maxCommandLength = 2 ** 20

/** Every server checks this limit when it applies a command, so a change would make servers diverge. */
export const maxResultLength = 2 ** 20

/** The exact form of a result, which a response has beside the JSON. */
export const maxExactLength = 3 * 2 ** 20

export const maxInitialLength = 2 ** 22

/** A longer reason is cut. */
export const maxReasonLength = 2000
