/** Whether the path has a Java that can run TLC. The tests that need one are skipped without it. */
import { javaVersion } from "../../check/tools/tlc/javaVersion.ts"

export const hasJava: boolean = await javaVersion().then(() => true, () => false)
