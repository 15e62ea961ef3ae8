// A small HTTP service with one account. Its `withdraw` has a race: it checks the balance, waits, and then subtracts.
import { once } from "node:events"
import { createServer } from "node:http"

/** Serves `POST /deposit?amount=N` and `POST /withdraw?amount=N` on a free port. `hasRace: false` mends the bug. */
export const startBank = async ({ hasRace = true } = {}): Promise<{ url: string; close: () => void }> => {
  let balance = 0
  // The disk saves withdrawals in pairs, or a single one after a timeout.
  const unsaved: Array<() => void> = []
  const flush = (): void => unsaved.splice(0).forEach((done) => done())
  const save = (): Promise<void> =>
    new Promise((done) => unsaved.push(done) === 2 ? flush() : setTimeout(flush, 10_000).unref())
  const server = createServer(async (request, response) => {
    const { pathname, searchParams } = new URL(request.url!, "http://localhost")
    const amount = Number(searchParams.get("amount"))
    if (pathname === "/deposit") {
      balance += amount
      response.end()
      return
    }
    const isEnough = balance >= amount
    if (hasRace) await save()
    if (isEnough) balance -= amount
    response.writeHead(isEnough ? 200 : 409).end()
  })
  await once(server.listen(0, "127.0.0.1"), "listening")
  const address = server.address()
  return { url: `http://127.0.0.1:${typeof address === "object" ? address?.port : ""}`, close: () => server.close() }
}
