/** The playground and the manual as a static site. The package has the manual prebuilt; a checkout builds it. */
import { execFile } from "node:child_process"
import { existsSync, mkdirSync, readFileSync, renameSync } from "node:fs"
import { dirname, join } from "node:path"
import { promisify } from "node:util"
import { stampOf, unpackManual } from "./ManualArchive.ts"
import type { ManualArchive } from "./ManualArchive.ts"
import { playgroundPage } from "./playgroundPage.ts"

export interface Site {
  /** The contents by path. All links between the files are relative. */
  readonly files: ReadonlyMap<string, string | Buffer>
  /** The links of the manual whose targets are missing. */
  readonly problems: ReadonlyArray<string>
}

const root = join(import.meta.dirname, "../..")
const prebuilt = join(import.meta.dirname, "manual.json.br")
const cached = join(root, ".cache/manual/manual.json.br")

const isCurrent = ({ inputs }: ManualArchive): boolean =>
  Object.entries(inputs).every(([file, stamp]) => stampOf(join(root, file)) === stamp)

/** Builds in a process of its own, so the command line does not depend on the Markdown library. */
const manual = async (): Promise<ManualArchive> => {
  if (existsSync(prebuilt)) return unpackManual(readFileSync(prebuilt))
  const earlier = existsSync(cached) ? unpackManual(readFileSync(cached)) : undefined
  if (earlier !== undefined && isCurrent(earlier)) return earlier
  mkdirSync(dirname(cached), { recursive: true })
  const unfinished = `${cached}.${crypto.randomUUID()}`
  await promisify(execFile)(process.execPath, [join(import.meta.dirname, "build/manual/main.ts"), unfinished])
  renameSync(unfinished, cached)
  return unpackManual(readFileSync(cached))
}

export const site = async (): Promise<Site> => {
  const [playground, { images, problems, texts }] = await Promise.all([playgroundPage({}, true), manual()])
  const files = new Map<string, string | Buffer>([["playground.html", playground], ...Object.entries(texts)])
  for (const [path, base64] of Object.entries(images)) files.set(path, Buffer.from(base64, "base64"))
  return { files, problems }
}
