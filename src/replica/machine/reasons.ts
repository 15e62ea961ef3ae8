/** Errors as text. */
import { maxReasonLength } from "./limits.ts"

/** The message of anything that was thrown. This function never throws. */
export const messageOf = (thrown: unknown): string => {
  try {
    const { message, _tag } = Object(thrown)
    const text = message || (_tag ?? (thrown instanceof Error || typeof thrown !== "object" ? thrown : undefined))
    return String(text ?? JSON.stringify(thrown)).slice(0, maxReasonLength).toWellFormed()
  } catch {
    return "a value that cannot be printed"
  }
}

/** The message on one line. */
export const reasonOf = (thrown: unknown): string => messageOf(thrown).replaceAll(/\s*\n\s*/g, " ")

/** A server cannot apply a committed entry or read a snapshot. It stops, because it may skip nothing. */
export class CannotApply extends Error {
  readonly _tag = "CannotApply"
  override readonly name = "CannotApply"
}
