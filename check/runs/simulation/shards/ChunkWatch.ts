/**
 * ChunksNeverChange: for one shard, configuration and copy, the chunk at an offset never changes.
 *
 * A target keeps the first chunk that it gets for each offset. If a leader began its copy again within its term, the
 * target would join the old first chunk to the new second one, and the source would delete the only complete shard.
 */
import { controlMessages } from "../../../../src/shell/control/ControlMessages.ts"

export interface Reports {
  readonly happens: (what: string) => void
  readonly violate: (property: string, detail: string) => void
}

export class ChunkWatch {
  readonly #reports: Reports
  /** The first message with each chunk, and the log of the group that sent it. */
  readonly #sent = new Map<string, { readonly log: string; readonly text: string }>()

  constructor(reports: Reports) {
    this.#reports = reports
  }

  /** Sees a control message as it leaves a server, whether or not it arrives. */
  see(server: string, text: string): void {
    const message = controlMessages.chunks.decode(text)
    if (message === undefined) return
    const { copy, num, offset, shard } = message.piece
    const chunk = `chunk ${offset} of shard ${shard}, configuration ${num}, copy ${copy}`
    const first = this.#sent.get(chunk)
    if (first === undefined) this.#sent.set(chunk, { log: `${message.from}`, text })
    else if (first.text === text) this.#reports.happens("chunksResent")
    else this.#reports.violate("ChunksNeverChange", `${server} sends ${chunk} again, with other content`)
  }

  /** Another log takes the place of this one, and its terms start again. */
  forget(log: string): void {
    for (const [chunk, first] of this.#sent) if (first.log === log) this.#sent.delete(chunk)
  }
}
