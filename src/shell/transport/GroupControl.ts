/**
 * The routing of control messages between a process and its groups. A group's message starts with the group's name; all
 * other messages belong to the process.
 */
import { Mail } from "../Transport.ts"
import type { GroupId, Letter } from "../Transport.ts"
import { Inbox } from "./Inboxes.ts"

export interface GroupControl {
  readonly own: Mail["Service"]
  /** The control channel of a group. Messages that arrive for the group before this call are dropped. */
  readonly of: (group: GroupId) => Mail["Service"]
}

const groupPrefix = /^@([a-z0-9-]+) /

/** Routes the messages of `mail` by group. No other consumer may receive from `mail`. */
export const routeByGroup = (mail: Mail["Service"]): GroupControl => {
  const own = new Inbox<Letter>()
  const inboxes = new Map<GroupId, Inbox<Letter>>()
  mail.listen(({ reply, source, text }) => {
    const [head = "", group] = groupPrefix.exec(text) ?? []
    const inbox = group === undefined ? own : inboxes.get(group)
    if (inbox?.isFull !== false) return
    const message = { source, text: text.slice(head.length) }
    inbox.put(
      [reply === undefined ? message : { ...message, reply: (response) => reply(head + response) }],
      2 * text.length
    )
  })
  return {
    own: Mail.of({ send: mail.send, post: mail.post, receive: own.receive, listen: own.listen }),
    of: (group) => {
      const inbox = new Inbox<Letter>()
      inboxes.set(group, inbox)
      return Mail.of({
        send: (dest, text) => mail.send(dest, `@${group} ${text}`),
        post: (dest, text) => mail.post(dest, `@${group} ${text}`),
        ask: (dest, text) => (mail.ask ?? mail.post)(dest, `@${group} ${text}`),
        receive: inbox.receive,
        listen: inbox.listen,
        poll: mail.poll
      })
    }
  }
}
