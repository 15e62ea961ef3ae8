import type { ComponentChildren, JSX } from "preact"
import { useErrorBoundary, useLayoutEffect } from "preact/hooks"
import { subscribe } from "../session/session.ts"

interface Props {
  readonly name: string
  readonly children: ComponentChildren
}

/** One box of the layout. Broken rules can produce a state that a panel cannot draw; the other panels then go on. */
export const Area = ({ children, name }: Props): JSX.Element => {
  const [error, retry] = useErrorBoundary((thrown) => console.error(thrown))
  useLayoutEffect(() => error === undefined ? undefined : subscribe(retry), [error])
  return (
    <div class={`area-${name}`}>
      {error === undefined ? children : <p class="panel area-error">This step cannot be drawn: {String(error)}</p>}
    </div>
  )
}
