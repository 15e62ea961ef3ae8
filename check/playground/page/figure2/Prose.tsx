import type { JSX } from "preact"

/** A text of Figure 2's source, with the names between backticks as code. */
export const Prose = ({ text }: { readonly text: string }): JSX.Element => (
  <>{text.split("`").map((part, n) => n % 2 === 0 ? part : <code>{part}</code>)}</>
)

export const Difference = ({ text }: { readonly text: string | undefined }): JSX.Element | null =>
  text === undefined ? null : (
    <p class="figure2-differs muted">
      <b>Unlike the paper:</b> <Prose text={text} />
    </p>
  )
