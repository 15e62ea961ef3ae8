/** Java or TLC's jar is missing, or does not fit. The message is one line. */
export class ToolMissing extends Error {
  override readonly name: string = "ToolMissing"
}
