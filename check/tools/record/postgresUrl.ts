/** Validates a PostgreSQL URL, and keeps its passwords out of messages. */
import { unescape } from "node:querystring"

const parts = /^postgres(?:ql)?:\/\/([^/?#]*)(.*)$/is

/** The reason why the URL is refused. The reason never quotes the URL. */
export const urlProblem = (url: string): string | undefined => {
  const rest = parts.exec(url)?.[2]
  if (rest === undefined) return "expected postgres://USER:PASSWORD@HOST:PORT/DATABASE"
  // A part of such a password would be taken for the host or the database, and would appear in errors.
  return /[@#]/.test(rest) ? "percent-encode each / ? # and @ in a password or parameter (%2F %3F %23 %40)" : undefined
}

/** Returns a function that masks the passwords of the URL and of the environment, encoded or not. */
export const passwordMask = (url: string, environment = process.env): (text: string) => string => {
  const [, authority = "", rest = ""] = parts.exec(url) ?? []
  const written = [
    /:(.*)@/s.exec(authority)?.[1] ?? "",
    ...Array.from(rest.matchAll(/[?&]\w*password=([^&]*)/gi), ([, value]) => value!)
  ]
  const passwords = written
    .flatMap((text) => [text, unescape(text), unescape(text.replaceAll("+", " "))])
    .concat(environment["PGPASSWORD"] ?? "")
    .filter((text) => text !== "")
    .sort((a, b) => b.length - a.length)
  return (text) => passwords.reduce((masked, password) => masked.replaceAll(password, "***"), text)
}
