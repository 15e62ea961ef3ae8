/** A trace has the same settings from its first line to its last, also across an upgrade of its server. */
import * as Effect from "effect/Effect"
import { createReadStream, globSync } from "node:fs"
import { join, parse } from "node:path"
import { text } from "node:stream/consumers"
import type { ClusterFile } from "../../src/shell/ClusterFile.ts"

/** The trace's writer reports a file that cannot be read. */
const lacksWindow = async (trace: string): Promise<boolean> => {
  const start = await text(createReadStream(trace, { end: 2 ** 14 })).catch(() => "")
  const header = start.slice(0, start.indexOf("\n") + 1)
  return header !== "" && !header.includes(`"maxInflightBytes"`)
}

/** The cluster file without `maxInflightBytes`, if a version that lacked the setting began the server's trace. */
export const continuingTrace = Effect.fnUntraced(
  function*(file: ClusterFile, trace: string | undefined): Effect.fn.Return<ClusterFile> {
    if (trace === undefined) return file
    const { base, dir, ext, name } = parse(trace)
    const names = file.sharing === undefined ? [base] : globSync(`${name}.*${ext}`, { cwd: dir || "." })
    const areOld = yield* Effect.promise(() => Promise.all(names.map((one) => lacksWindow(join(dir, one)))))
    if (!areOld.includes(true)) return file
    yield* Effect.logWarning(`the server runs without maxInflightBytes, because an older version began ${trace}`)
    const { maxInflightBytes: _, ...settings } = file.configuration.settings
    return { ...file, configuration: { ...file.configuration, settings } }
  }
)
