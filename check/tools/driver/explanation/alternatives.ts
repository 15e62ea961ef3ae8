/** Names of methods, of which a finding means any one: "`a`, `b` or `c`". */
export const alternatives = (names: ReadonlyArray<string>): string =>
  names.map((name) => `\`${name}\``).join(", ").replace(/, (?=[^,]*$)/, " or ")
