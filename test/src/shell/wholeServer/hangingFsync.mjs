// Preloaded into a server: while the named pipe in HANGING_FSYNC exists, each fdatasync blocks a thread of Node's pool, as a hanging disk does.
import fs from "node:fs"
import { syncBuiltinESMExports } from "node:module"

const { fdatasync } = fs
const pipe = process.env.HANGING_FSYNC
fs.fdatasync = (fd, done) => fs.existsSync(pipe) ? fs.open(pipe, "r", () => {}) : fdatasync(fd, done)
syncBuiltinESMExports()
