import type { JSX } from "preact"
import { Bar } from "./Bar.tsx"
import { nextPart, openLesson, wayBack } from "./parts.ts"
import type { Position } from "./position.ts"
import { sharedLength, startsWith } from "./routes.ts"
import { isSimpleView } from "./scene.ts"
import { jumpTo, walkTo } from "./walk.ts"

/** Moves to the end of this paragraph or, from there, of the next. `undefined` after the last paragraph. */
export const onward = ({ arrived, index, route, routes }: Position): (() => void) | undefined => {
  const target = routes[arrived ? index + 1 : index]
  if (target === undefined) return undefined
  return () => index === 0 && !arrived ? jumpTo(target) : walkTo(target, sharedLength(target, route), isSimpleView())
}

/** A chapter: Back and Next move by paragraphs, and Next leads on into the next part. */
export const ChapterBar = ({ position }: { readonly position: Position }): JSX.Element => {
  const { index, part, route, routes } = position
  if (index < 0) {
    const left = routes.findLast((other) => startsWith(route, other)) ?? routes[0]!
    const resume = <button onClick={() => jumpTo(left)}>Return to the lesson</button>
    return (
      <Bar caption="Your own branch" tone="plain" actions={resume}>
        You are steering now, on a branch of your own. Try anything: the invariants are checked after every step, and
        Back undoes a step.
      </Bar>
    )
  }
  const following = onward(position) === undefined ? nextPart(part) : undefined
  return (
    <Bar
      caption={`${index + 1} of ${routes.length}`}
      onBack={index === 0 ? wayBack(part) : () => jumpTo(routes[index - 1]!)}
      onNext={following === undefined ? onward(position) : () => openLesson(following.id)}
      actions={following && (
        <small class="lesson-up-next">
          Up next: <b>{following.title}</b>
        </small>
      )}
    >
      {index === 0 && <b>{`${part.title}. `}</b>}
      {part.paragraphs[index]!.text}
    </Bar>
  )
}
