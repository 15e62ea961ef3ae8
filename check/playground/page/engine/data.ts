/** The data that the build has put into this page. */
import type { Data } from "../../Data.ts"

const textOf = (id: string): string => document.getElementById(id)?.textContent ?? ""

export const data: Data = { ...JSON.parse(textOf("data")), opened: JSON.parse(textOf("opened")) }
