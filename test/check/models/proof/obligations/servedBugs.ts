type Change = readonly [from: string, to: string]

/** By obligation: a bug, and its edits of spec/ReadRound.tla and of src/raft/ReadRound.ts. */
export const servedBugs: Readonly<Record<string, ReadonlyArray<readonly [title: string, spec: Change, code: Change]>>> =
  {
    BeginningIsSound: [
      ["BeginRound does not wait for a commit in the leader's term", [
        "THEN ReadIndex(s)",
        "THEN {[leader |-> s.id, term |-> s.currentTerm, index |-> s.commitIndex, round |-> s.round]}"
      ], [
        "ReadIndex(s) ?? null",
        `s.role === "leader" ? { leader: s.id, term: s.currentTerm, index: s.commitIndex, round: s.round } : null`
      ]],
      [
        "BeginRound counts the members as confirmed",
        ["vouchers |-> {}", "vouchers |-> s.members"],
        ["vouchers: []", "vouchers: s.members"]
      ],
      [
        "BeginRound takes a follower's own commit index",
        ["told     |-> Nil", "told |-> s.commitIndex"],
        ["told: null }", "told: s.commitIndex }"]
      ],
      [
        "BeginRound gives every round the same number",
        ["number   |-> number", "number |-> 1"],
        ["{ number, term", "{ number: 1, term"]
      ],
      [
        "BeginRound confirms the leader of the previous term",
        ["term     |-> s.currentTerm", "term |-> s.currentTerm - 1"],
        ["term: s.currentTerm", "term: s.currentTerm - 1"]
      ]
    ],
    HearingConfirmationIsSound: [
      ["Vouched takes a reply from an earlier term", [" \\/ round.term # term", ""], [" || round.term !== term", ""]],
      [
        "Vouched lowers the read index",
        ["@ \\cup {j}", "@ \\cup {j}, !.read.index = 0"],
        ["{ ...round, vouchers", "{ ...round, read: { ...round.read, index: 0 }, vouchers"]
      ],
      [
        "Vouched admits earlier heartbeats",
        ["@ \\cup {j}", "@ \\cup {j}, !.read.round = 0"],
        ["{ ...round, vouchers", "{ ...round, read: { ...round.read, round: 0 }, vouchers"]
      ]
    ],
    HearingIndexIsSound: [
      [
        "Told takes a reply to an earlier round",
        ["# Nil \\/ round.number # number", "# Nil \\/ round.number < number"],
        [
          "!== null || round.number !== number",
          "!== null || round.number < number"
        ]
      ],
      ["Told stores a lower index", ["!.told = index", "!.told = index - 1"], ["told: index", "told: index - 1"]],
      [
        "Told renumbers the round",
        ["!.told = index", "!.told = index, !.number = 0"],
        ["told: index", "told: index, number: 0"]
      ]
    ],
    SoundIsFresh: [
      [
        "RoundIndex needs no quorum",
        ["ConfirmedBy(s, round.read, round.vouchers)", `s.role = "leader"`],
        ["ConfirmedBy(s, round.read, round.vouchers)", `s.role === "leader"`]
      ],
      [
        "RoundIndex counts the servers that were active before the round",
        ["round.read, round.vouchers)", "round.read, s.recentActive)"],
        ["round.read, round.vouchers)", "round.read, s.recentActive)"]
      ],
      [
        "RoundIndex yields a lower index",
        ["{round.read.index}", "{round.read.index - 1}"],
        ["? round.read.index", "? round.read.index - 1"]
      ],
      [
        "RoundIndex yields the applied index",
        ["{round.read.index}", "{s.lastApplied}"],
        ["? round.read.index", "? s.lastApplied"]
      ],
      [
        "RoundIndex does not wait for the leader's reply",
        ["{round.told} \\ {Nil}", "{s.commitIndex}"],
        ["round.told ?? undefined", "round.told ?? s.commitIndex"]
      ]
    ]
  }
