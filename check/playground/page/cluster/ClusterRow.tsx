/** The middle of the page for a run of Raft: the cluster, the logs, the messages, the clients, and the actions. */
import type { JSX } from "preact"
import { useState } from "preact/hooks"
import { useSession } from "../session/session.ts"
import { Actions, Transport } from "./Actions.tsx"
import { Clients } from "./Clients.tsx"
import { Logs } from "./Logs.tsx"
import { Messages } from "./Messages.tsx"
import { Network } from "./Network.tsx"

export const ClusterRow = (): JSX.Element | null => {
  const { node: { moment: m }, root } = useSession()
  const [speed, setSpeed] = useState(1)
  // The clients' panel opens with the first client or read, unless the user has decided for this run.
  const [choice, choose] = useState<{ readonly root: object; readonly shows: boolean } | undefined>(undefined)
  if (m.kind !== "raft") return null
  const showsClients = choice?.root === root ? choice.shows : m.clients.size + m.reads.length > 0
  return (
    <div class="cluster-row" data-clients={showsClients}>
      <Network m={m} speed={speed} />
      <Logs key={root} m={m} />
      <Messages m={m} />
      {showsClients && <Clients m={m} />}
      <Actions
        m={m}
        first={<Transport {...{ m, speed, setSpeed }} />}
        last={
          <button type="button" aria-pressed={showsClients} onClick={() => choose({ root, shows: !showsClients })}>
            Clients
          </button>
        }
      />
    </div>
  )
}
