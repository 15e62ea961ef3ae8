/** Derives the starter's `store.ts` from the example. */

const introduction =
  `// Your key-value store: stage 5, after chapter 6 of the course (docs/learn/6-clients.md). Fill in each TODO.
// The private members are only a suggestion. Use no timers, promises, Math.random or variables outside the classes.
//
//   lockstep drive DIRECTORY --stage sessions     grades this file alone, on the example's Raft
//   lockstep drive DIRECTORY                      grades your Raft, and then this file on your Raft
`

/** A method whose comment names the stage. */
const method = /(Stage 5: [^]*?\*\/\n.*\): (.*) \{\n)[^]*?(?=\n {2}})/g

/** What an empty method returns, by its type. */
const placeholders: Readonly<Record<string, string>> = {
  "string | undefined": "undefined",
  Snapshot: "{ data: new Map(), sessions: new Map() }"
}

export const storeStarter = (example: string, isSolved: boolean): string =>
  example.replace(/^.*\n.*\n/, introduction).replace(
    method,
    (whole: string, head: string, type: string) =>
      isSolved ? whole : `${head}    // TODO${type === "void" ? "" : `\n    return ${placeholders[type]}`}`
  )
