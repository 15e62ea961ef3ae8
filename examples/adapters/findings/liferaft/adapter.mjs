// Runs the unmodified @markwylde/liferaft 1.4.0 under `lockstep drive`. See docs/check/findings.md.
//
// The library keeps its own log, over memdown as in its own tests, and its default timeouts. Messages are calls, as in
// its TCP example. Servers never restart, because the library does not claim to save its term and vote.
//
// Each saved run violates the same rule over leveldown, the default store. Each of four patches clears its own run
// and no other: term 0 for an empty log; ignoring a request whose previous term differs; comparing an entry's term
// with the leader's before a commit; removing the deletion. The loss after a finding may come from another of the
// bugs.
//
// A search reaches the bug of the empty log with --ignore for each of Fig2.L4, Fig2.AE2, Fig2.AE3 and
// StateMachineSafety.
import { createRequire } from "node:module"
import { createInterface } from "node:readline"

// Each operation of memdown completes in a setImmediate callback, so the library is idle when none is pending.
const afterImmediates = setImmediate
let pending = 0
globalThis.setImmediate = (callback) => {
  pending++
  return afterImmediates(() => {
    pending--
    callback()
  })
}

// The packages are installed in the working directory.
const require = createRequire(`${process.cwd()}/`)
const Raft = require("@markwylde/liferaft")
const Log = require("@markwylde/liferaft/log")
const memdown = require("memdown")

const traits = { electionTimeoutMs: 300, heartbeatMs: 50, transport: "calls", restart: false }

/** The current run, the server that takes the current step, and the reply to that step. */
let run, server, reply

globalThis.setTimeout = (fire, ms) => {
  const timer = { at: server.now + ms, fire }
  server.timers.add(timer)
  return timer
}
globalThis.clearTimeout = (timer) => server.timers.delete(timer)
Math.random = () => (server.seed = (Math.imul(server.seed, 1664525) + 1013904223) >>> 0) / 2 ** 32
process.on("unhandledRejection", (error) => (reply.error = `unhandled rejection: ${error}`))

const settled = async () => {
  do await new Promise(afterImmediates)
  while (pending > 0)
}

const describe = ({ type, term, last, data }) => {
  if (type === undefined) return "an empty reply"
  const detail = Array.isArray(data) ? ` +${data.length}` : data === undefined ? "" : ` ${JSON.stringify(data)}`
  return `${type} term ${term} last ${last.index}/${last.term} commit ${last.committedIndex}${detail}`
}

const send = (to, packet, callback, replyTo) => {
  const id = ++run.sent
  const copy = JSON.parse(JSON.stringify(packet))
  run.messages.set(id, { from: server.raft.address, packet: copy, callback, replyTo })
  reply.sent.push({ id, to, text: describe(copy), replyTo })
}

const operations = {
  start: (request) => {
    server.raft = new Raft(request.server, { Log, adapter: memdown })
    server.raft.on("commit", ({ value }) => server.committed.push(value))
    for (let peer = 1; peer <= run.servers.length; peer++) {
      server.raft.join(peer, (packet, callback) => send(peer, packet, callback))
    }
  },
  tick: async ({ ms }) => {
    const end = server.now + ms
    for (;;) {
      const [timer] = [...server.timers].sort((a, b) => a.at - b.at)
      if (timer === undefined || timer.at > end) break
      server.timers.delete(timer)
      server.now = timer.at
      timer.fire()
      await settled()
    }
    server.now = end
  },
  deliver: ({ id }) => {
    const { from, packet, callback, replyTo } = run.messages.get(id)
    if (replyTo !== undefined) callback(undefined, packet)
    else server.raft.emit("data", packet, (answer) => answer && send(from, answer, callback, id))
  },
  lose: ({ id }) => run.messages.get(id).callback(new Error("connection lost")),
  propose: async ({ value }) => {
    if (server.raft.state !== Raft.LEADER) return
    server.proposed.add(value)
    await server.raft.command({ value })
  }
}

const reset = ({ servers, seed }) => {
  const create = (_, n) => ({
    now: 0,
    seed: Math.imul(seed + n + 1, 0x9e3779b1),
    timers: new Set(),
    proposed: new Set(),
    committed: []
  })
  run = { servers: Array.from({ length: servers }, create), messages: new Map(), sent: 0, indexes: new Map() }
  return { traits }
}

const step = async (request) => {
  server = run.servers[request.server - 1]
  reply = { sent: [] }
  await operations[request.op](request)
  await settled()
  const { term, votes, state, log } = server.raft
  const entries = await log.getEntriesAfter(0)
  if (entries.some(({ index }, n) => index !== n + 1)) return { error: "the log has a gap" }
  // The event `commit` has no index. A value keeps the index that its leader gave it.
  for (const { command, index } of entries) run.indexes.set(command.value, index)
  const committed = server.committed.splice(0)
  return {
    state: {
      term,
      vote: votes.for,
      leader: state === Raft.LEADER,
      commit: log.committedIndex,
      log: entries.map((entry) => [entry.term, entry.command.value])
    },
    applied: committed.map((value) => [run.indexes.get(value), value]),
    acked: committed.filter((value) => server.proposed.delete(value)),
    ...reply
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line)
  console.log(JSON.stringify(request.op === "reset" ? reset(request) : await step(request)))
}
