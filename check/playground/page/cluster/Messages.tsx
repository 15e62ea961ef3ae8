/** The list of messages in flight, each with Deliver, Drop and Duplicate. */
import type { JSX } from "preact"
import { useState } from "preact/hooks"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import type { Flight } from "../../../models/scenarios/story/Network.ts"
import { inspectMessage } from "../session/inspected.ts"
import { act, fail, getSession } from "../session/session.ts"
import { CommandButton } from "./CommandButton.tsx"
import { messageLabel, messageTitle, termStyle } from "./labels.ts"
import { arrivalCommand, isBlocked, newestFirst } from "./schedule.ts"

/** How many more rows each "Show more" lists. */
const PAGE = 20

/** Why the message cannot arrive now. */
export const whyBlocked = (m: RaftMoment, flight: Flight): string | null => {
  const { dest, source } = m.sent[flight.position]!
  if (!isBlocked(m, flight)) return null
  return m.down.has(dest) ? `${dest} is down` : `a partition separates ${source} from ${dest}`
}

/** A message in two lines. The button opens the inspector. */
const Summary = ({ m, position, prefix }: { m: RaftMoment; position: number; prefix?: string }): JSX.Element => {
  const message = m.sent[position]!
  const { detail, name } = messageLabel(message)
  return (
    <button
      type="button"
      class={prefix === undefined ? "cluster-inspect" : "cluster-inspect cluster-delivered"}
      style={termStyle(message.term)}
      title="Inspect the message"
      onClick={() => inspectMessage(position)}
    >
      <span>
        {prefix} <b>{message.source} → {message.dest}</b> <u>{name}</u>
      </span>{" "}
      <span class="muted">term {message.term}, {detail.replaceAll(/ (?=\d)/g, "\u00a0")}</span>
    </button>
  )
}

const Row = ({ flight, m }: { m: RaftMoment; flight: Flight }): JSX.Element => {
  const message = m.sent[flight.position]!
  const id = getSession().engine.messageName(m, flight.position)
  const blocked = whyBlocked(m, flight)
  const what = messageTitle(message)
  return (
    <li style={termStyle(message.term)} data-new={flight.sentAt === m.depth} data-blocked={blocked !== null}>
      <Summary m={m} position={flight.position} />
      <div class="cluster-commands">
        <CommandButton command={`deliver ${id}`} label={`Deliver ${what}`} about="The message arrives" whyNot={blocked}>
          Deliver
        </CommandButton>
        <CommandButton command={`drop ${id}`} label={`Drop ${what}`} about="The network loses it" whyNot={null}>
          Drop
        </CommandButton>
        <CommandButton command={`duplicate ${id}`} label={`Duplicate ${what}`} about="Duplicate it" whyNot={null}>
          ×2
        </CommandButton>
      </div>
    </li>
  )
}

/** Delivers what is in flight now, oldest first, and drops what can't arrive. */
const deliverAll = (m: RaftMoment): void => {
  for (const flight of m.inFlight) if (!act(arrivalCommand(getSession().engine, m, flight))) return
}

export const Messages = ({ m }: { m: RaftMoment }): JSX.Element => {
  const [paged, setListed] = useState(PAGE)
  // Hint may name any message.
  const listed = getSession().advice === "hint" ? Infinity : paged
  const count = m.inFlight.length
  const none = count === 0 ? "no message is in flight" : null
  // Rows are keyed by place, so the focus stays.
  const flights = newestFirst(m).slice(0, listed)
  return (
    <section class="panel cluster-messages">
      <header>
        <h2>
          In flight <span class="muted">{count}</span>
        </h2>
        <button
          type="button"
          aria-keyshortcuts="d"
          aria-disabled={none !== null}
          title={none ?? "Each message arrives, or is lost if its receiver is crashed or cut off"}
          onClick={() => none === null ? deliverAll(m) : fail(none)}
        >
          Deliver all
        </button>
        <CommandButton command="drop all" about="The network loses them all" whyNot={none}>Drop all</CommandButton>
      </header>
      {count === 0
        ? <p class="cluster-empty">No messages are in flight.</p>
        : (
          <ul>
            {flights.map((flight, n) => <Row key={n} m={m} flight={flight} />)}
            {count > listed && (
              <button type="button" onClick={() => setListed(listed + PAGE)}>Show more ({count - listed} older)</button>
            )}
          </ul>
        )}
      {m.event.type === "deliver" && !getSession().playing && (
        <Summary m={m} position={m.event.position!} prefix="Just delivered:" />
      )}
    </section>
  )
}
