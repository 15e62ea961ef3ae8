/** A rule in plain words. Of several sentences, those that explain the step come first, and a button adds the rest. */
import type { JSX } from "preact"
import { useState } from "preact/hooks"
import { firedIn } from "../../figure2/fired.ts"
import { useSession } from "../session/session.ts"
import type { RuleName } from "./ruleView.ts"
import { sentencesFor, sentencesOf } from "./sentencesOf.ts"

interface Props {
  readonly rule: RuleName
  readonly isCalled: boolean
  readonly isChanged: boolean
}

export const Sentences = ({ isCalled, isChanged, rule }: Props): JSX.Element => {
  const { engine, node } = useSession()
  const [showsAll, showAll] = useState(false)
  const all = sentencesOf(rule, node.moment)
  const chosen = isCalled ? sentencesFor(all, new Set(firedIn(engine, node.moment, node.calls).keys())) : all
  return (
    <p class="why-summary">
      {isChanged && <b class="why-correct">The correct rule:</b>} {(showsAll ? all : chosen).map(({ id, text }) => (
        <>
          {id !== undefined && <b class="why-id" title="A rule of Figure 2">{id}</b>}{" "}
          {text.split("`").map((part, n) => n % 2 === 0 ? part : <code>{part}</code>)}
          {" "}
        </>
      ))}
      {chosen.length < all.length && (
        <button aria-expanded={showsAll} onClick={() => showAll(!showsAll)}>
          {showsAll ? "Less" : `${all.length - chosen.length} more`}
        </button>
      )}
    </p>
  )
}
