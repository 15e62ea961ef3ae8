import { expect, test } from "vitest"
import * as Values from "../../../../check/models/proof/concrete/index.ts"
import { contentValue, intentValue } from "../../../../check/runs/calls/storeValues.ts"
import { InitKV } from "../../../../src/kv/Sessions.ts"
import { figure2, InitServer } from "../../../../src/raft/Server.ts"
import { EmptyLedger } from "../../../../src/shards/Ledger.ts"

const server = InitServer("s1", ["s1"], figure2)
const added = 7

test.each(Object.entries({
  server: Values.serverValue({ ...server, added }),
  snapshot: Values.serverValue({ ...server, snapshot: { ...server.snapshot, added } }),
  log: Values.logValue({ ...server.log, added }),
  entry: Values.entryValue({ term: 1, type: "noop", value: "", added }),
  configuration: Values.configurationValue({ voters: [], learners: [], added }),
  step: Values.stepValue({ server, sends: [], resetElectionTimer: false, added }),
  ledger: contentValue({ kv: InitKV, ledger: { ...EmptyLedger, added } }),
  intent: intentValue("1:1:1", { held: [], to: [], lives: [], timeoutMs: 1, added })
}))("the converted %s keeps a new field", (_, value) => {
  expect(Values.show(value)).toContain("added |-> 7")
})
