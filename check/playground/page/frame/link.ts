/**
 * A run as the fragment of a URL: `#run=TEXT&step=N&lesson=ID`. TEXT is a scenario without output, deflated, in
 * base64url. A scenario has commands and a mutant's id, so a link cannot carry code.
 */

export interface Linked {
  readonly text: string
  /** The number of the step to show. Default: the last. */
  readonly step?: number
  /** The lesson in which the run was made. */
  readonly lesson?: string
}

/** The most text that a link may inflate to. */
export const maxLinkBytes = 256 * 1024

/** The most lines of a link. A run's memory grows with the square of its length. */
export const maxLinkLines = 2500

const hasTooManyLines = (text: string): boolean => text.trimEnd().split("\n").length > maxLinkLines

const through = (bytes: Uint8Array<ArrayBuffer>, stream: CompressionStream | DecompressionStream) =>
  new Blob([bytes]).stream().pipeThrough<Uint8Array<ArrayBuffer>>(stream)

export const fragmentOf = async ({ lesson, step, text }: Linked): Promise<string> => {
  const bytes = new TextEncoder().encode(text)
  if (bytes.length > maxLinkBytes || hasTooManyLines(text)) {
    throw new Error("This run is too long for a link. Share its scenario text instead.")
  }
  const deflated = await new Response(through(bytes, new CompressionStream("deflate"))).arrayBuffer()
  const base64 = btoa(Array.from(new Uint8Array(deflated), (byte) => String.fromCharCode(byte)).join(""))
  const run = base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "")
  return `#run=${run}${step === undefined ? "" : `&step=${step}`}${lesson === undefined ? "" : `&lesson=${lesson}`}`
}

/** The inflated text, or `undefined` as soon as it exceeds the limit. */
const inflate = async (run: string): Promise<string | undefined> => {
  const bytes = Uint8Array.from(atob(run.replaceAll("-", "+").replaceAll("_", "/")), (char) => char.charCodeAt(0))
  // One chunk inflates at once, by a factor of up to 1,000: small chunks bound the memory.
  let offset = 0
  const chunks = new ReadableStream<Uint8Array<ArrayBuffer>>({
    pull: (stream) => offset < bytes.length ? stream.enqueue(bytes.slice(offset, offset += 1024)) : stream.close()
  })
  const reader = chunks.pipeThrough<Uint8Array<ArrayBuffer>>(new DecompressionStream("deflate")).getReader()
  const parts: Array<Uint8Array<ArrayBuffer>> = []
  for (let size = 0; size <= maxLinkBytes; size += parts.at(-1)!.length) {
    const { done, value } = await reader.read()
    if (done) return new Blob(parts).text()
    parts.push(value)
  }
  await reader.cancel()
  return undefined
}

/** The run in a fragment. Throws an error of one line that names the bad part. */
export const readFragment = async (fragment: string): Promise<Linked> => {
  const fields = new URLSearchParams(fragment.replace(/^#/, ""))
  const run = fields.get("run")
  const lesson = fields.get("lesson")
  const step = fields.get("step")
  if (run === null) throw new Error(`link: expected "run=" after "#", or the name of a lesson`)
  if (step !== null && !/^\d{1,9}$/.test(step)) throw new Error(`link: expected a number after "step="`)
  const text = await inflate(run).catch(() => {
    throw new Error(`link: the text after "run=" is incomplete or corrupt; copy the whole link again`)
  })
  if (text === undefined) {
    throw new Error(`link: the text after "run=" inflates to more than ${maxLinkBytes / 1024} KiB`)
  }
  if (hasTooManyLines(text)) throw new Error(`link:${maxLinkLines + 1}: a link has at most ${maxLinkLines} lines`)
  return { text, ...(step === null ? {} : { step: Number(step) }), ...(lesson === null ? {} : { lesson }) }
}
