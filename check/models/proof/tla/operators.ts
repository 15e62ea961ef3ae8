/** The operators and keywords of TLA+ that the parser accepts, with their precedence. */
const relations = ["=", "#", "<", ">", "<=", ">=", "\\in", "\\notin", "\\subseteq", "\\preceq", "\\prec"]

export const infix: ReadonlyMap<string, number> = new Map([
  ["=>", 1],
  ["<=>", 2],
  ["/\\", 3],
  ["\\/", 3],
  ...relations.map((op) => [op, 5] as const),
  ["@@", 6],
  [":>", 7],
  ["\\cup", 8],
  ["\\cap", 8],
  ["\\", 8],
  ["..", 9],
  ["+", 10],
  ["\\X", 10],
  ["-", 11],
  ["%", 11],
  ["\\div", 13],
  ["*", 13],
  ["\\o", 13]
])

export const prefix: ReadonlyMap<string, number> = new Map([
  ["~", 4],
  ["UNCHANGED", 13],
  ["UNION", 8],
  ["SUBSET", 8],
  ["DOMAIN", 9],
  ["-", 12]
])

/** The other standard spellings of operators, each with the one that the parser knows. */
export const synonyms: ReadonlyMap<string, string> = new Map([
  ["/=", "#"],
  ["=<", "<="],
  ["\\leq", "<="],
  ["\\geq", ">="],
  ["\\land", "/\\"],
  ["\\lor", "\\/"],
  ["\\lnot", "~"],
  ["\\neg", "~"],
  ["\\equiv", "<=>"],
  ["\\forall", "\\A"],
  ["\\exists", "\\E"],
  ["\\union", "\\cup"],
  ["\\intersect", "\\cap"],
  ["\\times", "\\X"],
  ["\\circ", "\\o"]
])

const leftAssociative = new Set(["/\\", "\\/", "@@", "\\cup", "\\cap", "+", "-", "*", "\\o"])

/** Whether TLA+ requires parentheses in `a first b second c`. */
export const conflicts = (first: string, second: string): boolean =>
  infix.get(first) === infix.get(second) && (first !== second || !leftAssociative.has(first))

/** Keywords that begin a part of a module that defines nothing. */
export const declarations: ReadonlySet<string> = new Set([
  "EXTENDS",
  "CONSTANT",
  "CONSTANTS",
  "VARIABLE",
  "VARIABLES",
  "RECURSIVE",
  "ASSUME",
  "THEOREM"
])

const keywords = new Set([
  ...declarations,
  ...prefix.keys(),
  "IF",
  "THEN",
  "ELSE",
  "CASE",
  "OTHER",
  "LET",
  "IN",
  "LAMBDA",
  "CHOOSE",
  "EXCEPT",
  "ENABLED",
  "INSTANCE",
  "LOCAL",
  "MODULE",
  "WITH"
])

export const isName = (text: string): boolean => /^\w*[a-zA-Z]\w*$/.test(text) && !keywords.has(text)
