/** Selects the lines of a worker's output that its user sees: the progress of joining, and every error. */

/** The first line of an error of TLC or of Java. */
const errorStart = /^[\w.$]*(?:Error|Exception)\b/

/** TLC calls the unknown port an error, but only omits it from the worker's name. */
const routine = /^\s*$|^\s+(?:at |\.\.\. \d+ more)|UnicastRef port|work completed/

/** The parts of a line that only say how an error travelled. */
const wrappers = /^Exception dispatching call.*|^Caused by: |\b(?:tlc2|util)\.[\w.$]+Exception(?:: |$)|\bError: /g

/** Returns a reader of a worker's lines. An error can span many lines, so all lines from the first error on count. */
export const workerNews = (onNews: (news: string) => void): (line: string) => void => {
  const told = new Set<string>()
  let hasFailed = false
  const newsOf = (line: string): string => {
    const threads = /worker with (\d+) threads? ready/.exec(line)?.[1]
    if (threads !== undefined) return `joined, with ${threads} ${threads === "1" ? "thread" : "threads"}`
    if (line.includes("reachable but not ready")) return "the server isn't ready yet"
    if (line.startsWith("Lockstep's patch")) return line
    if (line.includes("local class incompatible")) return "the server has another version of Lockstep, or another jar"
    if (routine.test(line)) return ""
    hasFailed ||= errorStart.test(line)
    return hasFailed ? line.replace(wrappers, "") : ""
  }
  return (line) => {
    const news = newsOf(line)
    if (news === "" || told.has(news)) return
    told.add(news)
    onNews(news)
  }
}
