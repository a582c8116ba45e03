------------------------------- MODULE Backup -------------------------------
(* One attempt to back up databases and Kafka while an application uses them.
   The attempt reads the databases and partitions in two rounds, and the groups
   once in between. It is accepted if the two rounds agree.
   A check that fails is a step that can't be taken.

   The application takes any MaxSteps steps, in any order. It has one
   transaction in each database, and one in Kafka. *)
EXTENDS Naturals, Sequences
CONSTANTS Databases, Partitions, Groups, MaxSteps, Mistake
VARIABLES history,  \* every state that the servers have been in
          done,     \* how many readings of each source are done
          cut,      \* each source's position in round 1
          lsn       \* what each database's WAL contained at its insert LSN

Sources == Databases \cup Partitions \cup Groups
now == history[Len(history)]

Init ==
  /\ history = <<[wal     |-> [d \in Databases |-> "nothing"],
                  visible |-> [d \in Databases |-> "nothing"],
                  log     |-> [p \in Partitions |-> <<>>],
                  offset  |-> [g \in Groups |-> 0],
                  outcome |-> "open",  \* of the Kafka transaction
                  pending |-> {}]>>    \* the partitions and groups that await its outcome
  /\ done = [s \in Sources |-> 0]
  /\ cut = [s \in Sources |-> IF s \in Databases THEN "nothing" ELSE 0]
  /\ lsn = [d \in Databases |-> "nothing"]

-----------------------------------------------------------------------------
\* The application and its servers

Become(state) == history' = Append(history, state)

\* A commit is in the WAL before it's visible.
UseDatabase(d) ==
  \/ now.wal[d] = "nothing" /\ Become([now EXCEPT !.wal[d] = "prepared", !.visible[d] = "prepared"])
  \/ now.wal[d] # "committed" /\ Become([now EXCEPT !.wal[d] = "committed"])
  \/ now.wal[d] # now.visible[d] /\ Become([now EXCEPT !.visible[d] = now.wal[d]])

\* Kafka decides a transaction first, and then tells each partition and group separately.
Decide == /\ now.outcome = "open" /\ now.pending # {}
          /\ \E o \in {"committed", "aborted"} : Become([now EXCEPT !.outcome = o])
CanJoin(s) == now.outcome = "open" /\ s \notin now.pending
CanLeave(s) == now.outcome # "open" /\ s \in now.pending

UsePartition(p) ==
  \/ Become([now EXCEPT !.log[p] = Append(@, "plain")])
  \/ CanJoin(p) /\ Become([now EXCEPT !.log[p] = Append(@, "transactional"), !.pending = @ \cup {p}])
  \/ CanLeave(p) /\ Become([now EXCEPT !.log[p] = Append(@, "control"), !.pending = @ \ {p}])

DecidedOffset(state, g) ==
  state.offset[g] + (IF g \in state.pending /\ state.outcome = "committed" THEN 1 ELSE 0)

UseGroup(g) ==
  \/ g \notin now.pending /\ Become([now EXCEPT !.offset[g] = @ + 1])
  \/ CanJoin(g) /\ Become([now EXCEPT !.pending = @ \cup {g}])
  \/ CanLeave(g) /\ Become([now EXCEPT !.offset[g] = DecidedOffset(now, g), !.pending = @ \ {g}])

Work == /\ Len(history) <= MaxSteps
        /\ \/ \E d \in Databases : UseDatabase(d)
           \/ \E p \in Partitions : UsePartition(p)
           \/ \E g \in Groups : UseGroup(g)
           \/ Decide
        /\ UNCHANGED <<done, cut, lsn>>

-----------------------------------------------------------------------------
\* The backup. Each OTHER is the real protocol.

Round1(s) ==
  IF s \in Databases THEN CASE Mistake = "lsn-before-snapshot" -> <<"lsn", "snapshot">>
                            [] OTHER -> <<"snapshot", "lsn">>
  ELSE IF s \in Partitions THEN CASE Mistake = "high-watermarks-twice" -> <<"high watermark">>
                                  [] OTHER -> <<"last stable offset">>
  ELSE <<"group offset">>

Round2(s) ==
  IF s \in Databases THEN CASE Mistake = "databases-read-once" -> <<"prepared">>
                            [] Mistake = "prepared-checked-last" -> <<"snapshot", "prepared">>
                            [] OTHER -> <<"prepared", "snapshot">>
  ELSE IF s \in Partitions THEN CASE Mistake = "partitions-read-once" -> <<>>
                                  [] Mistake = "stable-offsets-twice" -> <<"last stable offset">>
                                  [] OTHER -> <<"high watermark">>
  ELSE <<>>

Readings(s) == Round1(s) \o Round2(s)
InRound1(s) == done[s] < Len(Round1(s))
IsDone(s) == done[s] = Len(Readings(s))

\* A reading starts only when all readings of earlier phases have finished.
Phase(s) == IF s \in Groups THEN CASE Mistake = "groups-read-first" -> 0
                                   [] Mistake = "groups-read-last" -> 4
                                   [] OTHER -> 2
            ELSE IF InRound1(s) THEN 1 ELSE 3
Barrier(s) == Mistake = "no-barrier" \/ \A other \in Sources : IsDone(other) \/ Phase(other) >= Phase(s)

\* Round 1 saves a position. Round 2 must find the same one.
Found(s, position) == /\ IF InRound1(s) THEN cut' = [cut EXCEPT ![s] = position]
                                        ELSE cut[s] = position /\ UNCHANGED cut
                      /\ UNCHANGED lsn

LastStableOffset(p) ==
  IF p \in now.pending THEN (CHOOSE i \in DOMAIN now.log[p] : now.log[p][i] = "transactional") - 1
                       ELSE Len(now.log[p])

Read(s) ==
  /\ ~IsDone(s)
  /\ Barrier(s)
  /\ LET what == Readings(s)[done[s] + 1] IN
     CASE what = "snapshot" -> Found(s, IF now.visible[s] = "committed" THEN "committed" ELSE "nothing")
       [] what = "lsn" -> lsn' = [lsn EXCEPT ![s] = now.wal[s]] /\ UNCHANGED cut
       [] what = "prepared" -> now.visible[s] # "prepared" /\ UNCHANGED <<cut, lsn>>
       [] what = "last stable offset" -> Found(s, LastStableOffset(s))
       [] what = "high watermark" -> Found(s, Len(now.log[s]))
       [] what = "group offset" -> /\ s \notin now.pending \/ Mistake = "pending-offsets-ignored"
                                   /\ Found(s, now.offset[s])
  /\ done' = [done EXCEPT ![s] = @ + 1]
  /\ UNCHANGED history

Next == Work \/ \E s \in Sources : Read(s)
Accepted == \A s \in Sources : IsDone(s)

-----------------------------------------------------------------------------
\* The law and the goal

Committed(state, p) == {i \in DOMAIN state.log[p] :
  state.log[p][i] = "plain" \/ (state.log[p][i] = "transactional" /\ state.outcome = "committed")}

\* Records are copied with read_committed, at any time after the attempt.
Copied(p) == Committed(now, p) \cap 1..cut[p]

\* A crash may keep or lose a commit that isn't visible yet. It keeps prepared
\* transactions. Kafka finishes a decided transaction, and aborts an open one.
DataAt(t, restored) ==
  /\ \A d \in Databases : restored[d] \in {history[t].visible[d], history[t].wal[d]}
  /\ \A p \in Partitions : Copied(p) = Committed(history[t], p)

\* Two groups may be read at different instants, but the data is the same at both.
\* So no work that a backup contains lies between these instants.
CrashCouldLeave(restored) ==
  LET instants == {t \in DOMAIN history : DataAt(t, restored)} IN
  /\ instants # {}
  /\ \A g \in Groups : \E t \in instants : cut[g] = DecidedOffset(history[t], g)

\* The law covers both ways to restore databases: from dumps, and to LSNs.
CrashConsistent == Accepted => CrashCouldLeave(cut) /\ CrashCouldLeave(lsn)

\* TLC must refute this, with a backup that has a commit and an unconsumed record.
NeverInFlight == ~ /\ Accepted
                   /\ \E d \in Databases : cut[d] = "committed"
                   /\ \E p \in Partitions, g \in Groups : \E i \in Copied(p) : i > cut[g]
=============================================================================
