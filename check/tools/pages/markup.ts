/** What every page needs to keep data from becoming markup or code. */
import { createHash } from "node:crypto"

const entities: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;"
}

export const escaped = (text: string): string => text.replaceAll(/[&<>"']/g, (c) => entities[c]!)

/** The source by which a Content-Security-Policy allows this style or script. */
export const digest = (text: string): string => `sha256-${createHash("sha256").update(text).digest("base64")}`
