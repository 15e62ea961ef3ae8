/** One call of a server's method. */
import { type Reply, replyText } from "../service/Client.ts"
import { type Confirmation, type Entry, entryText, type Migration, migrationText, type Server } from "./Sharded.ts"

export type Output =
  | { readonly verb: "proposes"; readonly entry: Entry }
  | { readonly verb: "sends"; readonly entry: Migration | Confirmation; readonly to: number }
  | { readonly verb: "replies"; readonly reply: Reply; readonly client: number }

/** "It" is the method's input. */
export const outputText = (output: Output, input: Entry | undefined): string => {
  if (output.verb === "replies") return `replies ${replyText(output.reply)} to c${output.client}`
  const { entry } = output
  if (output.verb === "proposes")
    return `proposes ${input && entryText(input) === entryText(entry) ? "it" : entryText(entry)}`
  const name = migrationText(output.entry)
  if (entry.type === "migration") return `sends ${name} to g${output.to}`
  return `confirms ${input?.type === "migration" && migrationText(input) === name ? "it" : name} to g${output.to}`
}

export interface Step {
  /** Its position in the timeline. */
  readonly at: number
  readonly group: number
  readonly method: Exclude<keyof Server, "config" | "shards" | "frozen"> | "constructor"
  /** The message or the entry that the method got. */
  readonly input: Entry | undefined
  readonly outputs: Array<Output>
}
