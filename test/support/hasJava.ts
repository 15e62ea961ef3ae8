/** The probe for Java. A test that runs TLC is skipped without it. */
import { spawnSync } from "node:child_process"

export const hasJava: boolean = spawnSync("java", ["-version"]).status === 0
