/** Another way to write `Timeout`, with a helper in a new module. */
export const refactored: Readonly<Record<string, (text: string) => string>> = {
  "src/raft/Election.ts": (text) =>
    text
      .replace("import { AdvanceCommitIndex }", `import * as Steps from "./Steps.ts"\n$&`)
      .replace(
        /export const Timeout = .*?\n}/s,
        `export function Timeout(s: Server): Step | undefined {
      const { id, role, settings: { preVote } } = s
      switch (role) { case "leader": return; default: if (!Eligible(s)) return }
      let step: Step
      if (preVote) {
        const c: Server = { ...s, role: "preCandidate", votesGranted: [id], leaderContact: false }
        step = IsQuorum(c, [id]) ? Campaign(c) : Steps.of(c, Electors(c).map((j) => RequestPreVote(c, j)))
      } else step = Campaign(s)
      return { ...step, resetElectionTimer: step.server.role !== "leader" }
    }`
      ),
  "src/raft/Server.ts": (text) => text.replace(/2 \* (ids\.filter.*?\.length) >/, "$1 * 2 >"),
  "src/raft/Steps.ts": () =>
    "export function of(server, sends = []) { return { server, sends, resetElectionTimer: true } }"
}
