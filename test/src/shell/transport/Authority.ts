/** A certificate authority for tests, made by the `openssl` command. */
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { execFileSync } from "../../../../check/tools/support/childProcess.ts"
import type { Certificates } from "../../../../src/wire/Certificates.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

type Pair = Omit<Certificates, "ca">

const request = (name: string, days: number, extensions: ReadonlyArray<string>, issuer?: Pair): Pair => {
  const cwd = temporaryDirectory()
  if (issuer !== undefined) writeFileSync(join(cwd, "issuer"), issuer.cert + issuer.key)
  execFileSync("openssl", [
    ..."req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout key -out cert".split(" "),
    "-days",
    String(days),
    "-subj",
    `/CN=${name}`,
    ...issuer === undefined ? [] : ["-CA", "issuer"],
    ...extensions.flatMap((one) => ["-addext", one])
  ], { cwd, stdio: "pipe" })
  return { cert: readFileSync(join(cwd, "cert"), "utf8"), key: readFileSync(join(cwd, "key"), "utf8") }
}

export class Authority {
  readonly own: Pair

  constructor(name: string, days = 3650, parent?: Authority) {
    this.own = request(name, days, [], parent?.own)
  }

  /** `usage`: the extended key usage; by default, the certificate has every usage. */
  issue(name: string, { days = 365, usage }: { readonly days?: number; readonly usage?: string } = {}): Certificates {
    const extensions = [
      "basicConstraints=critical,CA:FALSE",
      ...usage === undefined ? [] : [`extendedKeyUsage=${usage}`]
    ]
    return { ca: this.own.cert, ...request(name, days, extensions, this.own) }
  }
}

/** Writes the files `PREFIX.ca`, `PREFIX.cert` and `PREFIX.key`, and returns their paths. */
export const install = (prefix: string, certificates: Certificates): Certificates => {
  const paths = { ca: `${prefix}.ca`, cert: `${prefix}.cert`, key: `${prefix}.key` }
  for (const name of ["ca", "cert", "key"] as const) writeFileSync(paths[name], certificates[name])
  return paths
}
