/** The tests that read a TLA+ module need Java, and are skipped without it. */
import { spawnSync } from "node:child_process"

export const hasJava = spawnSync("java", ["-version"], { timeout: 60_000, killSignal: "SIGKILL" }).status === 0
