/**
 * The routing of control messages between a process and its groups. A group's message starts with the group's name; all
 * other messages belong to the process.
 */
import { Mail } from "../Transport.ts"
import type { GroupId } from "../Transport.ts"
import { Inbox } from "./Inboxes.ts"

export interface GroupControl {
  readonly own: Mail["Service"]
  /** The control channel of a group. Messages that arrive for the group before this call are dropped. */
  readonly of: (group: GroupId) => Mail["Service"]
}

const groupPrefix = /^@([a-z0-9-]+) /

/** Routes the messages of `mail` by group. */
export const routeByGroup = (mail: Mail["Service"]): GroupControl => {
  const own = new Inbox()
  const inboxes = new Map<GroupId, Inbox>()
  mail.listen(({ reply, source, text }) => {
    const [head = "", group] = groupPrefix.exec(text) ?? []
    const inbox = group === undefined ? own : inboxes.get(group)
    const message = { source, text: text.slice(head.length) }
    inbox?.put(reply === undefined ? message : { ...message, reply: (response) => reply(head + response) })
  })
  return {
    own: Mail.of({ post: mail.post, listen: own.listen }),
    of: (group) => {
      const inbox = new Inbox()
      inboxes.set(group, inbox)
      return Mail.of({
        post: (dest, text) => mail.post(dest, `@${group} ${text}`),
        ask: (dest, text) => (mail.ask ?? mail.post)(dest, `@${group} ${text}`),
        listen: inbox.listen,
        poll: mail.poll
      })
    }
  }
}
