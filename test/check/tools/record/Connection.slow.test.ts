// Goal: the recorder interprets a URL as psql does.
// Method: both connect to real servers. They must agree on success, and on the server, user, database and use of TLS.
import { cpSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, beforeAll, describe, expect, test } from "vitest"
import { Connection, loadPg } from "../../../../check/tools/record/Connection.ts"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { freePorts } from "../../../../check/tools/support/freePorts.ts"
import { hasOpenssl } from "../../../src/shell/transport/certificates.ts"
import { hasPostgres, password, psql, startPostgres } from "../../../support/Postgres.ts"
import type { Postgres } from "../../../support/Postgres.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const home = temporaryDirectory()
const identity = `SELECT concat_ws(' ', current_setting('port'), user, current_database(), version, client_dn,
  current_setting('application_name'), current_setting('work_mem')) AS id FROM pg_stat_ssl WHERE pid = pg_backend_pid()`

const modes = ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"].map((mode) => `sslmode=${mode}`)
const roots = ["server", "client", "missing"].map((name) => `sslrootcert=<dir>/${name}.crt`)
const servers = [
  "localhost:<tls>",
  "127.0.0.1:<tls>",
  "localhost:<plain>",
  "secure@localhost:<tls>",
  "clear@localhost:<tls>"
]

/** A URL without its scheme, then variables. */
const cases = [
  ...servers.flatMap((server) =>
    ["", ...modes].flatMap((mode) =>
      ["", ...roots].map((root) => `${server}?${[mode, root].filter(Boolean).join("&")}`)
    )
  ),
  "localhost:<down>,localhost:<plain>,localhost:<tls>",
  "localhost:<plain>,localhost:<tls>?sslmode=require",
  "secure@localhost:<plain>,localhost:<tls>",
  "localhost:<plain>,localhost:<tls>?target_session_attrs=read-write",
  "localhost:<plain>,localhost:<tls>?target_session_attrs=primary",
  "?host=localhost,127.0.0.1&port=<tls>",
  "?host=localhost&port=<tls>,<plain>",
  "?host=<dir>&port=<tls>&sslmode=require",
  "localhost:<plain>/none?port=<tls>&dbname=template1&user=secure",
  "localhost:<tls>?hostaddr=127.0.0.1&sslmode=verify-full&sslrootcert=<dir>/server.crt",
  "localhost:<tls>?ssl=true",
  "localhost:<plain>?ssl=true",
  "localhost:<tls>?sslmod=require",
  "localhost:<tls>?sslmode=required",
  "localhost:<tls>?ssl_max_protocol_version=TLSv1.2",
  "localhost:<tls>?application_name=a+b%20c&connect_timeout=900&keepalives=1",
  "localhost:<tls>?channel_binding=require",
  "localhost:<plain>?channel_binding=require",
  "secure@localhost:<tls>?channel_binding=require",
  "certified@localhost:<tls>",
  "certified@localhost:<tls>?sslcert=<dir>/client.crt&sslkey=<home>/client.key",
  "admin:wrong@localhost:<tls>",
  " PGHOST=localhost,localhost PGPORT=<down>,<tls> PGOPTIONS=-cwork_mem=77",
  "localhost PGPORT=<tls> PGSSLMODE=disable",
  "localhost:<tls>?sslmode=require PGSSLMODE=disable",
  "localhost:<plain> PGREQUIRESSL=1",
  "localhost:<tls> PGSSLMODE=verify-full PGSSLROOTCERT=<dir>/server.crt",
  "localhost:<tls>?sslmode=verify-full HOME=<home>/trusting",
  "localhost:<tls> PGPASSWORD=",
  "localhost:<plain> PGPASSWORD=",
  "localhost:<tls> PGPASSWORD= PGPASSFILE=<home>/public",
  "localhost?service=mine PGPORT=<plain>",
  "localhost:<tls> PGSERVICE=other"
]

describe.skipIf(!hasPostgres || !hasOpenssl)(
  "the recorder connects as psql does (needs PostgreSQL, pg and the openssl command)",
  () => {
    let tls: Postgres
    let plain: Postgres
    let places: Record<string, unknown>

    beforeAll(async () => {
      const access = [
        "local all all trust",
        "host all admin 127.0.0.1/32 scram-sha-256",
        "hostssl all secure 127.0.0.1/32 trust",
        "hostnossl all clear 127.0.0.1/32 trust",
        "hostssl all certified 127.0.0.1/32 cert"
      ]
      tls = await startPostgres({ tls: true, access })
      plain = await startPostgres({ settings: ["default_transaction_read_only=on"] })
      for (const user of ["secure", "clear", "certified"]) await tls.query(`CREATE USER ${user}`)
      places = { tls: tls.port, plain: plain.port, down: (await freePorts(1))[0], dir: tls.directory, home }
      cpSync(join(tls.directory, "client.key"), join(home, "client.key"))
      cpSync(join(tls.directory, "server.crt"), join(home, "trusting/.postgresql/root.crt"))
      writeFileSync(join(home, ".pgpass"), `*:*:*:other:x\nlocalhost:${tls.port}:*:admin:\\${password}\n`, {
        mode: 0o600
      })
      writeFileSync(join(home, "public"), `*:*:*:*:${password}\n`, { mode: 0o644 })
      writeFileSync(join(home, ".pg_service.conf"), `[mine]\nport=${tls.port}\n# user=x\n[next]\nuser=x\n`)
    })
    afterAll(() => Promise.all([tls.stop(), plain.stop()]))

    test.for(cases)("postgres://%s", async (text) => {
      const [url, ...variables] = `postgres://${text}`.replace(/<(\w+)>/g, (_, name: string) => String(places[name]))
        .split(" ")
      const defaults = {
        HOME: home,
        PGSYSCONFDIR: home,
        PGUSER: "admin",
        PGPASSWORD: password,
        PGDATABASE: "postgres",
        PGAPPNAME: "test"
      }
      const env = { ...defaults, ...Object.fromEntries(variables.map((variable) => variable.split(/=(.*)/))) }
      const theirs = spawnSync(psql, ["-XwAtc", identity, url!], { env, encoding: "utf8" })
      const connection = await Connection.open({ pg: loadPg()!, url: url!, environment: env, timeoutMs: 900_000 })
        .catch(() => undefined)
      const ours = await connection?.query(identity).finally(() => connection.close())
      expect(ours?.rows[0]!["id"] ?? "", theirs.stderr).toBe(theirs.stdout.trim())
    })
  }
)
