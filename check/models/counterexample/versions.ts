/** Counterexamples in the models of a machine's version change: the survey, the migrations and their rehearsal. */
import { CanRun } from "../../../src/replica/machine/Versions.ts"
import { Refused, upTo } from "../kv/Migrations.ts"
import type { MigrationsWorld } from "../kv/Migrations.ts"
import { Result, Throws } from "../kv/Rehearsals.ts"
import type { RehearsalsWorld } from "../kv/Rehearsals.ts"
import { groupOf } from "../kv/Versions.ts"
import type { VersionsWorld } from "../kv/Versions.ts"
import { listed, numbered } from "../scenarios/steps/words.ts"
import type { Explainer } from "./Explainer.ts"

const versionText = (version: number): string => version === 0 ? "no version" : `version ${version}`

export const versionsExplainer: Explainer<VersionsWorld> = {
  state: ({ begins, group, known, leader, letters, members, needed, runs, survey, upgrades }) => [
    ...Object.entries(runs).map(([s, version]) => `${s} runs version ${version}`),
    `The members are ${listed(members)}`,
    `The group has ${versionText(group)}`,
    `${leader} leads, and knows ${versionText(known)} as that of the group`,
    ...letters.map(({ program, round, source }) => `${source} has reported version ${program} for survey ${round}`),
    ...Object.entries(survey.reports).map(([s, version]) =>
      version > 0 && `Survey ${survey.round} counts ${s} with version ${version}`
    ),
    ...begins.map((version) => `An entry that begins the group with version ${version} is proposed`),
    ...upgrades.map((version) => `An entry that moves the group to version ${version} is proposed`),
    needed > 0 && `The log has a command of version ${needed}`
  ],
  faults: {
    CommandsAreDecodable: ({ after: { group, needed } }) => {
      const old = upTo(needed - 1).filter((version) => CanRun(version, groupOf(group)))
      return [
        `The log has a command of version ${needed}, while the group has ${versionText(group)}`,
        `A server with ${numbered("version", old)} does not stop, and cannot decode that command`
      ]
    },
    NoEarlyUpgrade: ({ after: { group, members, ran } }) => [
      `The group moves to version ${group}, although no survey found that all members had run it`,
      ...members.map((s) => ran[s]! < group && `${s} has run at most version ${ran[s]} since the latest survey began`)
    ]
  }
}

const codeText = (versions: ReadonlyArray<number>): string => `the code of ${numbered("version", versions)}`

const refusals = (world: MigrationsWorld, code: ReadonlyArray<number>): ReadonlyArray<string> =>
  Object.entries(world.saved).filter(([s]) => Refused(world, s, code, world.intended.version))
    .map(([s, { version }]) => `${s} refuses to start with ${codeText(code)} on its snapshot of version ${version}`)

export const migrationsExplainer: Explainer<MigrationsWorld> = {
  state: ({ log, runs, saved, state }) => [
    ...log.map((version, n) => `After entry ${n + 1}, the group has version ${version}`),
    ...Object.keys(runs).flatMap((s) => [
      `${s} has ${codeText(runs[s]!)}`,
      `${s} has a state of version ${state[s]!.version} at index ${state[s]!.ran.length}`,
      `${s} has a snapshot of version ${saved[s]!.version} at index ${saved[s]!.ran.length}`
    ])
  ],
  faults: {
    PastIsKept: ({ after: { intended, log, state } }) =>
      Object.entries(state).flatMap(([s, { ran }]) =>
        ran.map((versions, n) => {
          const kind = log[n] === (log[n - 1] ?? 1) ? "command handler" : "migration"
          const text = (all: ReadonlyArray<number>): string => `the ${kind} of ${numbered("version", all)}`
          return versions.join() !== intended.ran[n]!.join()
            && `${s} applies entry ${n + 1} with ${text(versions)}, but that entry needs ${text(intended.ran[n]!)}`
        })
      ),
    DeletionIsSafe: ({ after }) => [
      `The library says that version ${after.intended.version} no longer needs \`previous\``,
      ...refusals(after, [after.intended.version])
    ],
    PreviousCanReturn: ({ after }) => refusals(after, upTo(after.intended.version))
  }
}

const migrateTexts: Readonly<Record<string, string>> = {
  right: "is correct",
  fragile: "throws on every state but state 1",
  other: "gives another result than the correct one",
  random: "gives a new result in each run"
}

export const rehearsalsExplainer: Explainer<RehearsalsWorld> = {
  state: ({ applied, asked, code, digests, log }) => [
    ...log.map((state, n) => `Entry ${n + 1} leads to state ${state}`),
    asked > 0 && `The rehearsal is for index ${asked}`,
    ...Object.keys(code).flatMap((s) => [
      `The migrate of ${s} ${migrateTexts[code[s]!]}`,
      `${s} has applied entry ${applied[s]}`,
      `${s} has reported ${numbered("digest", digests[s]!)}`
    ])
  ],
  faults: {
    MigrateSucceeds: ({ after }) =>
      Object.keys(after.code).map((s) =>
        Throws(after, s, after.log.at(-1)!)
        && `The log migrates state ${after.log.at(-1)}, on which the migrate of ${s} throws`
      ),
    MigratedStatesAgree: ({ after }) => [
      `The log migrates state ${after.log.at(-1)}, and the results differ`,
      ...Object.keys(after.code).map((s) => {
        const [first, replay] = [1, 2].map((run) => Result(after, s, after.log.at(-1)!, run))
        return `${s} gets the digest ${first}${replay === first ? "" : `, and ${replay} in a replay`}`
      })
    ]
  }
}
