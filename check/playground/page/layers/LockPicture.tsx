/** The clients of a lock with what each believes, their writes, and the store with what is true. */
import type { JSX } from "preact"
import type { ModelMoment } from "../../../models/scenarios/runner/ModelRun.ts"
import { useSession } from "../session/session.ts"
import { PersonIcon } from "../widgets/Person.tsx"
import { lockStateOf } from "./lockState.ts"
import type { LockClient } from "./lockState.ts"

const Client = ({ acts, client }: { readonly client: LockClient; readonly acts: boolean }): JSX.Element => {
  const { awaitsReply, name, pause, read, token, write } = client
  return (
    <div class="lock-client" data-client={name} data-paused={pause > 0}>
      <div class={acts ? "lock-box changed" : "lock-box"}>
        <h3>
          <PersonIcon /> {name} {pause > 0 && <span class="lock-pause">paused for {pause} s</span>}
        </h3>
        {token === undefined ? <p class="muted">has no lock</p> : (
          <p>
            “I hold the lock, with <b>token {token}</b>.”
          </p>
        )}
        {awaitsReply && <p>“My request got no reply.”</p>}
        {read !== undefined && <p>“I read {read}, so I will write&nbsp;{read + 1}.”</p>}
      </div>
      <p class="lock-write" data-accepted={write?.isAccepted}>
        {write !== undefined && (
          <>
            <span>↓ write {write.value} with {write.token === undefined ? "no token" : `token ${write.token}`}</span>
            {" "}
            <b>{write.isAccepted ? "✓ accepted" : "✕ refused"}</b>
          </>
        )}
      </p>
    </div>
  )
}

export const LockPicture = ({ moment }: { readonly moment: ModelMoment }): JSX.Element => {
  const { clients, counter, hasExpired, lock, time, writes } = lockStateOf(useSession().engine, moment)
  return (
    <div class="lock-picture">
      <div class="lock-row">
        {clients.map((client) => (
          <Client
            key={client.name}
            client={client}
            acts={moment.step?.actor === client.name}
          />
        ))}
      </div>
      <div class="lock-box lock-store">
        <h3>
          The store <span class="muted">time: {time} s</span>
        </h3>
        <div class="lock-row">
          <p class={hasExpired ? "changed" : undefined}>
            lock <b>{lock === undefined ? "free" : lock.holder ?? "held"}</b>{" "}
            <small>{lock === undefined ? hasExpired && "expired" : `token ${lock.token}, until ${lock.until} s`}</small>
          </p>
          <p>
            counter <b>{counter}</b> <small>accepted writes: {writes}</small>
          </p>
        </div>
      </div>
    </div>
  )
}
