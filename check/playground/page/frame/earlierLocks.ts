/** Links into the models of locks from version 0.11.0 and earlier, in which an acquisition took several steps. */
import type { Linked } from "./link.ts"

export const lockLesson = "15a-paused-lock-holder"

export const isAboutLocks = ({ text }: Linked): boolean => /^model (locks|epochs)\b/m.test(text)

const isLook = (line: string): boolean => line.startsWith("look ")

/** The link without the steps `look`, which came before each `take`. The model gets the budgets of the lessons. */
export const withoutLooks = (linked: Linked): Linked => {
  const { step, text } = linked
  const lines = text.split("\n")
  const setup = lines.findIndex((line) => /^model locks( |$)/.test(line))
  if (setup < 0 || !lines.some(isLook)) return linked
  const kept = lines.filter((line) => !isLook(line)).join("\n")
  return {
    ...linked,
    text: kept.replace(/^model locks/m, "$& takes=3 renewals=3"),
    ...(step === undefined ? {} : { step: step - lines.slice(0, setup + 1 + step).filter(isLook).length })
  }
}
