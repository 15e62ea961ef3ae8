import { readFileSync } from "node:fs"

export const read = (path) => readFileSync(new URL(`../../../../${path}`, import.meta.url), "utf8")

/** The project's sources with edits [path, from, to], each of which must match exactly once. */
export const edited = (...edits) => ({
  read: (path) =>
    edits.filter(([file]) => file === path).reduce((text, [, from, to]) => {
      if (text.split(from).length !== 2) throw new Error(`${path} does not contain ${from} exactly once`)
      return text.replace(from, () => to)
    }, read(path))
})

/** Adds the action NewAction(i) to Next, after these definitions. */
export const withAction = (body, definitions = "") =>
  edited(
    ["spec/World.tla", "\nInit ==", `\n${definitions}\nNewAction(i) == ${body}\nInit ==`],
    ["spec/World.tla", "    \\/ ApplyAction(i)\n", "    \\/ ApplyAction(i)\n    \\/ NewAction(i)\n"]
  )
