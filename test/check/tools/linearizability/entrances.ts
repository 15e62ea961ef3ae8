// The ways in which a user asks for a verdict. Each takes operations and a model, and returns the verdict and its reason.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import * as lockstep from "../../../../entries/linearizability.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

export const fileWith = (text, ending = "jsonl") => {
  const path = join(temporaryDirectory(), `file.${ending}`)
  writeFileSync(path, text)
  return path
}

export const saved = (operations) => fileWith(operations.map((x) => JSON.stringify(x)).join("\n"))

/** A custom model, which `verify` loads from its module. */
export const modelFrom = async (source) => {
  const path = fileWith(`export default ${source}`, "mjs")
  return { ...(await import(path)).default, path }
}

export const verify = async (operations, model, options = {}) => {
  const given = { model: model.path ?? model.name, timeoutMs: Infinity, ...options }
  const [{ nothing, verdict }] = (await lockstep.verifyFiles([saved(operations)], given)).histories
  return { verdict, reason: nothing }
}

export const assertion = (operations, model) => {
  try {
    lockstep.assertLinearizable(operations, model, { timeoutMs: Infinity })
    return { verdict: "ok" }
  } catch (error) {
    if (error instanceof lockstep.Undecided) return { verdict: "unknown", reason: error.message }
    if (error instanceof lockstep.NotLinearizable) return { verdict: "illegal" }
    throw error
  }
}

const unlimited = { timeoutMs: Infinity }

export const functions = {
  checkLinearizable: (operations, model) => lockstep.checkLinearizable(operations, model, unlimited),
  checkBoundedStaleness: (operations, model) => lockstep.checkBoundedStaleness(operations, model, 0, unlimited),
  checkSequential: (operations, model) => lockstep.checkSequential(operations, model, unlimited)
}

export const feed = (operations, model) => {
  const checker = new lockstep.OnlineChecker(model, unlimited)
  const fed = new lockstep.OnlineFeed(checker)
  for (const x of operations) fed.add(x)
  fed.end()
  return checker.result()
}

/** For operations that follow each other. */
export const checker = (operations, model) => {
  const online = new lockstep.OnlineChecker(model, unlimited)
  for (const x of operations) {
    const ticket = online.invoke(x, x.call)
    if (x.applied === false) online.fail(ticket)
    else if (x.return === null) online.unknown(ticket)
    else online.complete(ticket, x.return, x.output)
  }
  return online.result()
}

/** Calls of one client that follow each other. A row is [op, value, output], with "?" for a timeout and "!" for a failure. */
export const serial = (rows) =>
  rows.map(([op, value, output = null], n) => ({
    client: 1,
    op,
    key: "k",
    value,
    call: 10 * n,
    ...output === "?" || output === "!" ? { return: null, output: null } : { return: 10 * n + 5, output },
    ...output === "!" && { applied: false }
  }))
