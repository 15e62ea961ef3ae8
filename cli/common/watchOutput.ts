/** The output of `lockstep watch`. Keys and values come with one character for each byte. */
import { isUtf8 } from "node:buffer"
import type { WatchChange, WatchUpdate } from "../../src/client/PrefixView.ts"

const escapes: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t", '"': '\\"', "\\": "\\\\" }

const escapeOf = (character: string, encoding: BufferEncoding): string =>
  escapes[character] ?? Buffer.from(character, encoding).toString("hex").replaceAll(/../g, "\\x$&")

/** Control characters, line separators and direction marks: a terminal would act on them. */
const unprintable = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/u
const escapedInText = new RegExp(`${unprintable.source}|["\\\\]`, "gu")

/** The text itself, or a quoted string with escapes if it is unprintable or matches `ambiguous`. */
const shown = (bytes: string, ambiguous: RegExp): string => {
  const buffer = Buffer.from(bytes, "latin1")
  if (!isUtf8(buffer)) return `"${bytes.replaceAll(/[^ -~]|["\\]/g, (byte) => escapeOf(byte, "latin1"))}"`
  const text = buffer.toString()
  if (!unprintable.test(text) && !ambiguous.test(text)) return text
  return `"${text.replaceAll(escapedInText, (character) => escapeOf(character, "utf8"))}"`
}

/** A line for each change. The value is the rest of its line. */
export function* asText({ changes, restored }: WatchUpdate): Generator<string> {
  if (restored) yield "restored\n"
  for (const { key, value } of changes) {
    const name = shown(key, /^$|^"|\s/)
    yield value === null ? `delete ${name}\n` : `put ${name} ${shown(value, /^$|^["\s]|\s$/)}\n`
  }
}

const jsonOf = (change: WatchChange): string => {
  const key = Buffer.from(change.key, "latin1")
  const value = change.value === null ? undefined : Buffer.from(change.value, "latin1")
  return JSON.stringify({
    key: key.toString(),
    value: value?.toString() ?? null,
    ...isUtf8(key) ? {} : { keyBase64: key.toString("base64") },
    ...value === undefined || isUtf8(value) ? {} : { base64: value.toString("base64") }
  })
}

/** One line for the update, in pieces: a listing may be longer than any string. */
export function* asJson({ changes, restored }: WatchUpdate): Generator<string> {
  yield '{"changes":['
  for (const [n, change] of changes.entries()) yield n === 0 ? jsonOf(change) : `,${jsonOf(change)}`
  yield `],"restored":${restored}}\n`
}
