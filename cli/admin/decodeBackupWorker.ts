/** The child process of `decodeBackup.ts`. */
import { backupContents } from "../../src/shell/backup/backupContents.ts"
import type { Decoded } from "./decodeBackup.ts"

process.once("message", (request: Parameters<typeof backupContents>) => {
  try {
    process.send!({ contents: backupContents(...request) } satisfies Decoded)
  } catch (error) {
    process.send!({ error } satisfies Decoded)
  }
})
