// Goal: docs/reference/errors.md has a row for each warning and error of the server, and no row for a message that
// does not exist. Method: read the messages from the source (serverMessages.ts), and compare their first words.
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { root } from "./Page.ts"
import { reportedIn, sentencesIn, serverSources } from "./serverMessages.ts"

/** For each call that reports a text from elsewhere, the origins of that text, as `FILE` or `FILE#NAME`. */
const origins: Readonly<Record<string, ReadonlyArray<string>>> = {
  'Health.ts: warning("a task has stopped after an internal error", deadTaskText(name))': ["Tasks.ts#deadTaskText"],
  "Tasks.ts: Effect.logError(deadTaskText(name), exit.cause)": ["Tasks.ts#deadTaskText"],
  'Health.ts: warning("the group cannot move to its next version", status.upgradeError)': [
    "withVersions.ts#cannotMove"
  ],
  "withVersions.ts: Effect.logError(obstacle)": ["withVersions.ts#cannotMove"],
  "Comparisons.ts: Effect.logWarning(refusal)": ["DivergenceError.ts#disputeReason", "Hasher.ts"],
  "Connectivity.ts: Effect.logWarning(problem)": ["Connectivity.ts#connectivityProblem"],
  "IdentityStore.ts: Effect.logWarning(text + recoveryHint(disk.folder))": ["IdentityStore.ts#lossText"],
  "MigrationDriver.ts: Effect.logError(refusal)": ["TenureClaims.ts"],
  [`ProcessHealth.ts: warning("the server's certificate has a defect", defect)`]: [
    "CertificateChecks.ts#defects",
    "ProcessHealth.ts#defects",
    "Certificates.ts#otherThan"
  ],
  "Group.ts: Effect.logWarning(warning)": ["Quota.ts#warning"],
  // These two pass on the texts of `warning`, `error` and `reports.warn`, whose calls are found.
  "ProcessHealth.ts: Effect.logWarning(text)": [],
  "Reports.ts: unlessSaid(Effect.logWarning)": []
}

const originsOfReasons = [
  ...["drop", "reason"].map((name) => `Accept.ts#${name}`),
  ...["decodeHello", "refusal", "versionMismatch", "misdirected", "meet"].map((name) => `Handshake.ts#${name}`),
  "Dial.ts#end",
  "failedHandshakes.ts#reason",
  "ControlFrames.ts",
  "Fragments.ts",
  "Frames.ts",
  "Parcels.ts",
  "Peers.ts#reason",
  "ShardedPeers.ts#reason",
  "IdentityStore.ts#checkPeer"
]

const sources = serverSources()
const reported = [...sources].map(([file, source]) => reportedIn(file, source))

const sentencesAt = (origin: string): ReadonlyArray<string> => {
  const [name, declaration] = origin.split("#")
  const [file, source] = [...sources].find(([path]) => path.endsWith(`/${name}`))!
  const found = sentencesIn(file, source, declaration)
  expect(found, origin).not.toEqual([])
  return found
}

const page = readFileSync(join(root, "docs/reference/errors.md"), "utf8")

/** The messages in the first column of a section's table. */
const listedUnder = (heading: string): ReadonlyArray<string> => {
  const section = page.split("\n## ").find((text) => text.startsWith(heading))!
  return [...section.matchAll(/^\| `(.*?)` \|/gm)].flatMap(([, cell]) => cell!.split("`, `"))
}

const unlisted = (texts: ReadonlyArray<string>, listed: ReadonlyArray<string>): ReadonlyArray<string> =>
  texts.filter((text) => !listed.some((start) => text.startsWith(start)))

test("the origin of each text that is reported from a variable is known", () => {
  expect(reported.flatMap(({ indirect }) => indirect).toSorted()).toEqual(Object.keys(origins).toSorted())
})

test("the page lists exactly the warnings and errors of the source", () => {
  const texts = [...reported.flatMap(({ texts }) => texts), ...Object.values(origins).flat().flatMap(sentencesAt)]
  const listed = listedUnder("Warnings and errors")
  expect(unlisted(texts, listed)).toEqual([])
  expect(listed.filter((start) => !texts.some((text) => text.startsWith(start)))).toEqual([])
})

test("the page lists exactly the reasons for a failed connection", () => {
  // These are parts of the reason of `versionMismatch`.
  const sides = ["the caller", "this server", "the peer"]
  const texts = originsOfReasons.flatMap(sentencesAt).filter((text) => !sides.includes(text))
  const listed = listedUnder("Reasons for a failed connection")
  expect(unlisted(texts, [...listed, ...listedUnder("Warnings and errors")])).toEqual([])
  expect(listed.filter((start) => !texts.some((text) => text.startsWith(start)))).toEqual([])
})

test("each listed reason for an exit is in the source", () => {
  const source = [...sources.values()].join("\n")
  const listed = listedUnder("Reasons for an exit")
  expect(listed).not.toEqual([])
  expect(listed.filter((text) => !source.includes(text))).toEqual([])
})

test("a new warning is noticed, also if its text comes from a variable", () => {
  const { indirect, texts } = reportedIn(
    "New.ts",
    'Effect.logWarning(`the fan of ${id} is ${hot ? "too slow" : "too loud"}`); Effect.logError(text)'
  )
  expect(unlisted(texts, listedUnder("Warnings and errors")))
    .toEqual(["the fan of … is too slow", "the fan of … is too loud"])
  expect(indirect).toEqual(["New.ts: Effect.logError(text)"])
})
