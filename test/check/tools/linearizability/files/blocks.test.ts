// Goal: a directory may have more histories than a process may have open files.
// Method: run the command with a low limit on open files.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { gzipSync } from "node:zlib"
import { expect, test } from "vitest"
import { spawnSync } from "../../../../../check/tools/support/childProcess.ts"
import { lockstep } from "../../../../support/Program.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const history = `{"client":1,"op":"put","key":"k","value":"a","call":1,"return":2,"output":null}
{"client":1,"op":"get","key":"k","value":null,"call":3,"return":4,"output":"a"}\n`

test.for(["jsonl", "jsonl.gz"])(
  "each of 300 files named *.%s is closed after its first bytes are read",
  (extension) => {
    const folder = temporaryDirectory()
    for (let n = 0; n < 300; n++)
      writeFileSync(
        join(folder, `${n}.${extension}`),
        extension.endsWith(".gz") ? gzipSync(history) : history
      )
    const command = ["-c", 'ulimit -n 128 && exec "$@"', "sh", ...lockstep("verify", folder, "--threads", "1")]
    const { status, stderr, stdout } = spawnSync("sh", command, { encoding: "utf8" })
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" })
    expect(stdout.match(/^ok /gm)).toHaveLength(300)
  }
)
