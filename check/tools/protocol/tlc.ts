import type { TlcOptions } from "./check/index.ts"
import { withOptions } from "./finding/index.ts"
import type { Finding } from "./finding/index.ts"

/** Runs TLC on a module, with everything that its configuration asks for. TLC's runner is loaded on the first call. */
export const tlc = (file: string | URL, options: TlcOptions = {}): Promise<Finding> =>
  withOptions("tlc", options, async () => (await import("./check/index.ts")).tlc(file, options))
