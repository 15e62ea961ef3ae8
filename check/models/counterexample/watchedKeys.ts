/** Counterexamples in the models of Redis's WATCH. */
import type { WatchedKeysWorld } from "../kv/WatchedKeys.ts"
import { changeBy, Executed } from "../kv/WatchedKeysProperties.ts"
import type { Explainer } from "./Explainer.ts"

const phases: Readonly<Record<WatchedKeysWorld["client"]["phase"], string>> = {
  idle: "has not sent WATCH",
  watching: "watches the key",
  sending: "has found the key unchanged, and waits for the result of its swap",
  done: "has the replies of EXEC",
  failed: "has got null from EXEC"
}

export const watchedKeysExplainer: Explainer<WatchedKeysWorld> = {
  state: ({ applied, client, leader, log, now, tracked }) => [
    ...log.map(({ name, time }, n) => `Entry ${n + 1} is \`${name}\`, at time ${time}`).slice(2),
    `${leader} leads`,
    `The log is applied up to entry ${applied}`,
    `The leader's clock reads ${now}`,
    ...Object.entries(tracked).map(([s, key]) =>
      key === null ? `${s} does not track the key` : `${s} has version ${key.version} after entry ${key.noticed}`
    ),
    `The client ${phases[client.phase]}`
  ],
  faults: {
    ExecOnlyIfUnchanged: ({ after }) => [
      `WATCH saw the key after entry ${after.client.since}`,
      `Entry ${changeBy(after, after.log.length)} has written the key or let it expire, but EXEC does not notice`
    ],
    ExecReplyIsTrue: ({ after }) => [
      `The client ${phases[after.client.phase]}`,
      `Its transaction takes effect at these entries: ${Executed(after, true).join(", ") || "none"}`
    ],
    ExecFailsOnlyIfChanged: ({ after }) => [
      `WATCH saw the key after entry ${after.client.since}`,
      "EXEC finds the key changed, although nothing has written it and no fault has happened"
    ]
  }
}
