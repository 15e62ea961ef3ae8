// Goal: a worker shows the cause of every error, and no routine output. Method: lines as TLC and Java print them.
import { expect, test } from "vitest"
import { workerNews } from "../../../../../check/tools/tlc/distributed/workerNews.ts"

const newsOf = (output: string): ReadonlyArray<string> => {
  const news: Array<string> = []
  output.split("\n").forEach(workerNews((line) => news.push(line)))
  return news
}

const start = `TLC Worker Version 2.18 of 20 March 2023 (mended)
Semantic processing of module Sum
Error: VM does not allow to get the UnicastRef port.
Worker will be identified with port 0 in output
TLC worker with 1 threads ready at: noon
`
const end = "localhost, work completed at: noon Computed: 5 and a cache hit ratio of 0.167, Thank you!"

test("a worker without an error says only that it has joined", () => {
  expect(newsOf(start + end)).toEqual(["joined, with 1 thread"])
})

test("an exception without a message is shown by its cause, once", () => {
  const overflow = `
Exception dispatching call to [1:2:-7ffe, 3] in thread "RMI TCP Connection(1)-127.0.0.1" at noon:
tlc2.tool.WorkerException
\tat tlc2.tool.distributed.TLCWorker.getNextStates(TLCWorker.java:1)
Caused by: java.lang.StackOverflowError
\t... 17 more
`
  expect(newsOf(start + overflow + overflow + end)).toEqual(["joined, with 1 thread", "java.lang.StackOverflowError"])
})

test("a worker of another version says so", () => {
  expect(
    newsOf("java.io.InvalidClassException: Manager; local class incompatible: stream classdesc serialVersionUID = 1")
  )
    .toEqual(["the server has another version of Lockstep, or another jar"])
})

test.each([
  "Error occurred during initialization of VM\nToo small maximum heap",
  'Exception in thread "main" java.lang.OutOfMemoryError: Java heap space'
])("an error of Java is shown whole: %j", (error) => {
  expect(newsOf(error).join("\n")).toBe(error)
})
