// Goal: each layer says what is wrong, with the values of the run. Method: print the counterexamples of the zoo's mutants.
import { expect, it } from "vitest"
import { counterexampleAfter, counterexampleOf, faultsIn } from "./counterexampleOf.ts"

const cases: ReadonlyArray<readonly [mutant: string, property: string, faults: ReadonlyArray<string>]> = [
  ["K03", "RefinesKV", [
    "Command 1 of client c1 (cas k null->x) returns false to its caller, but it took effect with the result true."
  ]],
  ["K09", "MachinesAgree", [
    "The store of s1 at entry 2 has no key, session 1 (last used at time 4) and session 2 "
    + "(last used at time 4), at log time 4.",
    "The log up to that entry gives no key, session 1 and session 2 (last used at time 4), at log time 4."
  ]],
  ["K19", "RefinesKV", [
    `Command 2 of client c1 (give k a TTL of 4, if k is "x" and k has no TTL) gets the result `
    + "true, but a single store in which no key expires returns false."
  ]],
  ["G07", "RefinesKV", [
    `k1 has been "x" since step 6, and no command writes it in this step, but for clients it is now absent.`,
    `Shard 1 had k1 = "x", and now has no key.`
  ]],
  ["G16", "RefinesKV", [
    "Request 1 of client c1 (append k1 x) has taken effect twice: at g1 in step 6, and again at g2 in step 12.",
    `The second time, k1 changes from "x" to "xx".`
  ]],
  ["G08", "OneServes", [
    "Shard 1 is served twice: by g1 in configuration 1 (no key) and by g2 in configuration 2 (no key)."
  ]],
  ["G05", "DeletedAfterArrival", [
    "g1 deletes the copy of shard 1 (no key) that configuration 2 moves to g2, but g2 has not "
    + "received it, and is in configuration 1."
  ]],
  ["G13", "EndsSettled", [
    "No group can take a step, and no client can receive a reply.",
    "g1 stays in configuration 2, waits for shard 2 and keeps its frozen copy of shard 1 for g2.",
    "g2 stays in configuration 2, waits for shard 1 and keeps its frozen copy of shard 2 for g1."
  ]],
  ["TX1", "Atomic", [
    `The transaction of c1 commits, so k1 must be "x", but it is "0".`,
    `Transaction of c1: shard 1 prepared it in step 2 and aborted it in step 4, and now has k1 = "0".`,
    `Transaction of c1: shard 2 committed it in step 5, and now has k2 = "x".`
  ]],
  ["TX7", "TellsTruth", [
    "c1 has reported that its transaction has aborted, but it has committed.",
    `Transaction of c1: shard 1 prepared it in step 2 and committed it in step 6, and now has k1 = "x".`,
    `Transaction of c1: shard 2 committed it in step 4, and now has k2 = "x".`
  ]],
  ["TX16", "Atomic", [
    `The transaction of c1 has committed, so k1 must become "x", but shard 1 no longer has its intent, and k1 is "0".`,
    "Transaction of c1: shard 1 prepared it in step 2 and lost its intent in the migration in "
    + `step 6, and now has k1 = "0".`,
    `Transaction of c1: shard 2 committed it in step 3, and now has k2 = "x".`
  ]],
  ["H02c", "OutcomesAreTrue", [
    "The request of a2 is done, with configuration 1, but it has written nothing."
  ]],
  ["LK8", "OneHolder", [
    "c1 and c2 have the same token, 400000000000002."
  ]],
  ["LT8", "NeverBack", [
    "After step 4, a read at s1 finds the key expired.",
    "At the end, a read at s2 finds the key present again."
  ]],
  ["EP4", "NeverAgain", [
    "The restored cluster issues session id 2, although session id 2 was issued before the restore."
  ]],
  ["V03", "CommandsAreDecodable", [
    "The log has a command of version 2, while the group has version 1.",
    "A server with version 1 does not stop, and cannot decode that command."
  ]],
  ["V07", "PastIsKept", [
    "s1 applies entry 1 with the command handler of version 2, but that entry needs the "
    + "command handler of version 1."
  ]],
  ["RH4", "MigrateSucceeds", [
    "The log migrates state 2, on which the migrate of s1 throws.",
    "The log migrates state 2, on which the migrate of s2 throws."
  ]],
  ["DG3", "OnlyFaultyStop", [
    "s1 has stopped, although only s2 had a wrong state."
  ]],
  ["OR1", "NoMemberIsRefused", [
    "The cluster is healthy, but s1, with the origin {s1}, refuses s2, with the origin {s2}.",
    "The cluster is healthy, but s2, with the origin {s2}, refuses s1, with the origin {s1}."
  ]],
  ["OR3", "StartKeepsVoters", ["s1 starts with the initial voters {s1, s2, s3}, but its log began under {s1}."]],
  ["OR4", "OriginsNeverMix", ["The log of s1 mixes entries that began under {s1} and {s2}."]],
  ["OR9", "OriginDecidesVoters", [
    "s2 leads under the voters {s1, s2, s3}, but it has the origin {s1}, and its log began under {s1}."
  ]],
  ["OR10", "MembersMayCampaign", [
    "The cluster is healthy, but s1 may not campaign: it has the origin {s1}, and its log has a configuration."
  ]],
  ["WA2", "ViewIsReal", [
    "The client sees an empty shard, a state that the shard never had."
  ]],
  ["C05", "CommittedIsSaved", [
    "Only the disks count here, and not what the servers have in memory.",
    "The committed entry 2 (term 1, “x”) is stored only on s2, not on a majority of s1, s2."
  ]],
  ["Q07", "LeasesAreFresh", [
    "s1 holds a lease in term 1 at time 3 of its clock, but a read there misses the committed "
    + "entry 2 (term 2, no-op)."
  ]],
  ["Q18", "ServedReadsAreFresh", [
    "s3 serves round 2 of its reads at index 1, which misses the committed entry 2 (term 2, "
    + "no-op), although the round began after that commit."
  ]],
  ["M20", "LacksNothing", [
    "s2 may continue alone, but lacks the committed entry 3 (term 1, a configuration)."
  ]]
]

it.for(cases)("mutant %s violates %s", ([mutant, property, faults]) => {
  expect(faultsIn(counterexampleOf(mutant, property))).toEqual(faults)
})

const [intents, group] = ["src/shards/Intents.ts", "src/shards/Group.ts"]

it.for([
  {
    title: "a decision that ignores a lock",
    edit: { file: intents, from: " ?? blockerOf(store.ledger, keysOf(swap))", to: "" },
    model: "transactions-chain",
    property: "Atomic",
    sentences: [
      "Shard 2 writes k2 while the transaction of c2 has it locked.",
      `so k2 must be "x", but it is "y" once shard 2 applies the committed intent of c2.`
    ]
  },
  {
    title: "a refused transaction without conditions",
    edit: { file: "src/kv/Map.ts", from: "return operation.from.every(", to: "return operation.from.some(" },
    model: "transactions-move",
    property: "Atomic",
    sentences: ["The transaction of c1 is refused, although it has no conditions."]
  },
  {
    title: "a record that is forgotten early",
    edit: { file: "src/shards/Coordinator.ts", from: `"commit" && m.knowsAll ?`, to: `"commit" ?` },
    model: "transactions-three",
    property: "Atomic",
    sentences: [`so k2 must become "x", but its commit record is gone before shard 2 has applied its intent.`]
  },
  {
    title: "an acknowledgement of a shard that never arrived",
    edit: { file: group, from: " || awaited(g, i).length > 0", to: "" },
    model: "shards-recreate",
    property: "RefinesKV",
    sentences: [
      "g2 does not store chunk 1 of shard 1, but acknowledges the shard.",
      `Shard 1 had k1 = "x", and now no group serves it or has a frozen copy of it.`
    ]
  },
  {
    title: "an acknowledgement of an earlier migration",
    edit: { file: group, from: "l.shard !== shard || l.num !== num", to: "l.shard !== shard" },
    model: "shards-recreate",
    property: "RefinesKV",
    sentences: ["for shard 1 in configuration 2, and deletes its frozen copy of shard 1 for configuration 3."]
  },
  {
    title: "a log time that falls",
    edit: { file: "src/kv/Sessions.ts", from: "const time = Math.max(kv.time, reading)", to: "const time = reading" },
    model: "shards-expiry",
    property: "ExpireOnlyByTime",
    sentences: ["The log time of shard 1 has gone back from "]
  }
])("$title is told as it happened", ({ edit, model, property, sentences }) => {
  const text = counterexampleAfter(edit, model, property)
  for (const sentence of sentences) expect(text).toContain(sentence)
})
