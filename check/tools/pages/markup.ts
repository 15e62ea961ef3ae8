/** What every page needs to keep data from becoming markup or code. */
import { createHash } from "node:crypto"
import { isolated } from "./text.ts"

export const entities: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;"
}

export const escaped = (text: string): string => text.replaceAll(/[&<>"']/g, (c) => entities[c]!)

/** Like `escaped`, for a printable text in the body of a page: a right-to-left value does not reorder the text around it. */
export const bodyText = (text: string): string =>
  escaped(isolated(text)).replaceAll("\u2068", "<bdi>").replaceAll("\u2069", "</bdi>")

/** The source by which a Content-Security-Policy allows this style or script. */
export const digest = (text: string): string => `sha256-${createHash("sha256").update(text).digest("base64")}`
