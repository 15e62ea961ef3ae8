/**
 * The built-in SQLite of Node.js, loaded without the experimental warning that Node 22 prints into the server's log.
 */
import type * as sqlite from "node:sqlite"

const { emitWarning } = process
process.emitWarning = () => {}
export const { DatabaseSync } = process.getBuiltinModule("node:sqlite")
process.emitWarning = emitWarning
export type DatabaseSync = sqlite.DatabaseSync
