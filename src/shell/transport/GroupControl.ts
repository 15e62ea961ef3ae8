/**
 * The routing of control messages between a process and its groups. A group's message starts with the group's name; all
 * other messages belong to the process.
 */
import { controlMessages } from "../control/ControlMessages.ts"
import { Mail } from "../Transport.ts"
import type { GroupId } from "../Transport.ts"
import { Inbox } from "./Inboxes.ts"

export interface GroupControl {
  readonly own: Mail["Service"]
  /** The control channel of a group. Messages that arrive for the group before this call are dropped. */
  readonly of: (group: GroupId) => Mail["Service"]
}

const envelope = (group: GroupId, text: string): string => `${controlMessages.group.prefix}${group} ${text}`

/** Routes the messages of `mail` by group. */
export const routeByGroup = (mail: Mail["Service"]): GroupControl => {
  const own = new Inbox()
  const inboxes = new Map<GroupId, Inbox>()
  mail.listen((letter) => {
    const addressed = controlMessages.group.decode(letter.text)
    if (addressed === undefined) return own.put(letter)
    const [{ group, text }, { reply, source }] = [addressed, letter]
    inboxes.get(group)?.put(
      reply === undefined ? { source, text } : { source, text, reply: (response) => reply(envelope(group, response)) }
    )
  })
  return {
    own: Mail.of({ post: mail.post, listen: own.listen }),
    of: (group) => {
      const inbox = new Inbox()
      inboxes.set(group, inbox)
      return Mail.of({
        post: (dest, text) => mail.post(dest, envelope(group, text)),
        ask: (dest, text) => (mail.ask ?? mail.post)(dest, envelope(group, text)),
        listen: inbox.listen,
        poll: mail.poll
      })
    }
  }
}
