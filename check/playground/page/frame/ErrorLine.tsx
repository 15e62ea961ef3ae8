import type { JSX } from "preact"
import { fail, useSession } from "../session/session.ts"

export const ErrorLine = (): JSX.Element | null => {
  const { error } = useSession()
  if (error === undefined) return null
  return (
    <div class="error-line">
      <span role="alert">{error}</span>
      <button onClick={() => fail(undefined)}>Dismiss</button>
    </div>
  )
}
