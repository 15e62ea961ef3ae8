// Goal: TLC reads the whole configuration as it is meant, or Lockstep refuses it with its line.
import { describe } from "vitest"
import { hasJava } from "../../../../support/hasJava.ts"
import { testCases } from "./cases.ts"

const r = String.raw
const module = r`CONSTANT Name
VARIABLE n
Init == n = 0
Next == n' = 1
TypeOK == n \in {0, 1}
Inv == n = 0
IsPath == Name = "a\\b\t\"c\""`

const start = "CONSTANT Name = name\nINIT Init NEXT Next\n"
/** The text is in line 3, before the false invariant. */
const before = (text) => `${start}${text}\nINVARIANT Inv\n`
const names = (count) => `CONSTANT Name = {${Array.from({ length: count }, (_, k) => `m${k}`)}}\nINIT Init NEXT Next\n`

const character = /M.cfg:3: this line has a character that TLC cannot read: remove it/
const string = /M.cfg:3: this string is not closed/
const comment = /M.cfg:3: a comment is not closed: add \*\)/

describe.skipIf(!hasJava)("Configurations in the pinned TLC (needs Java)", () => {
  testCases([
    ["1455: a semicolon", before("INVARIANT TypeOK;"), character],
    ["1455: a question mark", before("INVARIANT TypeOK ?"), character],
    ["1455: a no-break space", before("\u00a0INVARIANT TypeOK"), character],
    ["1455: a typographic quote", before("INVARIANT “TypeOK”"), character],
    ["1455: a semicolon at the end of the file", `${start}INVARIANT Inv;`, character],
    ["1455: a stray quote", before('INVARIANT TypeOK "'), string],
    ["1455: an unknown escape", before(r`CONSTANT Path = "C:\users"`), string],
    ["1455: an open comment", before("INVARIANT TypeOK (* the types"), comment],
    ["1455: an open comment around a closed one", `${start}(* (* a *) INVARIANT Inv (* b *)`, comment],
    ["1503: escapes in a string", r`INIT Init NEXT Next INVARIANT IsPath CONSTANT Name = "a\\b\t\"c\""`, "holds"],
    ["1500: too many model values", names(32_769), /M.cfg: .*more than 32,768 model values.*: use numbers or strings/],
    ["the most model values", `${names(32_768)}INVARIANT Inv`, "violated"],
    ["comments with any characters", before(`\\* it's "small; é 中 😀\n(* a "b; 中 (* 😀 *) *) (*. c *)`), "violated"],
    ["a string with a semicolon", `CONSTANT Name = "a; b"\nINIT Init NEXT Next INVARIANT Inv`, "violated"],
    ["a last line with a comment and no line feed", `${start}INVARIANT Inv \\* the end`, "violated"],
    ["a last line with an empty comment", `${start}INVARIANT Inv \\*`, "violated"],
    ["a byte order mark and CRLF", `\ufeff${before("\tINVARIANT TypeOK")}`.replaceAll("\n", "\r\n"), "violated"]
  ].map(([title, config, expected]) => [title, module, config, expected]))
})
