// Goal: an admin request to a host name says why it has failed. Method: a mock of the DNS lookup, and a closed port.
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import { join } from "node:path"
import { expect, test } from "vitest"
import { freePorts } from "../../check/tools/support/freePorts.ts"
import { request } from "../../cli/admin/adminHttp.ts"
import type { Unanswered } from "../../cli/admin/adminHttp.ts"
import { download } from "../../cli/admin/download.ts"
import { CurrentCluster } from "../../src/shell/ClusterFile.ts"
import type { Address } from "../../src/wire/Address.ts"
import { mockLookup, twoAddresses } from "../support/mockLookup.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const requests: Record<string, (http: Address, patience: number) => Effect.Effect<unknown, Unanswered>> = {
  "a request": (http, patience) => request({ http }, { method: "GET", path: "/status", patience }, Result.succeed),
  "a download": (http) => download(http, "/backup", join(temporaryDirectory(), "backup"), () => {})
}

const failureOf = async (name: string, patience: number): Promise<Unanswered> => {
  const [port] = await freePorts(1)
  const sent = requests[name]!({ host: "server.test", port: port! }, patience)
  return await Effect.runPromise(Effect.provideService(Effect.flip(sent), CurrentCluster, {}))
}

test.for(Object.keys(requests))("%s to a name with two addresses gives the reason of each", async (name) => {
  mockLookup().answer(twoAddresses)
  const { message } = await failureOf(name, 600_000)
  expect(message).toMatch(/^connect E\w+ ::ffff:127.0.0.1:\d+.*; connect ECONNREFUSED 127.0.0.1:\d+$/)
})

test("a request names a lookup that outlasts its timeout", async () => {
  mockLookup()
  const { message } = await failureOf("a request", 1000)
  expect(message).toContain("the DNS lookup of server.test has not finished")
})
