/** Finds the adapter's command among the arguments of `drive`, because wrappers such as `npx rust-just` drop `--`. */
import { isLab } from "./isLab.ts"
import { isStarter } from "./isStarter.ts"

/** The flags that take no value. */
const switches = ["--check", "--starter", "--json", "--help", "-h", "--version", "-v", "--wizard"]

const takesValue = (word: string): boolean => word.startsWith("-") && !word.includes("=") && !switches.includes(word)

/** Inserts `--` before the first word that is neither a flag nor a flag's value. Flags may follow a starter or lab. */
export const withSeparator = (args: ReadonlyArray<string>): ReadonlyArray<string> => {
  if (args.includes("--")) return args
  const isWord = (word: string, n: number): boolean => !word.startsWith("-") && !takesValue(args[n - 1] ?? "")
  const start = args.findIndex(isWord)
  if (start < 0 || args.slice(0, start).includes("--starter") || isStarter(args.filter(isWord))) return args
  return isLab(args.filter(isWord)) ? args : [...args.slice(0, start), "--", ...args.slice(start)]
}
