/** Downloads an artifact from a Maven repository. The caller verifies the file's checksum. */
import type artifactUrl from "mvn-artifact-url"
import { createWriteStream } from "node:fs"
import { createRequire } from "node:module"
import { pipeline } from "node:stream/promises"
import type * as Undici from "undici"
import type { Environment } from "../support/userCache.ts"

/** The libraries are loaded only for a download, and stay out of the command line's bundle. */
const load = createRequire(import.meta.url)

/** The longest wait for the reply, and for each later chunk of the body. */
const timeoutMs = 60_000

export interface Download {
  /** `GROUP:ARTIFACT:VERSION` */
  readonly coordinates: string
  /** The repository's address. The default is Maven Central. */
  readonly mirror: string | undefined
  readonly file: string
  /** May name a proxy, in the variables that curl reads. */
  readonly env: Environment
  readonly signal: AbortSignal
}

const proxiesIn = (env: Environment): Undici.EnvHttpProxyAgent.Options => {
  const variable = (name: string): string => env[name] ?? env[name.toUpperCase()] ?? ""
  const withScheme = (proxy: string): string => proxy === "" || proxy.includes("://") ? proxy : `http://${proxy}`
  return {
    httpProxy: withScheme(variable("http_proxy")),
    httpsProxy: withScheme(variable("https_proxy")),
    noProxy: variable("no_proxy")
  }
}

const authorizationIn = ({ password, username }: URL): Record<string, string> => {
  const credentials = Buffer.from(decodeURIComponent(`${username}:${password}`)).toString("base64")
  return username === "" ? {} : { authorization: `Basic ${credentials}` }
}

/** Rejects if the download fails at any point, and may then leave a partial file. */
export const download = async ({ coordinates, env, file, mirror, signal }: Download): Promise<void> => {
  const { EnvHttpProxyAgent, interceptors, request } = load("undici") as typeof Undici
  const [groupId = "", artifactId = "", version = ""] = coordinates.split(":")
  const locate = (load("mvn-artifact-url") as typeof artifactUrl).default
  const url = new URL(await locate({ groupId, artifactId, version }, mirror))
  const address = `${url.origin}${url.pathname}`
  const agent = new EnvHttpProxyAgent(proxiesIn(env))
  try {
    const { body, statusCode } = await request(address, {
      dispatcher: agent.compose(interceptors.redirect({ maxRedirections: 20 })),
      headers: { "user-agent": "lockstep", ...authorizationIn(url) },
      headersTimeout: timeoutMs,
      bodyTimeout: timeoutMs,
      signal
    })
    if (statusCode !== 200) {
      await body.dump()
      throw new Error(`${address} replies with status ${statusCode}`)
    }
    await pipeline(body, createWriteStream(file))
  } finally {
    await agent.destroy()
  }
}
