// The jar with which a user's module is translated and checked.
import { resolve } from "node:path"
import { ToolMissing } from "./errors.ts"
import { findTlc } from "./findTlc.ts"
import { isFile } from "./readable.ts"

/** The jar that an option names, or else that of `findTlc`. */
export async function jarOf(given: string | undefined, signal?: AbortSignal): Promise<string> {
  if (given === undefined) return findTlc(signal)
  if (!isFile(given)) throw new ToolMissing(`${given}: no such file`)
  return resolve(given)
}
