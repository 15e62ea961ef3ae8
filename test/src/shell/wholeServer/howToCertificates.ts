/** The certificates of docs/run/tls.md, made by that page's script. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { execFileSync } from "../../../../check/tools/support/childProcess.ts"
import type { Certificates } from "../../../../src/wire/Certificates.ts"
import { blocksOf } from "../../../docs/Page.ts"

export class HowToCertificates {
  readonly directory = mkdtempSync(join(tmpdir(), "lockstep-certificates-"))

  /** The script's certificates, and `plain`, which has no role. */
  constructor() {
    const script = blocksOf("docs/run/tls.md").find(({ text }) => text.includes("openssl req"))!.text
    execFileSync("sh", ["-ec", `${script}issue plain /CN=plain DNS:plain`], { cwd: this.directory, stdio: "pipe" })
  }

  /** As the field `tls` of a cluster file has them. */
  pathsOf(name: string): Certificates {
    const at = (file: string): string => join(this.directory, name, `${file}.pem`)
    return { ca: at("ca"), cert: at("cert"), key: at("key") }
  }

  of(name: string): Certificates {
    const { ca, cert, key } = this.pathsOf(name)
    return { ca: readFileSync(ca, "utf8"), cert: readFileSync(cert, "utf8"), key: readFileSync(key, "utf8") }
  }

  remove(): void {
    rmSync(this.directory, { recursive: true })
  }
}
