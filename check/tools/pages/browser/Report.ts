// The results on a page: the report above the drawing, and the headline of each sheet.
import type { Picture, Sheet } from "../Picture.ts"
import { element } from "./Details.ts"

/** The first paragraph wraps to the window. The rest has tables and timelines, so it keeps its lines. */
export const showReport = ({ report = "", sheets }: Picture, parent: HTMLElement): void => {
  const [summary = "", ...rest] = report.split("\n\n")
  const lines = summary.split("\n").map((line) =>
    element("p", line.startsWith(" ") ? { class: "indented" } : {}, line.trimStart())
  )
  const details = element(
    "details",
    {},
    element("summary", {}, "Rest of the report"),
    element("pre", {}, rest.join("\n\n"))
  )
  details.open = sheets.length === 0
  parent.replaceChildren(...lines, ...rest.length === 0 ? [] : [details])
  parent.tabIndex = 0
}

/** The line under the name of a sheet in the list. */
export const noteOf = (sheet: Sheet): string => {
  switch (sheet.kind) {
    case "object":
      return sheet.reason
        || `${sheet.count + sheet.left} ${sheet.count + sheet.left === 1 ? "operation" : "operations"}`
    case "story":
      return `${sheet.steps.length} ${sheet.steps.length === 1 ? "step" : "steps"}`
    case "course":
      return `${Math.round(sheet.duration / 1000)} s`
    case "circle":
      return sheet.found
  }
}

/** The headline of a sheet. */
export const reasonOf = (sheet: Sheet): string => {
  if (sheet.kind !== "object") return sheet.reason
  const left = sheet.left === 0
    ? ""
    : ` ${sheet.left.toLocaleString("en")} of its operations are not in this page, for want of room.`
  return `${sheet.headline}.${left}`
}
