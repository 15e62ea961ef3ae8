/** Reads the variables that a function has captured, through V8's inspector in this thread. No port is opened. */
import type { Runtime, Session } from "node:inspector"

const slot = "lockstepClosure"

/** A session in the same thread replies before `post` returns. */
const ask = <R>(session: Session, method: string, parameters: object): R => {
  let reply: unknown
  session.post(method, parameters, (_, result) => reply = result)
  return reply as R
}

/** The objects and functions among the variables of these names that the function has captured, if they can be read. */
export const captured = (user: object, names: ReadonlySet<string>): ReadonlyMap<string, unknown> => {
  const found = new Map<string, unknown>()
  if (!process.features.inspector) return found
  let session: Session | undefined
  Reflect.set(globalThis, slot, { user, found })
  try {
    const opened = session = new (process.getBuiltinModule("node:inspector").Session)()
    const partsOf = (objectId: string | undefined): Runtime.GetPropertiesReturnType | undefined =>
      ask(opened, "Runtime.getProperties", { objectId, ownProperties: true })
    opened.connect()
    const { result } = ask<Runtime.EvaluateReturnType>(opened, "Runtime.evaluate", { expression: `${slot}.user` })
    const scopes = partsOf(result.objectId)?.internalProperties?.find((part) => part.name === "[[Scopes]]")
    const wanted = new Set(names)
    for (const { value: scope } of partsOf(scopes?.value?.objectId)?.result ?? []) {
      if (scope?.objectId === undefined || scope.description === "Global") continue
      for (const { name, value } of partsOf(scope.objectId)?.result ?? []) {
        if (!wanted.delete(name) || value?.objectId === undefined) continue
        const functionDeclaration = `function (name) { ${slot}.found.set(name, this) }`
        const call = { objectId: value.objectId, functionDeclaration, arguments: [{ value: name }] }
        ask(opened, "Runtime.callFunctionOn", call)
      }
    }
  } catch {
    // Node's permission model forbids the inspector.
  } finally {
    session?.disconnect()
    Reflect.deleteProperty(globalThis, slot)
  }
  return found
}
