/** The manual's HTML pages and their assets, as one compressed file. */
import { statSync } from "node:fs"
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib"

export interface ManualArchive {
  /** The text files, by their paths in the site. */
  readonly texts: Readonly<Record<string, string>>
  /** The images in base64, by their paths in the site. */
  readonly images: Readonly<Record<string, string>>
  /** One line for each link whose target is missing. Its page shows it as plain text. */
  readonly problems: ReadonlyArray<string>
  /** The stamp of each file and directory that the build read. The package's archive has none. */
  readonly inputs: Readonly<Record<string, string>>
}

/** A text that changes when the file changes, or when the directory gains or loses an entry. */
export const stampOf = (path: string): string => {
  try {
    const { mtimeMs, size } = statSync(path)
    return `${mtimeMs} ${size}`
  } catch {
    return "missing"
  }
}

export const packManual = (archive: ManualArchive, quality: number): Buffer =>
  brotliCompressSync(JSON.stringify(archive), { params: { [constants.BROTLI_PARAM_QUALITY]: quality } })

export const unpackManual = (bytes: Buffer): ManualArchive => JSON.parse(brotliDecompressSync(bytes).toString())
