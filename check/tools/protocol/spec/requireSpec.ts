/** Refuses a first argument that is not a `Spec`, such as the module's path. */
import { ProtocolError } from "../values/index.ts"
import type { Spec } from "./Spec.ts"

export const requireSpec = (spec: Spec): void => {
  if (typeof spec?.describe === "function") return
  throw new ProtocolError("the first argument must be the result of tla(file)")
}
