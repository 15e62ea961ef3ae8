/** The fields of one message or one server. The panel is not modal, so the run can go on while it is open. */
import type { JSX } from "preact"
import { useLayoutEffect, useRef } from "preact/hooks"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import { CommandButton } from "../cluster/CommandButton.tsx"
import { entryLabel, messageLabel, termStyle } from "../cluster/labels.ts"
import { whyBlocked } from "../cluster/Messages.tsx"
import { getSession, useSession } from "../session/session.ts"
import { messageSections, serverSections } from "./fields.ts"
import type { Entries, Section } from "./fields.ts"
import { closeInspector, inspectServer, useSubject } from "../session/inspected.ts"
import type { Subject } from "../session/inspected.ts"

/** The most entries that are drawn: the last ones. */
const DRAWN = 24

const EntryList = ({ entries, first }: Entries): JSX.Element => {
  const skipped = Math.max(0, entries.length - DRAWN)
  return (
    <span class="inspector-entries">
      {entries.length === 0 ? "empty" : skipped > 0 && `${skipped} earlier, then`}
      {entries.slice(skipped).map((entry, n) => {
        const { long, short } = entryLabel(getSession().engine, entry)
        return (
          <span style={termStyle(entry.term)} title={long}>
            <b>{short}</b> <small>index {first + skipped + n}, term {entry.term}</small>
          </span>
        )
      })}
    </span>
  )
}

const Fields = ({ sections }: { readonly sections: ReadonlyArray<Section> }): JSX.Element => (
  <table>
    {sections.map(({ fields, title }) => (
      <tbody>
        {title !== undefined && (
          <tr>
            <th colSpan={2} scope="rowgroup">{title}</th>
          </tr>
        )}
        {fields.map(([name, value, meaning]) => (
          <tr>
            <th scope="row">{name}</th>
            <td>
              {typeof value === "object" ? <EntryList {...value} /> : <b>{String(value)}</b>}{" "}
              <span class="muted">{meaning}</span>
            </td>
          </tr>
        ))}
      </tbody>
    ))}
  </table>
)

const MessageView = ({ m, position }: { readonly m: RaftMoment; readonly position: number }): JSX.Element => {
  const message = m.sent[position]!
  const flight = m.inFlight.find((flight) => flight.position === position)
  const id = getSession().engine.messageName(m, position)
  const isLost = m.internal.network.lost.includes(position)
  return (
    <>
      <h2>
        {messageLabel(message).name} from {message.source} to {message.dest}{" "}
        <span class="muted">{flight !== undefined ? "in flight" : isLost ? "lost" : "delivered"}</span>
      </h2>
      <Fields sections={messageSections(message)} />
      <footer>
        {flight !== undefined && (
          <>
            <CommandButton command={`deliver ${id}`} about="The message arrives" whyNot={whyBlocked(m, flight)}>
              Deliver
            </CommandButton>
            <CommandButton command={`drop ${id}`} about="The network loses it" whyNot={null}>Drop</CommandButton>
          </>
        )}
        <button onClick={() => inspectServer(message.dest)}>State of {message.dest}</button>
      </footer>
    </>
  )
}

const ServerView = ({ m }: { readonly m: RaftMoment }): JSX.Element => {
  const { engine, selected } = getSession()
  const s = m.servers.get(selected) ?? m.servers.get(m.ids[0]!)!
  const isDown = m.down.has(s.id)
  return (
    <>
      <h2>
        Server {s.id} <span class="muted">{isDown ? "crashed" : s.role.replace("preC", "pre-c")}</span>
      </h2>
      <Fields sections={serverSections(engine, s, isDown)} />
      <footer role="group" aria-label="Server to inspect">
        {m.ids.map((id) => <button aria-pressed={id === s.id} onClick={() => inspectServer(id)}>{id}</button>)}
      </footer>
    </>
  )
}

/** The panel takes the focus, and returns it to the control that opened the panel. */
const Panel = ({ m, subject }: { readonly m: RaftMoment; readonly subject: Subject }): JSX.Element => {
  const panel = useRef<HTMLElement>(null)
  const opener = useRef<HTMLElement | null>(null)
  useLayoutEffect(() => {
    if (panel.current!.contains(document.activeElement)) return
    if (document.activeElement !== document.body) opener.current = document.activeElement as HTMLElement
    panel.current!.focus({ preventScroll: true })
  }, [subject])
  const close = (): void => {
    opener.current?.focus({ preventScroll: true })
    closeInspector()
  }
  return (
    <section ref={panel} class="panel inspector" role="dialog" aria-label="Inspector" tabIndex={-1}>
      {subject.kind === "message" ? <MessageView m={m} position={subject.position} /> : <ServerView m={m} />}
      <button class="inspector-close" aria-label="Close the inspector" aria-keyshortcuts="Escape" onClick={close}>
        ✕
      </button>
    </section>
  )
}

/** A message exists from the step that sends it, and only in that branch of the run. */
const existsAt = (m: RaftMoment, subject: Subject): boolean =>
  subject.kind === "server" || JSON.stringify(m.sent[subject.position]) === JSON.stringify(subject.message)

export const Inspector = (): JSX.Element | null => {
  const { moment } = useSession().node
  const subject = useSubject()
  const isOpen = subject !== undefined && moment.kind === "raft" && existsAt(moment, subject)
  useLayoutEffect(() => void (isOpen || closeInspector()), [isOpen])
  return isOpen ? <Panel m={moment} subject={subject} /> : null
}
