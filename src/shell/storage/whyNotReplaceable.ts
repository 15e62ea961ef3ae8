/** The check before a finished file is renamed to a path that the user has chosen. */
import { existsSync, statSync } from "node:fs"

/**
 * The reason to refuse a path that leads to a named pipe, a socket or a device. A rename would remove that file, and send
 * it nothing. The check follows symbolic links, because `/dev/stdout` is one.
 */
export const whyNotReplaceable = (path: string): string | undefined => {
  if (!existsSync(path)) return undefined
  const found = statSync(path)
  if (found.isFile() || found.isDirectory()) return undefined
  const kind = found.isFIFO() ? "named pipe" : found.isSocket() ? "socket" : "device"
  return `the path is a ${kind}, and only a regular file can be replaced`
}
