import * as Effect from "effect/Effect"
import { globSync, readFileSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { execFileSync } from "../../../../check/tools/support/childProcess.ts"
import { fileNameIn } from "../../../../src/shell/storage/Files.ts"

/**
 * Unpacks a sample of data directories. An upgrade opens the original directory, but an unpacked one is a copy, which a
 * server distrusts. This function therefore records each identity file's new inode in that file, and changes nothing else.
 */
export const unpack = (archive: string, directory: string): void => {
  execFileSync("tar", ["xzf", archive, "-C", directory])
  for (const name of globSync("**/identity", { cwd: directory })) {
    const path = join(directory, name)
    const inode = Effect.runSync(fileNameIn(dirname(path))("identity"))
    writeFileSync(path, readFileSync(path, "utf8").replace(/"file":"[^"]*"/, `"file":"${inode}"`))
  }
}
