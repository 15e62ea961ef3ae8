/** Reads the variables that a function has captured, through V8's inspector in this thread. No port is opened. */
import type { Runtime, Session } from "node:inspector"

const slot = "lockstepClosure"

/** A session in the same thread replies before `post` returns. */
const ask = <R>(session: Session, method: string, parameters: object): R => {
  let reply: unknown
  session.post(method, parameters, (_, result) => reply = result)
  return reply as R
}

/** The value of a variable that the function uses and does not declare; undefined if that cannot be read. */
export const captured = (user: object, name: string): unknown => {
  if (!process.features.inspector) return undefined
  const session = new (process.getBuiltinModule("node:inspector").Session)()
  const box: { readonly user: object; value?: unknown } = { user }
  const partsOf = (objectId: string | undefined): Runtime.GetPropertiesReturnType | undefined =>
    ask(session, "Runtime.getProperties", { objectId, ownProperties: true })
  Reflect.set(globalThis, slot, box)
  try {
    session.connect()
    const { result } = ask<Runtime.EvaluateReturnType>(session, "Runtime.evaluate", { expression: `${slot}.user` })
    const scopes = partsOf(result.objectId)?.internalProperties?.find((part) => part.name === "[[Scopes]]")
    for (const scope of partsOf(scopes?.value?.objectId)?.result ?? []) {
      const objectId = partsOf(scope.value?.objectId)?.result.find((part) => part.name === name)?.value?.objectId
      if (objectId === undefined) continue
      const functionDeclaration = `function () { ${slot}.value = this }`
      ask(session, "Runtime.callFunctionOn", { objectId, functionDeclaration })
      break
    }
  } catch {
    // Node's permission model forbids the inspector.
  } finally {
    session.disconnect()
    Reflect.deleteProperty(globalThis, slot)
  }
  return box.value
}
