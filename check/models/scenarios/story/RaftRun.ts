/** Runs of a Raft cluster: the first moment from the setup lines, and the next moments from a command. */
import { encode } from "../../../../src/kv/Encoding.ts"
import type { Message } from "../../../../src/raft/Message.ts"
import { figure2 } from "../../../../src/raft/Server.ts"
import type { Server, ServerId } from "../../../../src/raft/Server.ts"
import type { LocalStep } from "../../../tools/explorer/Model.ts"
import { Cluster, serverIds } from "../cluster/Cluster.ts"
import type { Event, Taken } from "../cluster/Cluster.ts"
import { stateProperties, stepProperties } from "../../raft/Properties.ts"
import { actsOf, textOf } from "./Act.ts"
import type { Act } from "./Act.ts"
import { Answers } from "./Answers.ts"
import { directly } from "./Moment.ts"
import type { Around, RaftEvent, RaftMoment } from "./Moment.ts"
import { emptyNetwork, faultOf, obstacle, receive, send } from "./Network.ts"
import type { Fault } from "./Network.ts"
import { readsAfter } from "./Reads.ts"
import { whyNoRequest, whyNothing } from "./Reasons.ts"
import { Impossible, known, Refused, ScriptError } from "./Script.ts"
import { settingVerbs, withSetting } from "./Setup.ts"
import { stepOf } from "./Story.ts"

const noEvent = { flights: [], steps: [], resetsTimer: false, replied: [] } as const

/** The fields of a moment that show the stepper's state. */
const viewOf = (internal: RaftMoment["internal"]) => {
  const { disks, down, ghost, ids, sent, servers } = internal.cluster
  const { inFlight, partition } = internal.network
  const clients = internal.answers.clients.states()
  return { ids, servers, disks, down, sent, ghost, inFlight, partition, clients, internal }
}

/** Whether the line is a setting, which may follow `servers n`. With a server, `check-quorum` is an event. */
export const isSetting = (line: string): boolean => {
  const [verb = "", ...words] = line.split(/\s+/)
  return verb === "check-quorum" ? words.length === 0 : [...settingVerbs, "first", "apply-alone"].includes(verb)
}

/** The first moment of `servers n` and its settings. */
export const beginRaft = (setup: ReadonlyArray<string>): RaftMoment => {
  const [head = "", ...lines] = setup
  if (!/^servers(\s|$)/.test(head)) throw new ScriptError(`the first command must be "servers n"`)
  const count = /^servers\s+([1-9])$/.exec(head)?.[1]
  if (count === undefined) throw new ScriptError(`expected "servers n" with n from 1 to 9, found "${head}"`)
  const ids = serverIds(Number(count))
  let [settings, applyAlone, first] = [figure2, false, ids]
  for (const line of lines) {
    const [verb, ...words] = line.split(/\s+/)
    if (verb === "first") first = words.length === 0 ? ids : words.map((word) => known({ ids }, word))
    else if (line === "apply-alone") applyAlone = true
    else {
      const changed = withSetting(settings, line)
      const expected = verb === "apply-alone" ? `"${verb}"` : "a setting"
      if (changed === undefined) throw new ScriptError(`expected ${expected}, found "${line}"`)
      settings = changed
    }
  }
  const cluster = new Cluster(ids, settings, undefined, undefined, first)
  return {
    kind: "raft",
    depth: 0,
    line: "",
    violated: [],
    setup,
    settings,
    applyAlone,
    reads: [],
    event: { ...noEvent, type: "begin" },
    ...viewOf({ cluster, answers: new Answers(), network: emptyNetwork })
  }
}

/** The earlier violations, and the properties that these steps or the state after them violate. */
const violatedAfter = (before: RaftMoment, cluster: Cluster, steps: RaftEvent["steps"]): ReadonlyArray<string> => {
  if (steps.length === 0) return before.violated
  const servers = [...cluster.servers.values()]
  const broken = [
    ...steps.flatMap((step) => stepProperties.filter((p) => p.reads === "step" && !p.holds(step))),
    ...stateProperties.filter((p) => p.reads === "actors" && !p.holds(servers, cluster.ghost))
  ]
  return broken.length === 0 ? before.violated : [...new Set([...before.violated, ...broken.map(({ name }) => name)])]
}

/** The steps with each `Apply` merged into the step that committed its entry. */
const withAppliesMerged = (steps: RaftEvent["steps"]): RaftEvent["steps"] => {
  const merged: Array<LocalStep<Server, Message>> = []
  for (const step of steps) {
    const isMerged = step.label === "ApplyAction" && merged.length > 0
    merged.push(isMerged ? { ...merged.pop()!, after: step.after } : step)
  }
  return merged
}

const afterFault = (parent: RaftMoment, { flights, line, network, type }: Fault): RaftMoment => {
  const position = flights[0]?.position
  const about = position === undefined ? {} : { position, message: parent.sent[position]! }
  const event = { ...noEvent, type, flights, ...about }
  return { ...parent, parent, depth: parent.depth + 1, line, event, ...viewOf({ ...parent.internal, network }) }
}

/** An act that takes time in a run: `tick` belongs to simulations. */
type TimedAct = Exclude<Act, { type: "tick" }>

/** The act as an event of the cluster. A client's request is recorded in `answers`. */
const eventOf = (act: TimedAct, answers: Answers, depth: number, command: string): Event => {
  if (act.type === "unheard") return { type: "apply", server: act.server }
  if (!("client" in act)) return act
  const request = answers.request(act, depth)
  if (act.type === "giveUp" || request === undefined) {
    throw new Refused(command, whyNoRequest(answers.clients.state(act.client), act))
  }
  const { cut, server, time, unsynced } = act
  const ending = { ...(cut === undefined ? {} : { cut }), ...(unsynced === undefined ? {} : { unsynced }) }
  return { type: "propose", server, values: [encode({ time, request })], ...ending }
}

/**
 * The moment after one act. A message or a client's request that the server ignores leads to a moment too; any other
 * act without an effect is `Refused`. `key` is the key of a read.
 */
const afterAct = (parent: RaftMoment, act: TimedAct, command: string, around: Around, key?: string): RaftMoment => {
  const depth = parent.depth + 1
  const answers = parent.internal.answers.fork()
  const event = eventOf(act, answers, depth, command)
  const delivery = event.type === "deliver" ? { position: event.message, message: parent.sent[event.message]! } : null
  const server: ServerId = event.type === "deliver" ? delivery!.message.dest : event.server
  if (delivery !== null) {
    const why = obstacle(parent.internal.network, delivery.message, delivery.position)
    if (why !== undefined || parent.down.has(server)) throw new Refused(command, why ?? `${server} is down`)
  }

  const taken: Array<LocalStep<Server, Message>> = []
  const replied: Array<number> = []
  let resetsTimer = false
  // Calls of `around` must not nest, and an explicit `apply` replies during the server's step.
  let aroundReplies = directly
  const cluster: Cluster = parent.internal.cluster.fork((one: Taken) => {
    taken.push(stepOf(cluster, one))
    replied.push(...answers.observe(one, depth, act.type !== "unheard", aroundReplies))
    resetsTimer ||= one.step.resetElectionTimer
  })
  const ignored = around(() => cluster.execute(event)) ? undefined : whyNothing(cluster, event)
  aroundReplies = around
  const client = "client" in act ? { client: act.client } : null
  if (ignored === undefined) {
    if (client !== null) answers.taken(cluster.memory(server), client.client)
    if (!parent.applyAlone) { while (cluster.execute({ type: "apply", server })); }
  } else if (delivery === null && client === null) throw new Refused(command, ignored)

  const { flights, network } = receive(parent.internal.network, delivery?.position ?? -1)
  const steps = parent.applyAlone ? taken : withAppliesMerged(taken)
  const text = key === undefined ? textOf(parent.internal.cluster, act) : `read ${server} ${key}`
  return {
    ...parent,
    parent,
    depth,
    line: client !== null && ignored !== undefined ? `nothing: ${text}` : text,
    violated: violatedAfter(parent, cluster, taken),
    reads: readsAfter(parent.reads, cluster, taken, depth, key, around),
    event: {
      type: client === null ? event.type : "client",
      server,
      flights,
      steps,
      resetsTimer,
      replied,
      ...client,
      ...(event.type === "propose" ? { values: event.values } : {}),
      ...delivery,
      ...(steps.length === 0 ? {} : { step: steps.at(-1)! }),
      ...(ignored === undefined ? {} : { ignored })
    },
    ...viewOf({ cluster, answers, network: send(network, parent.sent.length, cluster.sent.length, depth).network })
  }
}

/** The moments of a command, each computed when it is asked for. */
function* momentsOf(from: RaftMoment, command: string, around: Around): Generator<RaftMoment> {
  const fault = faultOf(from.internal.network, from.internal.cluster, command, from.depth + 1)
  if (fault !== undefined) {
    yield around(() => afterFault(from, fault))
    return
  }
  const [, read, key] = /^(read\s+\S+)\s+(?!unsynced$)(\S+)$/.exec(command) ?? []
  let moment = from
  // A macro chooses each event from the state that its earlier events have left.
  const latest = {
    ids: from.ids,
    get servers() {
      return moment.servers
    },
    get sent() {
      return moment.sent
    }
  }
  for (const act of actsOf(latest, read ?? command)) {
    if (act.type !== "tick") yield moment = afterAct(moment, act, command, around, key)
  }
}

/** `nothing: COMMAND` asserts that the command's first event has no effect on a server. */
const expectNothing = (from: RaftMoment, command: string, around: Around): Array<RaftMoment> => {
  try {
    const [first] = momentsOf(from, command, around)
    if (first?.event.ignored !== undefined) return [first]
  } catch (error) {
    if (error instanceof Refused) return []
    throw error
  }
  throw new Impossible(`something happens: ${command}`)
}

/** One moment for each event of the command. Throws a `ScriptError` if the command is malformed or does nothing. */
export const stepRaft = (from: RaftMoment, command: string, around: Around): Array<RaftMoment> => {
  if (command.startsWith("nothing:")) return expectNothing(from, command.slice("nothing:".length).trim(), around)
  if (isSetting(command)) throw new ScriptError(`"${command.split(/\s+/)[0]}" must come right after "servers n"`)
  const moments: Array<RaftMoment> = []
  for (const moment of momentsOf(from, command, around)) {
    const { ignored } = moment.event
    if (ignored !== undefined && !/^deliver\s/.test(command)) throw new Refused(command, ignored)
    moments.push(moment)
  }
  return moments
}
