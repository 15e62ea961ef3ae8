/** A rule's text with syntax colours and marks and without comments, scrolled to the deciding condition. */
import type { ComponentChildren, JSX } from "preact"
import { useLayoutEffect, useRef } from "preact/hooks"
import { commonEnds } from "./lineChanges.ts"
import type { Listing, Mark } from "./ruleView.ts"
import { tlaTokens, tokensBy } from "./tlaTokens.ts"
import type { Range, Token } from "./tlaTokens.ts"

const typescriptGrammar = /(?<comment>\/\/.*|\/\*[^]*?\*\/)|(?<string>"[^"\n]*")|(?<number>\b\d+\b)|(?<word>\w+)/g
const keywords =
  /^(export|const|let|if|else|return|for|of|while|switch|case|default|undefined|null|true|false|[A-Z]{2,})$/

interface Props {
  readonly listing: Listing
  readonly label: string
  /** Shows the listing's folds in full. Without it, nothing is folded. */
  readonly onUnfold?: (() => void) | undefined
  /** Draws a token that has an explanation. */
  readonly explained?: (token: Token) => JSX.Element | undefined
  readonly onKeyDown?: (event: KeyboardEvent) => void
}

/** The value of a condition. Neither value is an error, so neither has the colour or the sign of an invariant. */
export const Truth = ({ value }: { readonly value: boolean }): JSX.Element => (
  <span class={`why-truth why-${value}`}>{String(value)}</span>
)

const overlaps = (a: Range, b: Range): boolean => a.start < b.end && b.start < a.end

/** What remains of a comment: the rules of Figure 2 that it names. The sentences above the code explain them. */
const labelOf = ({ text }: Token): string => {
  const ids = text.match(/Fig2\.\w+/g)
  return ids === null ? "" : `${text.startsWith("/") ? "//" : "\\*"} ${ids.join(", ")}`
}

const commentToLineEnd = /\s*(\/\/|\\\*).*/

const styleOf = (token: Token, text: string): string => {
  if (token.kind !== "word") return `why-${token.kind}`
  return keywords.test(token.text) ? "why-keyword" : text[token.end] === "(" ? "why-call" : ""
}

const markStyle = (mark: Mark): string => {
  if (mark.kind === "condition") return `why-condition why-${mark.value}${mark.decides ? " why-decides" : ""}`
  return mark.kind === "skipped" ? "why-skipped" : ""
}

/** The lines of `original` that are gone, by the index of the line of `lines` before which they stood. */
const removedLines = (original: ReadonlyArray<string>, lines: ReadonlyArray<string>): Map<number, Array<string>> => {
  const removed = new Map<number, Array<string>>()
  let at = 0
  for (const line of original) {
    const found = lines.indexOf(line, at)
    if (found >= 0) at = found + 1
    else if (!lines.includes(line)) removed.set(at, [...removed.get(at) ?? [], line])
  }
  return removed
}

/** A line that wraps continues to the right of its indentation. */
const indentOf = (line: string) => ({ "--indent": `${Math.min(line.search(/\S|$/), 24) + 4}ch` })

/** A line that is gone, with the words struck out that its successor lacks. */
const RemovedLine = ({ line, successor }: { readonly line: string; readonly successor: string }): JSX.Element => {
  const [old, now] = [line.split(/(?= )/), successor.split(/(?= )/)]
  const { end, start } = commonEnds(old, now)
  const from = Math.max(old.slice(0, start).join("").length, line.search(/\S|$/))
  const to = Math.max(from, old.slice(0, old.length - end).join("").length)
  return (
    <div class="why-line why-removed">
      <i>was</i>
      <code style={indentOf(line)}>
        {line.slice(0, from)}
        <del>{line.slice(from, to)}</del>
        {line.slice(to)}
      </code>
    </div>
  )
}

export const CodeListing = ({ explained, label, listing, onKeyDown, onUnfold }: Props): JSX.Element => {
  const { end, file, marks, original, start, text } = listing
  const folds = onUnfold === undefined ? [] : listing.folds
  const box = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    const view = box.current!
    const target = [".why-added, .why-removed", ".why-decides"]
      .map((selector) => view.querySelector(selector)?.closest<HTMLElement>(".why-line"))
      .find(Boolean) ?? [...view.querySelectorAll<HTMLElement>(".why-line:has(.why-condition)")].at(-1)
    // The conditions before the deciding one stay in view, and so do two lines of its consequence.
    const { clientHeight: lineHeight } = view.querySelector(".why-line > i")!
    const bottom = target ? target.offsetTop + target.offsetHeight + 2 * lineHeight : 0
    view.scrollTop = Math.ceil((bottom - view.clientHeight) / lineHeight) * lineHeight
  }, [listing, folds.length])

  const unfold = (): void => {
    box.current!.focus({ preventScroll: true })
    onUnfold?.()
  }

  const tokens = file.endsWith(".tla") ? tlaTokens(text, listing) : tokensBy(typescriptGrammar, text, listing)
  const codeOf = (line: Range): ComponentChildren => {
    const [lineTokens, lineMarks] = [tokens.filter((t) => overlaps(t, line)), marks.filter((m) => overlaps(m, line))]
    const cuts = [
      ...new Set([line, ...lineTokens, ...lineMarks, ...folds].flatMap((range) => [range.start, range.end]))
    ]
      .filter((cut) => line.start <= cut && cut <= line.end)
      .sort((a, b) => a - b)
    const pieces = cuts.slice(1).map((cut, n) => {
      const piece = { start: cuts[n]!, end: cut }
      const fold = folds.find((fold) => overlaps(fold, piece))
      if (fold !== undefined) {
        // The code after a fold of several lines keeps its indentation.
        if (fold.start < line.start && n === 0) return /^ */.exec(text.slice(line.start, line.end))![0]
        return fold.start === piece.start && (
          <button class="why-fold" title={`Unfold: this run does not use ${fold.extension}`} onClick={unfold}>
            ⋯ {fold.extension}
          </button>
        )
      }
      const token = lineTokens.find((token) => overlaps(token, piece))
      if (token?.kind === "comment")
        return token.start === piece.start && <span class="why-comment">{labelOf(token)}</span>
      const around = lineMarks.filter((mark) => overlaps(mark, piece))
      const innermost = around.findLast((mark) => mark.kind !== "value")
      return (
        <>
          <span class={`${token ? styleOf(token, text) : ""} ${innermost ? markStyle(innermost) : ""}`}>
            {(token && explained?.(token)) ?? text.slice(piece.start, piece.end)}
          </span>
          {around.map((mark) => mark.kind === "condition" && mark.end === cut && <Truth value={mark.value} />)}
        </>
      )
    })
    const values = lineMarks.map((mark) =>
      mark.kind === "value" && mark.end <= line.end && (
        <>
          {" "}
          <b class="why-value">{mark.label}</b>
        </>
      )
    )
    return [pieces, values]
  }

  const lines = text.slice(start, end).split("\n")
  const firstNumber = text.slice(0, start).split("\n").length
  const removed = removedLines(original ?? [], lines)
  const isAdded = (line = "") => original?.includes(line) === false && line.trim() !== ""
  const removedBefore = (n: number) =>
    removed.get(n)?.map((line) => line.replace(commentToLineEnd, "")).filter(Boolean).map((line) => (
      <RemovedLine line={line} successor={isAdded(lines[n]) ? lines[n]! : ""} />
    ))
  const isOnlyComment = (line: Range): boolean =>
    !folds.some((fold) => overlaps(fold, line))
    && tokens.some((token) =>
      token.kind === "comment" && labelOf(token) === "" && overlaps(token, line)
      && (text.slice(line.start, token.start) + text.slice(token.end, line.end)).trim() === ""
    )
  let at = start
  return (
    <div class="why-code" ref={box} role="group" aria-label={label} tabIndex={0} onKeyDown={onKeyDown}>
      {lines.map((line, n) => {
        const range = { start: at, end: at + line.length }
        at = range.end + 1
        if (folds.some((fold) => fold.start < range.start && range.end <= fold.end)) return null
        if (isOnlyComment(range)) return removedBefore(n)
        return (
          <>
            {removedBefore(n)}
            <div class={isAdded(line) ? "why-line why-added" : "why-line"}>
              <i>{isAdded(line) ? "now" : firstNumber + n}</i>
              <code style={indentOf(line)}>{codeOf(range)}</code>
            </div>
          </>
        )
      })}
      {removedBefore(lines.length)}
    </div>
  )
}
