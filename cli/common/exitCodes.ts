/** The documented exit codes, other than 0: holds. */
export const exitCodes = {
  /** A property is violated. */
  violated: 1,
  /** Bad usage or bad input. */
  badInput: 2,
  /** Time or memory did not suffice. */
  undecided: 3,
  /** A tool is missing. */
  missingTool: 4,
  /** The cluster goes on without this server. */
  removed: 5,
  interrupted: 130
} as const

/** A mistake of our own: nothing was found out, and stderr has a stack. */
export const ourMistake = 70

export type EndingName = keyof typeof exitCodes
