/** A lesson file: a scenario whose comments are the text, and whose `# @name value` lines say how to present it. */
import { parseShown } from "./shown.ts"
import type { Shown } from "./shown.ts"

/** A comment, which describes the state after the commands below it. */
export interface Paragraph {
  readonly text: string
  /** The rule to show after the commands. */
  readonly rule: string | undefined
  /** What the simple view has, from the latest `@show` line. Without such a line, there is only the full view. */
  readonly shown: Shown | undefined
  /** The file up to the next paragraph: a scenario that ends in the described state. */
  readonly scenario: string
}

export interface Challenge {
  /** Conditions that `and` joins: `violates PROPERTY`, or a name from goals.ts or runConditions.ts. */
  readonly goal: string
  readonly hint: string
  /** Shown when the goal is reached. */
  readonly takeaway: string
}

/** A chapter of a lesson, or a challenge. The paragraphs of a challenge are its task, and then its solution. */
export interface Part {
  /** The file's name without `.txt`. */
  readonly id: string
  readonly title: string
  /** The anchor of the section of the lesson's chapter that explains it. */
  readonly section: string | undefined
  readonly mutant: string | undefined
  readonly challenge: Challenge | undefined
  readonly paragraphs: ReadonlyArray<Paragraph>
}

const isComment = (line: string | undefined): boolean => line?.startsWith("#") === true

const directive = (lines: ReadonlyArray<string>, name: string): string | undefined =>
  lines.find((line) => line.startsWith(`# @${name} `))?.slice(`# @${name} `.length).trim()

export const parseLesson = (id: string, source: string): Part => {
  const lines = source.split("\n")
  const starts = lines.flatMap((line, n) => isComment(line) && !isComment(lines[n - 1]) ? [n] : [])
  const paragraphs = starts.map((start, n): Paragraph => {
    const own = lines.slice(start, starts[n + 1])
    const names = directive(lines.slice(0, starts[n + 1]).toReversed(), "show")
    return {
      text: own.filter((line) => /^#(?! @)/.test(line)).map((line) => line.slice(1).trim()).join(" "),
      rule: directive(own, "rule"),
      shown: names === undefined ? undefined : parseShown(names, `${id}.txt`),
      scenario: lines.slice(0, starts[n + 1]).join("\n")
    }
  })
  const required = (name: string): string => {
    const value = directive(lines, name)
    if (value === undefined) throw new Error(`${id}.txt: the line "# @${name} …" is missing`)
    return value
  }
  const challenge = directive(lines, "challenge")
  return {
    id,
    title: challenge ?? required("chapter"),
    section: directive(lines, "section"),
    mutant: /^mutant (\S+)/m.exec(source)?.[1],
    challenge: challenge === undefined
      ? undefined
      : { goal: required("goal"), hint: required("hint"), takeaway: directive(lines, "takeaway") ?? "" },
    paragraphs
  }
}
