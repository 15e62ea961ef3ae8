// Goal: the simulated network leaves a server no connection of a dead client. AtRest would blame the server for it.
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as net from "node:net"
import { expect, test } from "vitest"
import { Choices } from "../../../../../check/runs/simulation/replicas/Choices.ts"
import { inOrder, Network } from "../../../../../check/runs/simulation/replicas/Network.ts"
import { Simulator } from "../../../../../check/runs/simulation/replicas/Simulator.ts"
import { Chance } from "../../../../../check/runs/simulation/rules/Chance.ts"
import { addressOf, Process, Sockets } from "../../../../../check/runs/simulation/system/Sockets.ts"

const inProcess = (address, isAlive, action) =>
  Effect.provideService(Effect.sync(action), Process, { address, isAlive, run: (callback) => callback() })

// A message takes 1 ms.
test.for([
  { when: "before its request to connect arrives", diesAt: 0.5, open: 0 },
  { when: "after the server has accepted it", diesAt: 2, open: 0 },
  { when: "only later", diesAt: 2000, open: 1 }
])("a server has $open connections of a client that dies $when", ({ diesAt, open }) => {
  const [simulator, chance] = [new Simulator(new Choices([])), new Chance(1)]
  const network = new Network(simulator.clock, chance, inOrder)
  const sockets = new Sockets({ simulator, network, chance, happens() {}, splitPercent: 0, tap: () => () => false })
  let isAlive = true
  simulator.clock.after(diesAt, () => {
    isAlive = false
    sockets.reap()
  })
  const scenario = Effect.all([
    inProcess("s1", () => true, () => net.createServer(() => {}).listen(addressOf("s1"), () => {})),
    inProcess("c1", () => isAlive, () => net.connect(addressOf("s1"))),
    Effect.never
  ])
  sockets.during(() => simulator.run(scenario, Context.empty(), 1000))
  expect(sockets.connectionsAt("s1").open).toBe(open)
})
