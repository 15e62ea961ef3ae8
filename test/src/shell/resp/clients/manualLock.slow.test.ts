// Goal: the manual's program for LOCKSTEP.LOCK either writes or raises an error, and so does that of version 0.11.0.
// Method: redis-py runs the text of the page against three processes, while another connection disturbs it.
import { execFile } from "node:child_process"
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { promisify } from "node:util"
import { afterAll, beforeAll, describe, expect, test } from "vitest"
import { ServedCluster } from "../../../../support/ServedCluster.ts"
import { joinGroups, layout } from "../../wholeServer/sharded.ts"
import { redisClients } from "./install.ts"

const page = readFileSync(join(import.meta.dirname, "../../../../../docs/run/locks.md"), "utf8")
const program = /```python\n([^`]*LOCKSTEP\.LOCK[^`]*)```/.exec(page)![1]!

const formerProgram = `
owner = str(uuid.uuid4())
token = client.execute_command("LOCKSTEP.LOCK", "report", owner, 30_000)
if token is not None:
    with client.pipeline() as pipe:
        pipe.watch("report:token")
        if pipe.get("report:token") in (str(token), str(token).encode()):
            pipe.multi()
            pipe.set("pages", 8)
            pipe.execute()
    client.execute_command("DELEX", "report", "IFEQ", token)
`

const { command: [python], needs } = redisClients.find(({ name }) => name === "redis-py")!

describe.each([["without shards", false], ["with shards", true]])("%s", (_, isSharded) => {
  let cluster: ServedCluster
  beforeAll(async () => {
    cluster = await ServedCluster.make(isSharded ? layout : { commandTimeout: layout.commandTimeout })
    cluster.start()
    await (isSharded ? joinGroups(cluster) : cluster.leader())
  })
  afterAll(() => cluster.remove())

  const failure = (text: string) => ({ error: expect.stringContaining(text), written: false })
  test.for([
    ["writes and releases", program, "none", { error: null, attempts: 1, written: true, held: false }],
    ["retries after a renewal", program, "renewal", { error: null, attempts: 3, written: true, held: false }],
    ["fails while the lock is held", program, "holder", { ...failure("held"), attempts: 0, held: true }],
    ["fails once the lock is lost", program, "next holder", { ...failure("lost"), attempts: 1, held: true }],
    ["of 0.11.0 fails", formerProgram, "none", { ...failure("wrong number of arguments"), attempts: 0, held: false }]
  ])("the program %s", async ([, text, disturbance, expected], { skip }) => {
    if (!existsSync(needs)) skip("not installed: node test/src/shell/resp/clients/install.ts")
    const words = [
      join(import.meta.dirname, "manualLock.py"),
      cluster.ports.s2!.clients.split(":")[1]!,
      text,
      disturbance
    ]
    const { stdout } = await promisify(execFile)(python!, words)
    expect(JSON.parse(stdout)).toEqual(expected)
  })
})
