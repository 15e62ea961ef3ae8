import { cpSync, existsSync, globSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs"
import { join } from "node:path"

/** Takes a snapshot of a directory. The result puts its bytes back into the same files, as a volume's snapshot does. */
export const snapshotVolume = (directory: string): () => void => {
  const copy = `${directory}.snapshot`
  const filesIn = (root: string) => globSync("**", { cwd: root }).filter((name) => statSync(join(root, name)).isFile())
  cpSync(directory, copy, { recursive: true, filter: (path) => !statSync(path).isSocket() })
  return () => {
    for (const name of filesIn(directory)) if (!existsSync(join(copy, name))) rmSync(join(directory, name))
    for (const name of filesIn(copy)) writeFileSync(join(directory, name), readFileSync(join(copy, name)))
  }
}
