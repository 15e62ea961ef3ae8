/** Explanations of TLA+ notation for a first-time reader. */
import type { Token } from "./tlaTokens.ts"

const conditional = "IF c THEN a ELSE b is a value: a if c is true, otherwise b. In TypeScript: c ? a : b."
const local = "LET x == e IN b names e as x inside b, like const in TypeScript. The value of the whole is b."
const cases = "CASE c1 -> a [] c2 -> b is the value after the arrow whose condition is true, like a switch."
const sequence = "<<a, b>> is a sequence, like an array whose first index is 1. <<>> is the empty sequence."
const set = "A set. {a, b} lists its elements, {} is empty, {x \\in S : c} filters S, and {e : x \\in S} maps S."
const brackets =
  "f[x] looks up x in f. [a |-> 1] is a record, [x \\in S |-> e] a table, and [r EXCEPT …] a changed copy."

/** By the text of the token. */
export const tlaSymbols: Readonly<Record<string, string>> = {
  "==": "“Is defined as”: the left side becomes a name for the right side. Equality is a single =.",
  "=": "“Equals”, like === in TypeScript, but by value. After EXCEPT, = gives a field its new value.",
  "#": "“Does not equal”, like !== in TypeScript.",
  "/\\": "“And”, like && in TypeScript. A column of /\\ is a list of conditions that must all be true.",
  "\\/": "“Or”, like || in TypeScript. A column of \\/ is a list of conditions of which at least one must be true.",
  "~": "“Not”, like ! in TypeScript.",
  "=>": "“Implies”: a => b is true unless a is true and b is false.",
  "<=>": "“If and only if”: both sides are true, or both are false.",
  "<": "“Is less than”.",
  ">": "“Is greater than”.",
  "<=": "“Is at most”.",
  ">=": "“Is at least”.",
  "+": "Addition of whole numbers, which never overflow.",
  "-": "Subtraction of whole numbers.",
  "*": "Multiplication of whole numbers.",
  "%": "The remainder of a division.",
  "\\div": "Division of whole numbers, rounded down.",
  "..": "a .. b is the set of the whole numbers from a to b, both included. The set is empty if a > b.",
  "\\in": "“Is an element of”, like includes in TypeScript. Before a colon or |->, x \\in S means “for x in S”.",
  "\\notin": "“Is not an element of”.",
  "\\cup": "Union: the set of the elements that are in either set.",
  "\\cap": "Intersection: the set of the elements that are in both sets.",
  "\\": "Set difference: S \\ T is the set S without the elements of T.",
  "\\subseteq": "“Is a subset of”: every element of the left set is in the right set.",
  "\\X": "S \\X T is the set of all pairs of an element of S and an element of T.",
  "\\o": "Concatenation: the left sequence, followed by the right one.",
  "\\A": "“For all”: \\A x \\in S : c is true if c holds for every x in S, like every in TypeScript.",
  "\\E": "“There exists”: \\E x \\in S : c is true if c holds for at least one x in S, like some in TypeScript.",
  ":": "Separates a variable and its set from a condition (“such that”) or from an expression (“for each”).",
  "|->": "“Maps to”: [a |-> 1] is the record { a: 1 }, and [x \\in S |-> e] is a table with the value e for each x.",
  ":>": "k :> v is the table with the single key k and the value v.",
  "@@": "Merges two tables. Where both have a key, the left value is used.",
  "!": "After EXCEPT, ! is the record that is copied: !.role = … sets the field role in the copy.",
  "@": "After EXCEPT, @ is the old value of the field that is set: !.n = @ + 1 adds one to n.",
  "->": cases,
  "[]": cases,
  "<<": sequence,
  ">>": sequence,
  "{": set,
  "}": set,
  "[": brackets,
  "]": brackets,
  IF: conditional,
  THEN: conditional,
  ELSE: conditional,
  LET: local,
  IN: local,
  CASE: cases,
  OTHER: "The branch of a CASE that applies when no other condition is true, like default in a switch.",
  EXCEPT: "[s EXCEPT !.a = 1] is a copy of s whose field a is 1, like { ...s, a: 1 }. The original is unchanged.",
  DOMAIN: "The set of a table's keys, like Object.keys. For a sequence: the set of its indices.",
  UNION: "Joins a set of sets into one set, like flat in TypeScript.",
  SUBSET: "SUBSET S is the set of all subsets of S.",
  CHOOSE: "CHOOSE x \\in S : c is an element of S for which c is true, and always the same one.",
  LAMBDA: "LAMBDA x : e is a function without a name, like (x) => e in TypeScript.",
  RECURSIVE: "Declares that an operator calls itself. TLA+ uses recursion where TypeScript has a loop.",
  TRUE: "The Boolean value true.",
  FALSE: "The Boolean value false.",
  Len: "The length of a sequence.",
  Head: "The first element of a sequence.",
  Tail: "A sequence without its first element.",
  Append: "Append(s, x) is the sequence s with x added at its end.",
  SubSeq: "SubSeq(s, a, b) is the part of the sequence s from index a to index b, both included.",
  SelectSeq: "SelectSeq(s, test) keeps the elements of s that pass the test, like filter in TypeScript.",
  Cardinality: "The number of elements of a set.",
  Max: "The greatest number in a set.",
  Min: "The smallest number in a set.",
  Nil: "Lockstep's name for “no value”, like null in the TypeScript.",
  None: "Lockstep's name for “nothing happens”: no state changes, and no message is sent. In TypeScript: undefined.",
  Settings: "The cluster's settings, a constant of the specification. In the TypeScript: s.settings."
}

const raftStep = "Step(s, sends, reset) is a rule's result: the server's new state, the set of messages to send, and "
  + "whether the election timer restarts."

/** The explanation of a token in the TLA+ counterpart of the TypeScript `file`, if the token is notation. */
export const explanationOf = ({ text }: Token, file: string): string | undefined => {
  if (text === "Step") return file.startsWith("src/raft/") ? raftStep : undefined
  return Object.hasOwn(tlaSymbols, text) ? tlaSymbols[text] : undefined
}
