/** Steps that the tests of restored clusters share. */
import { execFile } from "node:child_process"
import { rmSync } from "node:fs"
import { connect } from "node:net"
import { dirname, join } from "node:path"
import { promisify } from "node:util"
import { lockstep } from "../../../support/Program.ts"
import { until } from "../../../../check/tools/support/until.ts"
import type { ServedCluster } from "../../../support/ServedCluster.ts"

export const backupFileOf = (cluster: ServedCluster): string => join(dirname(cluster.folderOf("s1")), "backup")

/** Runs `lockstep admin` until it succeeds: on a busy machine a leader may be late. */
export const administer = async (cluster: ServedCluster, ...args: ReadonlyArray<string>): Promise<string> => {
  for (let attempts = 1;; attempts++) {
    const { code, stderr, stdout } = await cluster.admin(...args)
    if (code === 0 || /already$|has not joined/m.test(stderr)) return stdout
    if (attempts === 4) throw new Error(`admin ${args.join(" ")}: ${stderr}`)
  }
}

/** Replaces the data of the servers by the backup, each with a `restore --id` of its own, and starts them. */
export const restoreEach = async (cluster: ServedCluster, file: string): Promise<void> => {
  await cluster.killAll()
  for (const id of cluster.ids) {
    const folder = cluster.folderOf(id)
    rmSync(folder, { recursive: true, force: true })
    const [program, ...args] = lockstep("restore", file, "--cluster", `${folder}.json`, "--data", folder, "--id", id)
    await promisify(execFile)(program!, args)
  }
  cluster.start()
}

/** The first line of the reply to an inline command, on a new connection; empty if the connection fails. */
export const firstLine = (address: string, command: string): Promise<string> =>
  new Promise((resolve) => {
    const [host, port] = address.split(":")
    const socket = connect(Number(port), host, () => socket.write(`${command}\r\n`))
    socket.on("error", () => resolve("")).on("close", () => resolve("")).once("data", (data) => {
      resolve(data.toString().split("\r\n")[0]!)
      socket.destroy()
    })
  })

/** The reply to an inline command, from the first server that replies with an integer. */
export const integerReply = async (cluster: ServedCluster, command: string): Promise<number> => {
  let line = ""
  await until(`an integer in reply to ${command}`, async () => {
    for (const id of cluster.ids) if (!line.startsWith(":")) line = await firstLine(cluster.ports[id]!.clients, command)
    return line.startsWith(":")
  })
  return Number(line.slice(1))
}
