/**
 * Bad input to a tool of `lockstep/protocol`. The message is one line, with file and line where they are known.
 * Commands to paste may follow it.
 */
export class ProtocolError extends Error {
  override readonly name: string = "ProtocolError"
}
