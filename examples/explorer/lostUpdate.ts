/** A lost update: two clients increment a shared counter. Each reads the value, then writes that value plus one. */
import { explore, modelOfStates, violationText } from "lockstep/explorer"

const clients = ["alice", "bob"] as const

interface Shared {
  readonly number: number
  /** The value that each client has read, or null before its read. */
  readonly read: Readonly<Record<string, number | null>>
  readonly done: ReadonlyArray<string>
}

export const counter = modelOfStates<Shared>({
  name: "counter",
  first: { number: 0, read: { alice: null, bob: null }, done: [] },
  steps: Object.fromEntries(clients.flatMap((client) => [
    [
      `${client} reads`,
      ({ read, ...rest }: Shared) =>
        read[client] === null ? [{ ...rest, read: { ...read, [client]: rest.number } }] : []
    ],
    [`${client} writes`, ({ done, read }: Shared) => {
      const seen = read[client] ?? null
      return seen === null || done.includes(client) ? [] : [{ number: seen + 1, read, done: [...done, client] }]
    }]
  ])),
  always: { NoUpdateIsLost: ({ done, number }) => number === done.length },
  sometimes: { BothAreDone: ({ done }) => done.length === 2 }
})

const { result } = await explore(counter)
for (const violation of result.violations) console.log(violationText(violation))
