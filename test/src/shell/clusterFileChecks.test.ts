import * as Effect from "effect/Effect"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { CurrentCluster, readClusterFile } from "../../../src/shell/ClusterFile.ts"
import { portConflict } from "../../../src/shell/clusterFileChecks.ts"
import { temporaryDirectory } from "../../support/temporary.ts"

/** The reason for a refusal, or the warnings. `more`: further fields, as text. */
const verdictOn = (s2: object, more = ""): string | ReadonlyArray<string> | undefined => {
  const file = join(temporaryDirectory(), "cluster.json")
  const servers = { s1: { peers: "a:1", http: "127.0.0.1:3" }, s2: { peers: "b:1", ...s2 } }
  writeFileSync(file, `{ "cluster": "}\\"cluster\\":", "servers": ${JSON.stringify(servers)}${more && `,\n${more}`} }`)
  return readClusterFile(file).pipe(
    Effect.match({ onFailure: ({ reason }) => reason, onSuccess: (read) => portConflict(read, "s2") ?? read.warnings }),
    Effect.provideService(CurrentCluster, {}),
    Effect.runSync
  )
}

test.for<[object, string]>([
  [{ peers: " A:1 " }, "servers.s2.peers: A:1 is already used by servers.s1.peers"],
  [{ clients: "b:1" }, "servers.s2.clients: b:1 is already used by servers.s2.peers"],
  [{ listen: { peers: "c:1", http: "c:1" } }, "servers.s2.http: c:1 is already used by servers.s2.peers"],
  ...["b :1", "b,c:1", "//b:1"].map((peers): [object, string] => [{ peers }, "servers.s2.peers: expected HOST:PORT"])
])("a server with %j is refused", ([s2, reason]) => expect(verdictOn(s2)).toBe(reason))

test.for<[object, string, ...Array<string>]>([
  [{}, ""],
  [{}, `"maxRaftStateBytes": -1`],
  [{ http: "localhost:3" }, "", "servers.s2.http: localhost:3 is already used by servers.s1.http"],
  [{ peers: "0.0.0.0:1" }, "", "servers.s2.peers: other machines cannot"],
  [{}, `"insecure": false,\n"\\u0069nsecure": true`, "insecure: the field is given twice, and line 3"],
  [{}, `"settings": { "preVote": true, "preVote": false }`, "settings.preVote: the field is given twice"],
  [{}, `"electionTimeout": { "min": 1, "max": 2 }, "heartbeatInterval": 0.1`, "min: 1", "max: 2", "Interval: 0.1"],
  [{}, `"electionTimeout": { "min": 3e5, "max": 6e5 }`, "min: 300000", "max: 600000"],
  [{}, `"commandTimeout": 5`, "commandTimeout: 5 is unusual, because the unit is milliseconds"],
  [
    {},
    `"maxStateBytes": 512, "maxRaftStateBytes": 4`,
    "maxRaftStateBytes: 4",
    "512 is unusual, because the unit is bytes"
  ],
  [{}, `"electionTimeout": { "min": 100, "max": 100 }`, "min equals max", "one lost heartbeat"]
])("a file with %j %s is accepted, with any warnings", ([s2, more, ...warnings]) => {
  expect(verdictOn(s2, more)).toEqual(warnings.map((text) => expect.stringContaining(text)))
})

test.for([
  [`"insecure": true // for now`, "remove the comments"],
  [`"httpHosts": ["//"],`, "remove the comma before the closing bracket"],
  [`'insecure': true`, "use straight double quotes"],
  [`"maxStateBytes": Infinity`, "numbers must be finite"]
])(
  "a file with %s is refused with the cause",
  ([more, cause]) => expect(verdictOn({}, more)).toBe(`not JSON: ${cause}`)
)
