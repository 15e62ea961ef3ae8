/** The data that the build has put into this page, as gzip in base64. */
import type { Data } from "../../Data.ts"
import { unpack } from "../../packedData.ts"

const textOf = (id: string): string => document.getElementById(id)?.textContent ?? ""

const packed = atob(textOf("data"))
const bytes = new Uint8Array(packed.length).map((_, n) => packed.charCodeAt(n))
const unpacked = new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip")))

export const data: Data = { ...unpack(await unpacked.json()), opened: JSON.parse(textOf("opened")) }

/** The relative URL of the manual's pages, if this page is part of a site. */
export const manualUrl: string | undefined = JSON.parse(textOf("manual") || "{}").url
