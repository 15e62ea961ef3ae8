/** The recorded tests of PostgreSQL. Each call is one statement, at the level READ COMMITTED. */
import type { Connection } from "../../check/tools/record/Connection.ts"
import { anyTransfer, below, chance, insert, lossy, pause, repeat } from "./loads.ts"
import type { Test } from "./loads.ts"

/** The first column of the first row, or null. */
const ask = async (connection: Connection, sql: string, ...values: ReadonlyArray<unknown>): Promise<unknown> =>
  Object.values((await connection.query(sql, values)).rows[0] ?? {})[0] ?? null

const hasRow = async (...query: Parameters<typeof ask>): Promise<boolean> => await ask(...query) !== null

const ARTICLE = "json_build_object('stock', stock, 'version', version)"

/** `read` gives the article. Every client sells, restocks or reads without a pause. */
const orders =
  (read: (connection: Connection, turn: number) => Promise<unknown>): Test<Connection> => async (connect, setUp) => {
    await setUp.query("CREATE TABLE article AS SELECT 0 AS stock, 0 AS version")
    const sell = `UPDATE article SET version = version + (stock >= $1)::int,
    stock = stock - CASE WHEN stock >= $1 THEN $1 ELSE 0 END RETURNING ${ARTICLE}`
    await Promise.all((await connect(8)).map((client) =>
      repeat(150, (turn) => {
        const count = 1 + below(5)
        if (chance(0.5)) return client("get", null, (connection) => read(connection, turn))
        return chance(0.35)
          ? client("restock", count, (connection) => ask(connection, sell, -count))
          : client("order", count, (connection) => ask(connection, sell, count))
      })
    ))
  }

/** Two producers and four workers. A worker takes any job. */
const jobs = (loss: number): Test<Connection> => async (connect, setUp) => {
  await setUp.query(`CREATE TABLE jobs (id int); CREATE FUNCTION take() RETURNS int LANGUAGE sql AS
    'SELECT pg_advisory_xact_lock(1);
    DELETE FROM jobs WHERE id = (SELECT id FROM jobs ORDER BY random() LIMIT 1) RETURNING id'`)
  await Promise.all((await connect(6)).map((client, index) =>
    repeat(index < 2 ? 150 : 75, async () => {
      if (index < 2) await insert(client, "add", (db, n) => lossy(ask(db, "INSERT INTO jobs VALUES ($1)", n), loss))
      else await client("take", null, (db) => lossy(ask(db, "SELECT take()"), loss))
      await pause()
      if (index >= 2) await pause()
    })
  ))
}

let cachedArticle: unknown

export const postgresTests: Readonly<Record<string, Test<Connection>>> = {
  "postgres-register": async (connect, setUp) => {
    await setUp.query("CREATE TABLE register AS SELECT NULL::int AS n")
    await Promise.all((await connect(5)).map((client) =>
      repeat(200, async () => {
        const [from, to] = [below(5), below(5)]
        const cas = "UPDATE register SET n = $2 WHERE n = $1 RETURNING 1"
        if (chance(0.4)) await client("read", null, (db) => ask(db, "SELECT n FROM register"))
        else if (chance(0.5)) await client("write", to, (db) => lossy(ask(db, "UPDATE register SET n = $1", to)))
        else await client("cas", [from, to], (db) => lossy(hasRow(db, cas, from, to)))
        await pause()
      })
    ))
  },

  "postgres-bank": async (connect, setUp) => {
    await setUp.query(`CREATE TABLE bank AS SELECT '{"a": 20, "b": 20, "c": 20, "d": 20, "e": 20}'::jsonb AS sums`)
    const transfer = `UPDATE bank SET sums = sums || jsonb_build_object($1::text, (sums ->> $1)::int - $3,
      $2::text, (sums ->> $2)::int + $3) WHERE (sums ->> $1)::int >= $3 RETURNING 1`
    await Promise.all((await connect(6)).map((client) =>
      repeat(200, () => {
        const order = anyTransfer()
        return chance(0.5)
          ? client("balance", order.from, (db) => ask(db, "SELECT (sums ->> $1)::int FROM bank", order.from))
          : client("transfer", order, (db) => hasRow(db, transfer, order.from, order.to, order.amount))
      })
    ))
  },

  "postgres-set": async (connect, setUp) => {
    await setUp.query("CREATE TABLE members (n int PRIMARY KEY)")
    const add = "INSERT INTO members VALUES ($1) ON CONFLICT DO NOTHING RETURNING 1"
    const clients = await connect(6)
    await repeat(150, () =>
      Promise.all(clients.map((client) => {
        const n = below(16)
        if (chance(0.1)) return client("size", null, (db) => ask(db, "SELECT count(*)::int FROM members"))
        if (chance(1 / 3)) return client("has", n, (db) => hasRow(db, "SELECT 1 FROM members WHERE n = $1", n))
        return chance(0.5)
          ? client("add", n, async (db) => !await hasRow(db, add, n))
          : client("remove", n, (db) => hasRow(db, "DELETE FROM members WHERE n = $1 RETURNING 1", n))
      })))
  },

  "postgres-orders": orders((db) => ask(db, `SELECT ${ARTICLE} FROM article`)),
  // The fault: from the 120th turn on, reads come from a cache.
  "postgres-orders-bad": orders(async (db, turn) =>
    turn < 120 ? cachedArticle = await ask(db, `SELECT ${ARTICLE} FROM article`) : cachedArticle
  ),

  "postgres-jobs": jobs(0),
  "postgres-jobs-timeouts": jobs(0.01)
}
