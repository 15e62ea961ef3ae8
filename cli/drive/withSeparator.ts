/** Finds the adapter's command among the arguments of `drive`, because wrappers such as `npx rust-just` drop `--`. */

/** The flags that take no value. */
const switches = ["--check", "--json", "--help", "-h", "--version", "-v", "--wizard"]

const takesValue = (word: string): boolean => word.startsWith("-") && !word.includes("=") && !switches.includes(word)

/** Inserts `--` before the first word that is neither a flag nor a flag's value. */
export const withSeparator = (args: ReadonlyArray<string>): ReadonlyArray<string> => {
  if (args.includes("--")) return args
  const start = args.findIndex((word, n) => !word.startsWith("-") && !takesValue(args[n - 1] ?? ""))
  return start < 0 ? args : [...args.slice(0, start), "--", ...args.slice(start)]
}
