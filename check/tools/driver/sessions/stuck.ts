/** Finds the method at which a call stops, although a leader can commit and no message to it is lost. */
import type { Call } from "../service/Calls.ts"
import type { Fault } from "../service/Fault.ts"
import type { Event } from "../service/Timeline.ts"
import type { Method } from "./Store.ts"

export const noResult: Fault = {
  method: "Server.apply",
  text: "sends no result to the client that waits for the entry. Check also what `request` adds to `waiting`",
  section: "sessions",
  symptom: "noResult"
}

/** The calm begins at the event `from`. In it, `leader` and `peer` are up. */
export const whyStuck = (call: Call, all: ReadonlyArray<Event>, from: number, leader: number, peer: number): Fault => {
  const events = all.slice(from)
  const of = (method: Method, actor: string): ReadonlyArray<Event> =>
    events.filter((event) => event.method === method && event.actor === actor)
  const does = (some: ReadonlyArray<Event>, verb: string): boolean =>
    some.some(({ effects }) => effects.some(({ text }) => text.startsWith(verb)))
  if (call.seqs.size === 0) return { method: "Client.call", text: "sends no request", section: "leader" }
  if (call.heard.size > 0) {
    return { method: "Client.receive", text: "gets the result, and does not finish the call", section: "matching" }
  }
  const timeouts = of("Client.timeout", `c${call.client}`)
  if (timeouts.length > 0 && !does(timeouts.slice(-1), "sends")) {
    return { method: "Client.timeout", text: "does not retry", section: "leader" }
  }
  const requests = of("Server.request", `s${leader}`)
  if (requests.length === 0) {
    const text = `never tries the leader s${leader}`
    return timeouts.length > 1
      ? { method: "Client.timeout", text, section: "leader" }
      : { method: "Client.receive", text: `${text}, although s${peer} refuses`, section: "leader" }
  }
  if (!does(all, "proposes")) return { method: "Server.request", text: "proposes no request", section: "exercise" }
  if (!does(requests.slice(-1), "proposes")) {
    const text =
      `gives no result at the leader s${leader}, and does not propose the request: an earlier copy may be lost`
    return { method: "Server.request", text, section: "arrival" }
  }
  return noResult
}
