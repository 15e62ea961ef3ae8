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
    name === "" ? "/" : `/CN=${name}`,
    ...issuer === undefined ? [] : ["-CA", "issuer"],
    ...extensions.flatMap((one) => ["-addext", one])
  ], { cwd, stdio: "pipe" })
  return { cert: readFileSync(join(cwd, "cert"), "utf8"), key: readFileSync(join(cwd, "key"), "utf8") }
}

interface IssueOptions {
  readonly alternative?: string
  readonly days?: number
  /** The extended key usage; by default, the certificate has every usage. */
  readonly usage?: string
}

export class Authority {
  readonly own: Pair

  constructor(name: string, days = 3650, parent?: Authority, extensions: ReadonlyArray<string> = []) {
    this.own = request(name, days, extensions, parent?.own)
  }

  /** Another certificate of this root, with the same name and key. */
  renewed(): string {
    const cwd = temporaryDirectory()
    writeFileSync(join(cwd, "own"), this.own.cert + this.own.key)
    return execFileSync("openssl", "x509 -in own -key own -days 4000".split(" "), { cwd, encoding: "utf8" })
  }

  /** An empty name gives a certificate without a subject. */
  issue(name: string, { alternative, days = 365, usage }: IssueOptions = {}): Certificates {
    const extensions = [
      "basicConstraints=critical,CA:FALSE",
      ...alternative === undefined ? [] : [`subjectAltName=critical,DNS:${alternative}`],
      ...usage === undefined ? [] : [`extendedKeyUsage=${usage}`]
    ]
    return { ca: this.own.cert, ...request(name, days, extensions, this.own) }
  }

  /** The same certificate of this authority, with an expiry in the past. */
  expired(files: Certificates): Certificates {
    const cwd = temporaryDirectory()
    const config =
      "[ca]\ndefault_ca=ca\ndatabase=index\nserial=serial\ncopy_extensions=copy\npolicy=any\n[any]\ncommonName=supplied\n"
    const inputs = { ...files, config, index: "", serial: "01\n", issuer: this.own.cert + this.own.key }
    for (const [name, text] of Object.entries(inputs)) writeFileSync(join(cwd, name), text)
    const command = "ca -batch -notext -config config -md sha256 -cert issuer -keyfile issuer -outdir . -in request"
    for (
      const line of [
        "x509 -x509toreq -in cert -key key -copy_extensions copy -out request",
        `${command} -startdate 20200101000000Z -enddate 20210101000000Z -out expired`
      ]
    ) execFileSync("openssl", line.split(" "), { cwd, stdio: "pipe" })
    return { ...files, cert: readFileSync(join(cwd, "expired"), "utf8") }
  }
}

/** Writes the files `PREFIX.ca`, `PREFIX.cert` and `PREFIX.key`, and returns their paths. */
export const install = (prefix: string, certificates: Certificates): Certificates => {
  const paths = { ca: `${prefix}.ca`, cert: `${prefix}.cert`, key: `${prefix}.key` }
  for (const name of ["ca", "cert", "key"] as const) writeFileSync(paths[name], certificates[name])
  return paths
}
