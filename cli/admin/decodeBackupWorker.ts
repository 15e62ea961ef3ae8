/** The thread of `decodeBackup.ts`. */
import { parentPort, workerData } from "node:worker_threads"
import { backupContents } from "../../src/shell/backup/backupContents.ts"

parentPort!.postMessage(backupContents(...workerData as Parameters<typeof backupContents>), [])
