/** The TLA+ side of a rule. Each symbol is explained on hover and on focus; the arrow keys move between symbols. */
import type { JSX } from "preact"
import { useState } from "preact/hooks"
import { CodeListing } from "./CodeListing.tsx"
import type { RuleView } from "./ruleView.ts"
import { explanationOf } from "./tlaSymbols.ts"
import type { Token } from "./tlaTokens.ts"

const moveFocus = (event: KeyboardEvent): void => {
  const move = { ArrowLeft: -1, ArrowRight: 1 }[event.key]
  if (move === undefined) return
  const symbols = [...(event.currentTarget as Element).querySelectorAll<HTMLElement>(".why-notation")]
  symbols.at((symbols.indexOf(event.target as HTMLElement) + move) % symbols.length)?.focus()
  event.preventDefault()
  event.stopPropagation()
}

interface Props {
  readonly note: string
  readonly view: RuleView
  readonly onUnfold: (() => void) | undefined
}

export const TlaPane = ({ note, onUnfold, view }: Props): JSX.Element => {
  const [shown, show] = useState<{ readonly token: Token; readonly view: RuleView }>()
  const token = shown?.view === view ? shown.token : undefined
  const explain = (token: Token) => explanationOf(token, view.typescript.file)
  let count = 0
  const explained = (symbol: Token): JSX.Element | undefined =>
    explain(symbol) === undefined ? undefined : (
      <span
        class="why-notation"
        tabIndex={count++ === 0 ? 0 : -1}
        aria-describedby={token?.start === symbol.start ? "why-explanation" : undefined}
        onMouseEnter={() => show({ token: symbol, view })}
        onFocus={() => show({ token: symbol, view })}
        onMouseLeave={() => show(undefined)}
        onBlur={() => show(undefined)}
      >
        {symbol.text}
      </span>
    )
  return (
    <section class="why-pane why-tla">
      <header>
        <h3>TLA+</h3>
        <code class="muted">{view.tla.file}</code>
        <span class="why-note muted">{note}</span>
      </header>
      <CodeListing listing={view.tla} label="The rule in TLA+" {...{ explained, onUnfold }} onKeyDown={moveFocus} />
      {token !== undefined && (
        <p id="why-explanation" role="tooltip">
          <code>{token.text}</code>
          <span>{explain(token)}</span>
          <small class="why-keys">← → more symbols</small>
        </p>
      )}
    </section>
  )
}
