/** The output of one block of a scenario: the lines of its printing commands, then the servers and clients involved. */
import { InitClient } from "../../../../src/kv/Client.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { clientLine, mapText } from "../../kv/Notation.ts"
import { mapOf } from "./Answers.ts"
import type { RaftMoment } from "./Moment.ts"
import { contactLine, contents, progressLines, readLine, serverLine } from "./Notation.ts"
import { Impossible, known, nameOf, ScriptError } from "./Script.ts"

/** The servers of these names, or all if there are none. */
const named = (moment: RaftMoment, words: ReadonlyArray<string>): ReadonlyArray<ServerId> =>
  words.length === 0 ? moment.ids : words.map((word) => known(moment, word))

const messageLine = (moment: RaftMoment, position: number): string =>
  `${nameOf(moment, position)}: ${contents(moment.sent[position]!)}`

export class Output {
  readonly #lines: Array<string> = []
  #servers = new Set<ServerId>()
  #clients = new Set<number>()
  #shown: ReadonlyArray<ServerId> | undefined
  /** The number of messages sent before the block. */
  #sentBefore = 0

  add(line: string): void {
    this.#lines.push(line)
  }

  /** Removes and returns the lines added so far. */
  take(): ReadonlyArray<string> {
    return this.#lines.splice(0)
  }

  /** Continues from another moment, as `back to` does. */
  jumpTo(moment: RaftMoment): void {
    this.#servers = new Set()
    this.#clients = new Set()
    this.#sentBefore = moment.sent.length
  }

  /** Notes the servers and clients that a command involved. */
  note(command: string, moments: ReadonlyArray<RaftMoment>): void {
    const client = /^(?:nothing:\s*)?client (\d+)/.exec(command)?.[1]
    if (client !== undefined) this.#clients.add(Number(client))
    for (const { event: { ignored, replied, server } } of moments) {
      if (server !== undefined && ignored === undefined) this.#servers.add(server)
      for (const one of replied) this.#clients.add(one)
    }
  }

  /** Runs a printing command; false if the command is of another kind. */
  print(moment: RaftMoment, command: string): boolean {
    const [verb, ...words] = command.split(/\s+/)
    if (verb === "show") this.#shown = named(moment, words)
    const lines = verb === "show" ? [] : this.#linesOf(moment, verb!, words)
    for (const line of lines ?? []) this.add(line)
    return lines !== undefined
  }

  /** The output of the block that ends at this moment. */
  end(moment: RaftMoment): ReadonlyArray<string> {
    const { applyAlone, clients, down, ids, servers } = moment
    const shown = this.#shown ?? ids.filter((id) => this.#servers.has(id))
    const lines = [
      ...this.take(),
      ...shown.map((id) => serverLine(servers.get(id)!, { down: down.has(id), applyAlone })),
      ...[...this.#clients].toSorted((a, b) => a - b).map((n) => clientLine(`c${n}`, clients.get(n) ?? InitClient))
    ]
    this.#shown = undefined
    this.jumpTo(moment)
    return lines
  }

  #linesOf(moment: RaftMoment, verb: string, words: ReadonlyArray<string>): ReadonlyArray<string> | undefined {
    const { reads, sent, servers } = moment
    switch (verb) {
      case "contact":
        return named(moment, words).map((id) => contactLine(servers.get(id)!))
      case "map":
        return named(moment, words).map((id) => `${id} ${mapText(mapOf(servers.get(id)!))}`)
      case "reads":
        return reads.map((read) => readLine(servers.get(read.leader)!, read))
      case "network":
        if (words.length > 0) throw new ScriptError(`expected "network", found "network ${words.join(" ")}"`)
        return moment.inFlight.map(({ position }) => messageLine(moment, position))
      case "progress": {
        const s = servers.get(known(moment, words[0] ?? ""))!
        if (s.role !== "leader") throw new Impossible(`${s.id} doesn't lead`)
        return progressLines(s)
      }
      case "messages": {
        const link = /^(\w+)->(\w+)$/.exec(words.join(" "))
        if (link === null) throw new ScriptError(`expected "messages s1->s2", found "${[verb, ...words].join(" ")}"`)
        const [source, dest] = named(moment, link.slice(1))
        return sent.flatMap((m, n) =>
          n >= this.#sentBefore && m.source === source && m.dest === dest ? [messageLine(moment, n)] : []
        )
      }
      default:
        return undefined
    }
  }
}
