/** Mutants of membership changes: both majorities, one change at a time, and use of the log's latest configuration. */
import type { Edit, Mutant } from "./Mutant.ts"
import {
  alone,
  commit,
  election,
  membership,
  server,
  snapshot,
  specAlone,
  specCommit,
  specElection,
  specMembership,
  specServer,
  specSnapshot
} from "./places.ts"

/** Who decides. */
const majorities = {
  file: server,
  from: "InForce(s).voters.every((voters) => 2 * ids.filter((j) => voters.includes(j)).length > voters.length)"
}
const specMajorities = {
  file: specServer,
  from: "\\A n \\in DOMAIN voters : 2 * Cardinality(ids \\cap voters[n]) > Cardinality(voters[n])"
}

/** Voters change at once, without C_old,new. */
const single: Edit = {
  file: membership,
  from: "Configuration(same(next, old) ? [old] : [old, next], sorted(learners))",
  to: "Configuration([next], sorted(learners))"
}
const specSingle: Edit = {
  file: specMembership,
  from: "IF voters = old THEN <<old>> ELSE <<old, voters>>",
  to: "<<voters>>"
}

/** A configuration is in force once the server has applied it. */
const onApply: ReadonlyArray<Edit> = [
  { file: server, from: "configurationAt(s, lastIndex(s.log))", to: "configurationAt(s, s.lastApplied)" },
  { file: commit, from: "import { IsQuorum,", to: "import { IsQuorum, Meet," },
  {
    file: commit,
    from: "{ server: { ...s, lastApplied: s.lastApplied + 1 },",
    to: "{ server: Meet({ ...s, lastApplied: s.lastApplied + 1 }),"
  }
]
const specOnApply: ReadonlyArray<Edit> = [
  {
    file: specServer,
    from: "InForce(s) == configurationAt(s, lastIndex(s.log))",
    to: "InForce(s) == configurationAt(s, s.lastApplied)"
  },
  {
    file: specCommit,
    from: "Step([s EXCEPT !.lastApplied = @ + 1],",
    to: "Step(Meet([s EXCEPT !.lastApplied = @ + 1]),"
  }
]

export const membershipMutants: ReadonlyArray<Mutant> = [
  {
    id: "M01",
    rule: "diss. 4.3",
    title: "joint consensus uses one majority of all voters instead of a majority of each configuration",
    edits: [{
      ...majorities,
      to: "[Voters(InForce(s))].every((voters) => 2 * ids.filter((j) => voters.includes(j)).length > voters.length)"
    }],
    spec: [{
      ...specMajorities,
      to: "LET all == UNION {voters[n] : n \\in DOMAIN voters} IN 2 * Cardinality(ids \\cap all) > Cardinality(all)"
    }],
    expected: [{ model: "zoo-two-majorities", name: "ElectionSafety" }]
  },
  {
    id: "M01b",
    rule: "diss. 4.3",
    title: "joint consensus needs a majority of C_new only",
    edits: [{ ...majorities, to: majorities.from.replace(".voters.every", ".voters.slice(-1).every") }],
    spec: [{ ...specMajorities, to: specMajorities.from.replace("DOMAIN voters :", "{Len(voters)} :") }],
    expected: [
      { model: "one-to-three", name: "CommittedIsDurable" },
      { model: "zoo-two-majorities", name: "ElectionSafety" }
    ]
  },
  {
    id: "M01c",
    rule: "diss. 4.3",
    title: "joint consensus needs a majority of C_old only",
    edits: [{ ...majorities, to: majorities.from.replace(".voters.every", ".voters.slice(0, 1).every") }],
    spec: [{ ...specMajorities, to: specMajorities.from.replace("DOMAIN voters :", "{1} :") }],
    expected: [{ model: "one-to-three", name: "CommittedIsDurable" }]
  },
  {
    id: "M02",
    rule: "diss. 4.1",
    title: "a configuration takes effect on commit, and a restart forgets that commit",
    edits: [
      { file: server, from: "configurationAt(s, lastIndex(s.log))", to: "configurationAt(s, s.commitIndex)" },
      { file: commit, from: "import { IsQuorum,", to: "import { IsQuorum, Meet," },
      { file: commit, from: "? { ...s, commitIndex: n }", to: "? Meet({ ...s, commitIndex: n })" }
    ],
    spec: [
      {
        file: specServer,
        from: "InForce(s) == configurationAt(s, lastIndex(s.log))",
        to: "InForce(s) == configurationAt(s, s.commitIndex)"
      },
      {
        file: specCommit,
        from: "ELSE [s EXCEPT !.commitIndex = Max(committed)]",
        to: "ELSE Meet([s EXCEPT !.commitIndex = Max(committed)])"
      }
    ],
    expected: [{ model: "zoo-grown", name: "ElectionSafety" }]
  },
  {
    id: "M02b",
    rule: "diss. 4.1",
    title:
      "single-server changes take effect when applied, and a server campaigns with unapplied ones (etcd-io/raft #456)",
    edits: [single, ...onApply],
    spec: [specSingle, ...specOnApply],
    expected: [{ model: "zoo-unapplied", name: "ElectionSafety" }]
  },
  {
    id: "M02c",
    rule: "diss. 4.1",
    title: "as M02b, but a committed, unapplied change prevents a campaign until a restart resets commitIndex",
    edits: [
      single,
      ...onApply,
      { file: election, from: "  configurationAt,\n", to: "  configurationAt,\n  configurationIndex,\n" },
      {
        file: election,
        from: `if (s.role === "leader" || !Eligible(s)) return undefined`,
        to:
          `if (s.role === "leader" || !Eligible(s) || configurationIndex(s.log, s.commitIndex) > s.lastApplied) return undefined`
      }
    ],
    spec: [
      specSingle,
      ...specOnApply,
      {
        file: specElection,
        from: `IF s.role = "leader" \\/ ~ Eligible(s) THEN None ELSE
  IF ~ Settings.preVote`,
        to:
          `IF s.role = "leader" \\/ ~ Eligible(s) \\/ configurationIndex(s.log, s.commitIndex) > s.lastApplied THEN None ELSE
  IF ~ Settings.preVote`
      }
    ],
    expected: [{ model: "zoo-unapplied-restart", name: "ElectionSafety" }]
  },
  {
    id: "M03",
    rule: "diss. 4.1",
    title: "a membership change starts before the previous one is committed",
    edits: [{
      file: membership,
      from: `s.role !== "leader" || !ConfigurationIsCommitted(s) || now.voters.length === 2`,
      to: `s.role !== "leader" || now.voters.length === 2`
    }],
    spec: [{
      file: specMembership,
      from: `IF s.role # "leader" \\/ ~ ConfigurationIsCommitted(s) \\/ Len(now.voters) = 2 THEN`,
      to: `IF s.role # "leader" \\/ Len(now.voters) = 2 THEN`
    }],
    expected: [{ model: "zoo-learners", name: "OneChangeAtATime" }]
  },
  {
    id: "M04",
    rule: "diss. 4.1",
    title: "a leader makes a single-server change before it has committed an entry of its term (the bug of 2015)",
    edits: [single],
    spec: [specSingle],
    expected: [
      { model: "zoo-two-removals", name: "LeaderCompleteness" },
      { model: "one-to-three", name: "ChangesAreJoint" }
    ]
  },
  {
    id: "M06",
    rule: "diss. 4.2.2",
    title: "a leader that is not in C_new counts itself in the majority",
    edits: [{ ...majorities, to: majorities.from.replace("voters.includes(j)", "(voters.includes(j) || j === s.id)") }],
    spec: [{
      ...specMajorities,
      to: specMajorities.from.replace("ids \\cap voters[n]", "ids \\cap (voters[n] \\cup {s.id})")
    }],
    expected: [
      { model: "leader-leaves", name: "CommittedIsDurable" },
      { model: "three-to-one", name: "LeaderCompleteness" }
    ]
  },
  {
    id: "M07",
    rule: "diss. 4.2.2",
    title: "a leader that is not in C_new steps down before C_new is committed",
    edits: [{
      file: membership,
      from: `  if (s.role !== "leader" || !ConfigurationIsCommitted(s)) return undefined
  if (now`,
      to: `  if (s.role !== "leader" || (!ConfigurationIsCommitted(s) && Voters(now).includes(s.id))) return undefined
  if (now`
    }],
    // Nothing wrong happens: others have C_old,new, and go on.
    expected: []
  },
  {
    id: "M08",
    rule: "diss. 4.2.1",
    title: "learners count as voters",
    edits: [{
      ...majorities,
      to: `InForce(s).voters.every((group) => {
    const voters = [...group, ...InForce(s).learners]
    return 2 * ids.filter((j) => voters.includes(j)).length > voters.length
  })`
    }],
    spec: [{
      ...specMajorities,
      to: `LET all(n) == voters[n] \\cup InForce(s).learners
     IN \\A n \\in DOMAIN voters : 2 * Cardinality(ids \\cap all(n)) > Cardinality(all(n))`
    }],
    expected: [{ model: "zoo-learners", name: "CommittedIsDurable" }]
  },
  {
    id: "M12",
    rule: "diss. 4.3",
    title: "a leader appends C_new before C_old,new is committed",
    edits: [{
      file: membership,
      from: `  if (s.role !== "leader" || !ConfigurationIsCommitted(s)) return undefined
  if (now`,
      to: `  if (s.role !== "leader" || (now.voters.length === 1 && !ConfigurationIsCommitted(s))) return undefined
  if (now`
    }],
    spec: [{
      file: specMembership,
      from: `IF s.role # "leader" \\/ ~ ConfigurationIsCommitted(s) THEN None ELSE
     IF Len`,
      to: `IF s.role # "leader" \\/ (Len(now.voters) = 1 /\\ ~ ConfigurationIsCommitted(s)) THEN None ELSE
     IF Len`
    }],
    expected: [
      { model: "leader-leaves", name: "OneChangeAtATime" },
      { model: "three-to-one", name: "LeaderCompleteness" }
    ]
  },
  {
    id: "M14",
    rule: "Fig13.IS8",
    title: "installing a snapshot keeps the follower's old configuration",
    edits: [{
      file: snapshot,
      from: "snapshot: { ...namedBy(configurationOf(m)), data },",
      to: "snapshot: { ...namedBy(configurationOf(s.snapshot)), data },"
    }],
    spec: [{
      file: specSnapshot,
      from: "[configuration |-> m.configuration, data |-> data]",
      to: "[configuration |-> @.configuration, data |-> data]"
    }],
    expected: [{ model: "zoo-snapshot-for-new", name: "SnapshotsAgree" }]
  },
  {
    id: "M17",
    rule: "diss. 4.3",
    title: "a membership change starts during joint consensus",
    edits: [{
      file: membership,
      from: "!ConfigurationIsCommitted(s) || now.voters.length === 2) return undefined",
      to: "!ConfigurationIsCommitted(s)) return undefined"
    }],
    spec: [{
      file: specMembership,
      from: "~ ConfigurationIsCommitted(s) \\/ Len(now.voters) = 2 THEN None ELSE",
      to: "~ ConfigurationIsCommitted(s) THEN None ELSE"
    }],
    expected: [{ model: "again", name: "ChangesAreJoint" }]
  },
  {
    id: "M18",
    rule: "diss. 4.3",
    title: "joint consensus counts every vote in both configurations",
    edits: [{ ...majorities, to: majorities.from.replace("voters.includes(j)", "Voters(InForce(s)).includes(j)") }],
    spec: [{
      ...specMajorities,
      to: specMajorities.from.replace("ids \\cap voters[n]", "ids \\cap UNION {voters[k] : k \\in DOMAIN voters}")
    }],
    expected: [{ model: "zoo-two-majorities", name: "ElectionSafety" }]
  },
  {
    id: "M20",
    rule: "diss. 4.3",
    title: "a server forces a single-server configuration during joint consensus",
    edits: [{ file: alone, from: "now.voters.length === 1 && ", to: "" }],
    spec: [{ file: specAlone, from: " /\\ Len(now.voters) = 1", to: "" }],
    expected: [{ model: "one-of-two", name: "LacksNothing" }]
  },
  {
    id: "S05",
    rule: "Fig13.IS8",
    title: "a snapshot keeps the configuration of the previous snapshot",
    edits: [{ file: snapshot, from: "namedBy(configurationAt(s, index))", to: "namedBy(configurationOf(s.snapshot))" }],
    spec: [{
      file: specSnapshot,
      from: "!.snapshot = [configuration |-> configurationAt(s, index), data |-> data]",
      to: "!.snapshot = [configuration |-> @.configuration, data |-> data]"
    }],
    expected: [{ model: "zoo-snapshot-of-change", name: "ChangesAreJoint" }]
  },
  {
    id: "S05b",
    rule: "Fig13.IS8",
    title: "a snapshot stores the latest configuration instead of the one at its index",
    edits: [{
      file: snapshot,
      from: "namedBy(configurationAt(s, index))",
      to: "namedBy(configurationAt(s, lastIndex(s.log)))"
    }],
    spec: [{
      file: specSnapshot,
      from: "!.snapshot = [configuration |-> configurationAt(s, index), data |-> data]",
      to: "!.snapshot = [configuration |-> InForce(s), data |-> data]"
    }],
    expected: [{ model: "zoo-snapshot-of-change", name: "SnapshotsAgree" }]
  }
]
