------------------------------- MODULE Versions -------------------------------
(* How the group of a user's state machine moves to a new version, while    *)
(* operators upgrade servers, roll them back and add members. The log is    *)
(* abstract: a proposal commits at any later time, or never. A program is   *)
(* its version, and 0 stands for none. Command n is new in version n, and   *)
(* a later version decodes all earlier commands.                            *)
(* Twin of src/replica/machine/Versions.ts, which has the rules, and of     *)
(* check/models/kv/Versions.ts, which has the steps.                        *)
EXTENDS Integers

CONSTANTS Servers,
          Founders,  \* the first members, among them "s1"
          Newest,    \* the highest version
          Budgets    \* what may happen: [installs, surveys, elections, proposals]

Max(a, b) == IF a > b THEN a ELSE b

(* The rules. *)

Same(a, b) == a = b

NewSurvey(round) == [round |-> round, reports |-> [s \in Servers |-> 0]]

Record(survey, source, round, program) ==
  IF round = survey.round THEN [survey EXCEPT !.reports[source] = program] ELSE survey

MayPropose(survey, members, own, group) == ~ Same(own, group) /\ \A s \in members : Same(survey.reports[s], own)

Begin(group, proposed) == IF group = 0 THEN proposed ELSE group

Adopt(group, proposed) == IF group # 0 /\ proposed >= group THEN proposed ELSE group

CanRun(version, group) == group <= version

Admits(own, group, accepts(_)) == group # 0 /\ accepts(own) /\ accepts(group)

(* The group. *)

VARIABLES runs,      \* by server: its program
          members,
          leader,
          known,     \* the group's program, as far as the leader has applied the log
          survey,    \* the leader's; round 0: it has begun none
          rounds,    \* the number of surveys so far
          letters,   \* all reports that were ever sent: each may arrive at any time, and again
          begins,    \* the programs of `begin` entries that are proposed and not committed
          upgrades,  \* the same for `upgrade` entries
          group,     \* the group's program after the committed log
          needed,    \* ghost: the newest command in the log
          ran,       \* ghost, by server: the highest version that it has run since the latest survey began
          earned,    \* ghost: the highest version that began the group, or that all members have run during one survey
          left
vars == <<runs, members, leader, known, survey, rounds, letters, begins, upgrades, group, needed, ran, earned, left>>

Init ==
  /\ runs = [s \in Servers |-> 1] /\ members = Founders /\ leader = "s1" /\ known = 0
  /\ survey = NewSurvey(0) /\ rounds = 0 /\ letters = {} /\ begins = {} /\ upgrades = {}
  /\ group = 0 /\ needed = 0 /\ ran = runs /\ earned = 0 /\ left = Budgets

Spend(budget) == left[budget] > 0 /\ left' = [left EXCEPT ![budget] = @ - 1]
Forget == known' = 0 /\ survey' = NewSurvey(0)

\* The server restarts with another version: an upgrade or a rollback.
InstallAction(s) ==
  /\ Spend("installs")
  /\ \E version \in (1..Newest) \ {runs[s]} :
       runs' = [runs EXCEPT ![s] = version] /\ ran' = [ran EXCEPT ![s] = Max(@, version)]
  /\ IF s = leader THEN Forget ELSE UNCHANGED <<known, survey>>
  /\ UNCHANGED <<members, leader, rounds, letters, begins, upgrades, group, needed, earned>>

JoinAction(s) ==
  /\ s \notin members /\ members' = members \cup {s}
  /\ UNCHANGED <<runs, leader, known, survey, rounds, letters, begins, upgrades, group, needed, ran, earned, left>>

ElectAction(s) ==
  /\ s \in members \ {leader} /\ Spend("elections") /\ leader' = s /\ Forget
  /\ UNCHANGED <<runs, members, rounds, letters, begins, upgrades, group, needed, ran, earned>>

\* The leader applies the committed log. A leader that cannot run the group's program stops instead.
LearnAction(s) ==
  /\ s = leader /\ known # group /\ CanRun(runs[s], group) /\ known' = group
  /\ UNCHANGED <<runs, members, leader, survey, rounds, letters, begins, upgrades, group, needed, ran, earned, left>>

SurveyAction(s) ==
  /\ s = leader /\ known # 0 /\ ~ Same(runs[s], known) /\ Spend("surveys") /\ rounds' = rounds + 1
  /\ survey' = Record(NewSurvey(rounds'), s, rounds', runs[s]) /\ ran' = runs
  /\ UNCHANGED <<runs, members, leader, known, letters, begins, upgrades, group, needed, earned>>

ReportAction(s) ==
  /\ s \in members \ {leader} /\ survey.round # 0
  /\ letters' = letters \cup {[source |-> s, round |-> survey.round, program |-> runs[s]]} /\ letters' # letters
  /\ UNCHANGED <<runs, members, leader, known, survey, rounds, begins, upgrades, group, needed, ran, earned, left>>

HearAction(s) ==
  /\ \E letter \in letters : letter.source = s /\ survey' = Record(survey, s, letter.round, letter.program)
  /\ survey' # survey
  /\ UNCHANGED <<runs, members, leader, known, rounds, letters, begins, upgrades, group, needed, ran, earned, left>>

ProposeBeginAction(s) ==
  /\ s = leader /\ known = 0 /\ runs[s] \notin begins /\ Spend("proposals") /\ begins' = begins \cup {runs[s]}
  /\ UNCHANGED <<runs, members, leader, known, survey, rounds, letters, upgrades, group, needed, ran, earned>>

ProposeUpgradeAction(s) ==
  /\ s = leader /\ known # 0 /\ runs[s] \notin upgrades /\ MayPropose(survey, members, runs[s], known)
  /\ Spend("proposals") /\ upgrades' = upgrades \cup {runs[s]}
  /\ earned' = IF \A m \in members : ran[m] >= runs[s] THEN Max(earned, runs[s]) ELSE earned
  /\ UNCHANGED <<runs, members, leader, known, survey, rounds, letters, begins, group, needed, ran>>

CommitBeginAction(n) ==
  /\ n \in begins /\ begins' = begins \ {n} /\ group' = Begin(group, n)
  /\ earned' = IF group = 0 THEN n ELSE earned
  /\ UNCHANGED <<runs, members, leader, known, survey, rounds, letters, upgrades, needed, ran, left>>

CommitUpgradeAction(n) ==
  /\ n \in upgrades /\ upgrades' = upgrades \ {n} /\ group' = Adopt(group, n)
  /\ UNCHANGED <<runs, members, leader, known, survey, rounds, letters, begins, needed, ran, earned, left>>

SubmitAction(n) ==
  /\ n > needed /\ Admits(runs[leader], known, LAMBDA program : n <= program) /\ needed' = n
  /\ UNCHANGED <<runs, members, leader, known, survey, rounds, letters, begins, upgrades, group, ran, earned, left>>

(* What must hold. *)

\* A server that does not stop at the group's version can decode every command of the log.
CommandsAreDecodable == \A version \in 1..Newest : CanRun(version, group) => needed <= version

\* So a server stops only if it was rolled back during or after the survey, was added later, or is older than the
\* leader that began the group.
NoEarlyUpgrade == group <= earned

=============================================================================
