------------------------------- MODULE Laws -------------------------------
(***************************************************************************)
(* The laws that must hold in every state, and the goals that must be      *)
(* reachable. Without the goals, the laws might hold only because nothing  *)
(* happens.                                                                *)
(***************************************************************************)
EXTENDS Cutline

Total == N * Share

Channels == {c \in P \X P : c[1] # c[2]}

-----------------------------------------------------------------------------
(* Types. *)

IsPart(part) ==
  \/ part = None
  \/ /\ part.state \in {"recording", "complete", "failed", "kept"}
     /\ part.balance \in 0..Total
     /\ \A j \in P :
          /\ part.sent[j] \in Nat
          /\ part.announced[j] \in Nat \cup {Unannounced}
          /\ part.arrived[j] \in Nat
          /\ Range(part.applied[j]) \subseteq 1..Transfers
          /\ Range(part.recorded[j]) \subseteq 1..Transfers

IsEntry(entry) ==
  \/ entry = Forgotten
  \/ entry.kind = "message" /\ entry.n \in 1..Transfers /\ entry.carried \subseteq Ids
  \/ entry.kind = "marker" /\ entry.id \in Ids /\ entry.before \in 0..Transfers
  \/ entry.kind = "report" /\ entry.id \in Ids /\ entry.part.state \in {"complete", "failed"}
  \/ entry.kind = "decision" /\ entry.id \in Ids /\ entry.status \in Statuses

IsProcess(b) ==
  /\ b.balance \in 0..Total
  /\ b.last \in 0..Snapshots
  /\ \A j \in P :
       /\ b.sent[j] \in 0..Transfers
       /\ Range(b.applied[j]) \subseteq 1..Transfers
       /\ \A k \in 1..Len(b.log[j]) : IsEntry(b.log[j][k])
       /\ b.received[j] \subseteq Nat
  /\ \A id \in Ids :
       /\ IsPart(b.part[id])
       /\ b.heard[id] \in Statuses \cup {"nothing", "given up"}
       /\ \A j \in P : b.reports[id][j].state \in {"none", "complete", "failed"}

TypeOK ==
  /\ \A i \in P : IsProcess(now[i]) /\ IsProcess(disk[i])
  /\ crashed \in 0..Crashes

-----------------------------------------------------------------------------
(* Money and channels. *)

InFlight(state, i, j) ==
  Cardinality({k \in 1..Len(state[i].log[j]) :
                 state[i].log[j][k].kind = "message" /\ k \notin state[j].received[i]})

IsConserved(state) ==
  Total =
    Sum([i \in P |-> state[i].balance], P)
    + Sum([c \in Channels |-> InFlight(state, c[1], c[2])], Channels)

(* No money is lost or created. This would still be true if every process were *)
(* now restarted from its disk.                                                *)
MoneyConserved == IsConserved(now) /\ IsConserved(disk)

IsAscending(seq) == \A k \in 2..Len(seq) : seq[k - 1] < seq[k]
HasNoRepetition(seq) == Cardinality(Range(seq)) = Len(seq)

AppliedOnce ==
  \A c \in Channels :
    LET applied == now[c[2]].applied[c[1]] IN
    /\ HasNoRepetition(applied)
    /\ Fifo => applied = [n \in 1..Len(applied) |-> n]

(* An entry that its sender has forgotten is on the receiver's disk. *)
NothingLost ==
  \A c \in Channels :
    \A k \in 1..Len(now[c[1]].log[c[2]]) :
      now[c[1]].log[c[2]][k] = Forgotten => k \in disk[c[2]].received[c[1]]

(* No process has received anything that its sender would no longer know after *)
(* a crash.                                                                    *)
DurableBeforeSent ==
  \A c \in Channels :
    \A k \in now[c[2]].received[c[1]] : k <= Len(disk[c[1]].log[c[2]])

-----------------------------------------------------------------------------
(* Snapshots. *)

IsComplete(id) == now[id[1]].heard[id] = "COMPLETE"

PartOf(id, i) == now[id[1]].reports[id][i]

ChannelState(id, c) ==
  Range(PartOf(id, c[2]).recorded[c[1]]) \cup PartOf(id, c[1]).held[c[2]]

(* No recorded state contains a message sent after its sender's cut. *)
CutConsistent ==
  \A id \in Ids : IsComplete(id) =>
    \A c \in Channels :
      Range(PartOf(id, c[2]).applied[c[1]]) \subseteq 1..PartOf(id, c[1]).sent[c[2]]

(* The state of a channel is exactly the messages that cross the cut, and the *)
(* total is right.                                                            *)
SnapshotExact ==
  \A id \in Ids : IsComplete(id) =>
    /\ \A c \in Channels :
         /\ ChannelState(id, c) =
              (1..PartOf(id, c[1]).sent[c[2]]) \ Range(PartOf(id, c[2]).applied[c[1]])
         /\ HasNoRepetition(PartOf(id, c[2]).recorded[c[1]])
         /\ Fifo => IsAscending(PartOf(id, c[2]).recorded[c[1]])
    /\ Total =
         Sum([i \in P |-> PartOf(id, i).balance], P)
         + Sum([c \in Channels |-> Cardinality(ChannelState(id, c))], Channels)

(* The members keep their parts exactly as they reported them to the *)
(* initiator.                                                        *)
PartsKept ==
  \A id \in Ids : IsComplete(id) =>
    \A i \in P :
      LET kept == IF i = id[1] THEN now[i].part[id] ELSE disk[i].part[id] IN
      Over(kept) = Over(PartOf(id, i))

(* If a member knows a decision, the decision is on the initiator's disk. *)
DecidedOnce ==
  \A id \in Ids : \A i \in Others(id[1]) :
    now[i].heard[id] \in Statuses => disk[id[1]].heard[id] = now[i].heard[id]

(* No snapshot is given up because of a channel that works correctly. On non-   *)
(* FIFO channels, this holds only until the snapshot is decided or a member has *)
(* given up. After that, messages no longer carry the snapshot's id. If one of  *)
(* them overtakes the marker, its receiver blames the channel. That is          *)
(* harmless: such a snapshot is already over, or will be aborted.               *)
NoFalseAlarm ==
  \A id \in Ids :
    \/ /\ ~Fifo
       /\ \/ disk[id[1]].heard[id] \in Statuses
          \/ \E i \in P : now[i].heard[id] = "given up"
    \/ \A i \in P :
         /\ now[i].part[id].state # "failed"
         /\ now[id[1]].reports[id][i] # Failed("order")

HasAll(i, j) == Cardinality(now[j].received[i]) = Len(now[i].log[j])

(* Once a member has received everything from the initiator, it no longer *)
(* records any snapshot that has been decided.                            *)
NoRecordingLeft ==
  \A id \in Ids : now[id[1]].heard[id] \in Statuses =>
    \A i \in P : i = id[1] \/ HasAll(id[1], i) => ~IsUndecided(now[i], id)

(* Once everything has arrived, every snapshot is decided. *)
SnapshotEnds ==
  (\A c \in Channels : HasAll(c[1], c[2])) =>
    \A id \in Ids : \A i \in P : ~IsUndecided(now[i], id)

(* A durable decision never changes. *)
DecisionStands ==
  [][\A id \in Ids : disk[id[1]].heard[id] \in Statuses =>
       disk'[id[1]].heard[id] = disk[id[1]].heard[id]]_vars

(* The id of a new snapshot is unknown to every process. *)
IdUnique ==
  [][\A id \in Ids : (now[id[1]].last < id[2] /\ now'[id[1]].last = id[2]) =>
       \A i \in P : /\ now[i].part[id] = None /\ disk[i].part[id] = None
                    /\ now[i].heard[id] = "nothing"]_vars

-----------------------------------------------------------------------------
(* Goals. In systems.txt these are invariants, and TLC must find a state that *)
(* breaks them.                                                               *)

HasMoneyInFlight(id) ==
  IsComplete(id) /\ \E c \in Channels : ChannelState(id, c) # {}

NeverCompleteWithMoneyInFlight == \A id \in Ids : ~HasMoneyInFlight(id)

NeverCompleteAfterACrash ==
  ~(crashed > 0 /\ \E id \in Ids : HasMoneyInFlight(id))

NeverTwoAtOnce ==
  ~\E i \in P : Cardinality({id \in Ids : now[i].part[id].state = "recording"}) > 1

NeverTwoComplete ==
  Cardinality({id \in Ids : IsComplete(id)}) < 2

NeverIncomplete ==
  \A id \in Ids : \A i \in Others(id[1]) : now[i].heard[id] # "INCOMPLETE"

NeverAborted ==
  \A id \in Ids : \A i \in Others(id[1]) : now[i].heard[id] # "ABORTED"

(* A marker has arrived before some of the messages that it counts. *)
NeverClosedByAMessage ==
  ~\E id \in Ids : \E c \in Channels :
     LET part == now[c[2]].part[id] IN
     /\ part.state = "recording"
     /\ part.announced[c[1]] # Unannounced
     /\ ~IsClosed(part, c[1])

(* Everything that was sent has been received, acknowledged and forgotten, and *)
(* all of this is on disk.                                                     *)
NeverAllForgotten ==
  ~(/\ SentByAll = Transfers
    /\ \E id \in Ids : HasMoneyInFlight(id)
    /\ \A c \in Channels :
         \A k \in 1..Len(disk[c[1]].log[c[2]]) : disk[c[1]].log[c[2]][k] = Forgotten)
=============================================================================
