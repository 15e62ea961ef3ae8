/** Input files that can be read twice. Input from a pipe is copied to a temporary file. */
import { closeSync, mkdtempDisposableSync, openSync, statSync, writeSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { blocksOf, nameOf, STANDARD_INPUT } from "../linearizability/files/blocks.ts"

export interface Input {
  readonly path: string
  /** What messages call it. */
  readonly name: string
}

const isPipe = (path: string): boolean =>
  path === STANDARD_INPUT || statSync(path, { throwIfNoEntry: false })?.isFIFO() === true

const kept = async (pipe: string, path: string, signal: AbortSignal | undefined): Promise<Input> => {
  const file = openSync(path, "w")
  try {
    for await (const block of blocksOf(pipe, signal)) writeSync(file, block)
  } finally {
    closeSync(file)
  }
  return { path, name: nameOf(pipe) }
}

export const withInputs = async <A>(
  paths: ReadonlyArray<string>,
  signal: AbortSignal | undefined,
  use: (inputs: ReadonlyArray<Input>) => Promise<A>
): Promise<A> => {
  if (!paths.some(isPipe)) return use(paths.map((path) => ({ path, name: path })))
  using folder = mkdtempDisposableSync(join(tmpdir(), "lockstep-conform-"))
  const inputs: Array<Input> = []
  for (const [n, path] of paths.entries()) {
    inputs.push(isPipe(path) ? await kept(path, join(folder.path, String(n)), signal) : { path, name: path })
  }
  return await use(inputs)
}
