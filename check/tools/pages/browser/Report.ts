// The results on a page: the report above the drawing, and the headline of each sheet.
import type { Picture, Sheet } from "../Picture.ts"
import { element } from "./Details.ts"

export const showReport = (picture: Picture, parent: HTMLElement): void => {
  parent.replaceChildren(element("p", { id: "about" }, picture.about))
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
      return `${sheet.transactions.length} ${sheet.transactions.length === 1 ? "transaction" : "transactions"}`
  }
}

/** The headline of a sheet. */
export const reasonOf = (sheet: Sheet): string => {
  if (sheet.kind !== "object") return sheet.reason
  const left = sheet.left === 0
    ? ""
    : ` ${sheet.left.toLocaleString("en")} of its operations are not in this page, for want of room.`
  switch (sheet.verdict) {
    case "illegal":
      return `${sheet.name} is not linearizable: ${sheet.reason}.${left}`
    case "unknown":
      return `${sheet.name} is undecided: ${sheet.reason}.${left}`
    case "ok":
      return `${sheet.name} is linearizable.${left}`
  }
}
