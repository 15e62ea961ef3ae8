/** The twin of Commit.tla. It has 288 states for 3 managers, 8,832 for 5, and 296,448 for 7. */
import { each } from "../../check/tools/protocol/twin/index.ts"
import type { Protocol } from "../../check/tools/protocol/twin/index.ts"
import { same } from "../../check/tools/protocol/values/index.ts"

interface Message {
  readonly type: string
  readonly rm?: string
}

interface State {
  readonly rm: Readonly<Record<string, string>>
  readonly tm: string
  readonly prepared: ReadonlySet<string>
  readonly msgs: ReadonlySet<Message>
}

const become = (s: State, rm: string, state: string): State["rm"] => ({ ...s.rm, [rm]: state })
const send = (s: State, message: Message): State["msgs"] => new Set([...s.msgs, same(message)])
const isSent = (s: State, message: Message): boolean => s.msgs.has(same(message))
const someAre = (s: State, state: string): boolean => Object.values(s.rm).includes(state)

export const managers = (n: number): ReadonlyArray<string> => Array.from({ length: n }, (_, k) => `r${k + 1}`)

export const twoPhase = (n: number): Protocol<State> => {
  const rms = managers(n)
  const working = Object.fromEntries(rms.map((rm) => [rm, "working"]))
  return {
    init: [{ rm: working, tm: "init", prepared: new Set(), msgs: new Set() }],
    actions: {
      Commit: (s) => s.tm === "init" && s.prepared.size === n && { tm: "committed", msgs: send(s, { type: "Commit" }) },
      Abort: (s) => s.tm === "init" && { tm: "aborted", msgs: send(s, { type: "Abort" }) },
      Collect: each(
        rms,
        (s, rm) => s.tm === "init" && isSent(s, { type: "Prepared", rm }) && { prepared: new Set([...s.prepared, rm]) }
      ),
      Prepare: each(
        rms,
        (s, rm) => s.rm[rm] === "working" && { rm: become(s, rm, "prepared"), msgs: send(s, { type: "Prepared", rm }) }
      ),
      Refuse: each(rms, (s, rm) => s.rm[rm] === "working" && { rm: become(s, rm, "aborted") }),
      LearnCommit: each(rms, (s, rm) => isSent(s, { type: "Commit" }) && { rm: become(s, rm, "committed") }),
      LearnAbort: each(rms, (s, rm) => isSent(s, { type: "Abort" }) && { rm: become(s, rm, "aborted") })
    },
    always: { Consistent: (s) => !(someAre(s, "aborted") && someAre(s, "committed")) }
  }
}
