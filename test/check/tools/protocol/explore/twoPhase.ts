// Two-phase commit with n resource managers. It has 288 states for 3, 8,832 for 5, and 296,448 for 7.
import { each } from "../../../../../check/tools/protocol/twin/index.ts"

export const managers = (n: number) => Array.from({ length: n }, (_, k) => `r${k + 1}`)

export const twoPhase = (n: number): any => {
  const rms = managers(n)
  const become = (s, rm, state) => ({ ...s.rm, [rm]: state })
  const send = (s, message) => new Set([...s.msgs, message])
  return {
    init: [{ rm: Object.fromEntries(rms.map((rm) => [rm, "working"])), tm: "init", prepared: new Set(), msgs: new Set() }],
    actions: {
      Commit: (s) => s.tm === "init" && s.prepared.size === n && { tm: "committed", msgs: send(s, { type: "Commit" }) },
      Abort: (s) => s.tm === "init" && { tm: "aborted", msgs: send(s, { type: "Abort" }) },
      Collect: each(rms, (s: any, rm) =>
        s.tm === "init" && s.msgs.has({ type: "Prepared", rm }) && { prepared: new Set([...s.prepared, rm]) }),
      Prepare: each(rms, (s: any, rm) =>
        s.rm[rm] === "working" && { rm: become(s, rm, "prepared"), msgs: send(s, { type: "Prepared", rm }) }),
      Refuse: each(rms, (s: any, rm) => s.rm[rm] === "working" && { rm: become(s, rm, "aborted") }),
      LearnCommit: each(rms, (s: any, rm) => s.msgs.has({ type: "Commit" }) && { rm: become(s, rm, "committed") }),
      LearnAbort: each(rms, (s: any, rm) => s.msgs.has({ type: "Abort" }) && { rm: become(s, rm, "aborted") })
    },
    always: { Consistent: (s) => !["aborted", "committed"].every((state) => Object.values(s.rm).includes(state)) }
  }
}
