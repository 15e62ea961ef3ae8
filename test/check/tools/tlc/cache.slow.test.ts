// Goal: the jar is downloaded once into the user's cache, and nowhere else. Method: a local mirror of Maven Central.
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { once } from "node:events"
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { join } from "node:path"
import { beforeAll, describe, expect, test } from "vitest"
import { JarName } from "../../../../check/tools/tlc/cache.ts"
import { findJar } from "../../../../check/tools/tlc/Jar.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { pinnedJar } from "../protocol/spec/jars.ts"
import { hasJava } from "../../../support/hasJava.ts"

const folder = temporaryDirectory()
const fresh = (): string => mkdtempSync(join(folder, "d"))

describe.skipIf(!hasJava)("The cache of the jar (needs Java)", () => {
  let downloads = 0
  const home = fresh()
  beforeAll(async () => {
    const bytes = readFileSync(await pinnedJar())
    const server = createServer((_, response) => {
      downloads++
      response.end(bytes)
    }).listen(0, "127.0.0.1")
    await once(server, "listening")
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
    mkdirSync(join(home, ".m2"))
    writeFileSync(join(home, ".m2/settings.xml"), `<mirror><mirrorOf>*</mirrorOf><url>${url}</url></mirror>`)
    return () => void server.close()
  })

  const find = (env: Record<string, string>): Promise<string> =>
    Effect.runPromise(Effect.provide(findJar({ HOME: home, TMPDIR: folder, ...env }), NodeServices.layer))

  test("concurrent downloads leave one jar in the user's cache, which a later call uses", async () => {
    const env = { XDG_CACHE_HOME: fresh() }
    const jar = join(env.XDG_CACHE_HOME, "lockstep", JarName)
    expect(await Promise.all([find(env), find(env), find(env)])).toEqual([jar, jar, jar])
    expect(readdirSync(join(jar, ".."))).toEqual([JarName])
    const before = downloads
    expect([await find(env), downloads]).toEqual([jar, before])
  })

  test("without a writable cache the jar goes to the temporary directory, or the error says what to set", async () => {
    const [file, temporary] = [join(home, ".m2/settings.xml"), fresh()]
    expect(await find({ XDG_CACHE_HOME: file, TMPDIR: temporary })).toContain(temporary)
    await expect(find({ XDG_CACHE_HOME: file, TMPDIR: file })).rejects.toThrow("set XDG_CACHE_HOME")
  })
})
