/** The length of a comparison. */
export interface Pace {
  readonly rounds: number
  /** The measured seconds of one side in one round. */
  readonly seconds: number
  /** The seconds of load before those, which do not count. */
  readonly leadIn: number
  /** A factor on the length of each warm-up. */
  readonly warmUp: number
}
