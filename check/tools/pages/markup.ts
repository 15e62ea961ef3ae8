/** What every page needs to keep data from becoming markup or code. */
import { createHash } from "node:crypto"
import { rightToLeftWords } from "./text.ts"

export const entities: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;"
}

export const escaped = (text: string): string => text.replaceAll(/[&<>"']/g, (c) => entities[c]!)

/** Like `escaped`, for the body of a page: right-to-left words do not reorder the text around them. */
export const bodyText = (text: string): string => escaped(text).replaceAll(rightToLeftWords, "<bdi>$1</bdi>")

/** The source by which a Content-Security-Policy allows this style or script. */
export const digest = (text: string): string => `sha256-${createHash("sha256").update(text).digest("base64")}`
