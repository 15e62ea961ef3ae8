/** The data that the build has put into this page. */
import type { Data } from "../../Data.ts"

export const data: Data = JSON.parse(document.getElementById("data")?.textContent ?? "")
