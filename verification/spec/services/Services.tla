------------------------------ MODULE Services ------------------------------
(***************************************************************************)
(* Services, each with its own database, exchange messages through a log   *)
(* and pin their databases at a consistent cut. Only durable state is      *)
(* modeled, and each action is one transaction. So the death of an         *)
(* instance, or its replacement by another one, needs no action. Records   *)
(* and confirmations may be lost, duplicated or reordered: they are sets,  *)
(* whose elements may be received at any time or never.                    *)
(***************************************************************************)
EXTENDS Integers, FiniteSets

CONSTANTS
  Services,
  Channels,    \* pairs of a sender and a receiver
  Messages,    \* the maximum number of messages per channel
  Snapshots,   \* the maximum number of snapshots
  Mistakes

VARIABLES
  control,     \* the number of snapshots started; all services see them in the same order
  announced,   \* by service: the newest snapshot that it has announced
  cut,         \* by service: the newest snapshot that it has cut for or skipped
  pinned,      \* by service: a pinned state that is not yet its cut, or None
  parts,       \* by service and snapshot: the pinned state, or None
  new,         \* by channel: the number of outbox rows that have no number yet
  sent,        \* by channel: the last number assigned
  deleted,     \* by channel: the last number whose row the sender has deleted
  received,    \* by channel: the last number that the receiver has recorded
  applied,     \* by channel: the number of messages applied
  carried,     \* by channel and number: the newest announced snapshot when the number was assigned
  records,     \* all messages sent: channel, number, and the sender's newest snapshot
  confirmations

vars ==
  <<control, announced, cut, pinned, parts, new, sent, deleted, received, applied, carried,
    records, confirmations>>

Pair == {<<"a", "b">>, <<"b", "a">>}
Ring == {<<"a", "b">>, <<"b", "c">>, <<"c", "a">>}

None == [none |-> TRUE]
Numbers == 1 .. Messages
From(s) == {c \in Channels : c[1] = s}
To(s) == {c \in Channels : c[2] = s}
Max(a, b) == IF a > b THEN a ELSE b

Init ==
  /\ control = 0
  /\ announced = [s \in Services |-> 0]
  /\ cut = [s \in Services |-> 0]
  /\ pinned = [s \in Services |-> None]
  /\ parts = [s \in Services |-> [k \in 1 .. Snapshots |-> None]]
  /\ new = [c \in Channels |-> 0]
  /\ sent = [c \in Channels |-> 0]
  /\ deleted = [c \in Channels |-> 0]
  /\ received = [c \in Channels |-> 0]
  /\ applied = [c \in Channels |-> 0]
  /\ carried = [c \in Channels |-> [n \in Numbers |-> 0]]
  /\ records = {}
  /\ confirmations = {}

(***************************************************************************)
(* Messages.                                                               *)
(***************************************************************************)

\* The service's own transaction, which never has to wait for the relay.
Write(c) ==
  /\ new[c] + sent[c] < Messages
  /\ new' = [new EXCEPT ![c] = @ + 1]
  /\ UNCHANGED
       <<control, announced, cut, pinned, parts, sent, deleted, received, applied, carried, records,
         confirmations>>

\* The relay assigns the next number, but never between an announcement and its cut.
Number(c) ==
  /\ new[c] > 0
  /\ announced[c[1]] = cut[c[1]]
  /\ new' = [new EXCEPT ![c] = @ - 1]
  /\ sent' = [sent EXCEPT ![c] = @ + 1]
  \* With the mistake, the newest snapshot is read too early, before the number is committed.
  /\ \E k \in IF "read before the commit" \in Mistakes
               THEN 0 .. announced[c[1]]
               ELSE {announced[c[1]]} :
       carried' = [carried EXCEPT ![c][sent[c] + 1] = k]
  /\ UNCHANGED
       <<control, announced, cut, pinned, parts, deleted, received, applied, records, confirmations>>

\* Any numbered row that still exists may be sent, and sent again. It carries the number of the newest
\* snapshot, either from when the row was numbered or from when it is sent. Both are safe.
Send(c, n) ==
  /\ deleted[c] < n /\ n <= sent[c]
  /\ \E k \in {carried[c][n], announced[c[1]]} :
       records' = records \cup {[channel |-> c, number |-> n, snapshot |-> k]}
  /\ UNCHANGED
       <<control, announced, cut, pinned, parts, new, sent, deleted, received, applied, carried,
         confirmations>>

\* A receiver cuts first if the message carries a newer snapshot. It accepts only the next number.
Receive(r) ==
  LET c == r.channel IN
  /\ r.snapshot <= cut[c[2]] \/ "applied before the cut" \in Mistakes
  /\ \/ r.number = received[c] + 1
     \/ "newer than the last" \in Mistakes /\ r.number > received[c]
  /\ received' = [received EXCEPT ![c] = r.number]
  /\ applied' = [applied EXCEPT ![c] = @ + 1]
  /\ UNCHANGED
       <<control, announced, cut, pinned, parts, new, sent, deleted, carried, records, confirmations>>

Confirm(c) ==
  /\ received[c] > 0
  /\ confirmations' =
       confirmations
         \cup {[channel |-> c, number |-> received[c], snapshot |-> announced[c[2]]]}
  /\ UNCHANGED
       <<control, announced, cut, pinned, parts, new, sent, deleted, received, applied, carried, records>>

\* Confirmed rows are deleted. Like a message, a confirmation with a newer snapshot must wait for the cut.
Delete(m) ==
  LET c == m.channel IN
  /\ m.snapshot <= cut[c[1]] \/ "confirmed before the cut" \in Mistakes
  /\ m.number > deleted[c]
  /\ deleted' = [deleted EXCEPT ![c] = m.number]
  /\ UNCHANGED
       <<control, announced, cut, pinned, parts, new, sent, received, applied, carried, records,
         confirmations>>

DeleteByAge(c) ==
  /\ "deleted by age" \in Mistakes
  /\ deleted[c] < sent[c]
  /\ deleted' = [deleted EXCEPT ![c] = @ + 1]
  /\ UNCHANGED
       <<control, announced, cut, pinned, parts, new, sent, received, applied, carried, records,
         confirmations>>

(***************************************************************************)
(* Cuts.                                                                   *)
(***************************************************************************)

Begin ==
  /\ control < Snapshots
  /\ control' = control + 1
  /\ UNCHANGED
       <<announced, cut, pinned, parts, new, sent, deleted, received, applied, carried, records,
         confirmations>>

\* Announces all snapshots started so far: one cut serves them all.
Announce(s) ==
  /\ announced[s] < control
  /\ announced' = [announced EXCEPT ![s] = control]
  /\ pinned' = [pinned EXCEPT ![s] = None]
  /\ UNCHANGED
       <<control, cut, parts, new, sent, deleted, received, applied, carried, records, confirmations>>

\* The pinned state counts for all snapshots announced so far, but not for later ones.
State(s) ==
  [none |-> FALSE,
   newest |-> announced[s],
   new |-> [c \in From(s) |-> new[c]],
   sent |-> [c \in From(s) |-> sent[c]],
   deleted |-> [c \in From(s) |-> deleted[c]],
   received |-> [c \in To(s) |-> received[c]],
   applied |-> [c \in To(s) |-> applied[c]]]

Pin(s) ==
  /\ cut[s] < announced[s]
  /\ pinned[s] = None
  /\ pinned' = [pinned EXCEPT ![s] = State(s)]
  /\ UNCHANGED
       <<control, announced, cut, parts, new, sent, deleted, received, applied, carried, records,
         confirmations>>

\* The pinned state becomes the cut. Snapshots that were skipped in the meantime stay void.
Cut(s) ==
  /\ pinned[s] # None
  /\ LET newest == pinned[s].newest IN
     /\ parts' =
          [parts EXCEPT
            ![s] = [k \in 1 .. Snapshots |->
              IF k <= newest /\ (cut[s] < k \/ ("void as valid" \in Mistakes /\ @[k] = None))
              THEN pinned[s] ELSE @[k]]]
     /\ cut' = [cut EXCEPT ![s] = Max(@, newest)]
  /\ pinned' = [pinned EXCEPT ![s] = None]
  /\ UNCHANGED
       <<control, announced, new, sent, deleted, received, applied, carried, records, confirmations>>

\* A service that cannot wait for a cut skips it: the snapshots up to that cut are void, and work continues.
\* A relay that takes over does the same. The instance that was cutting may still continue.
Skip(s) ==
  /\ \E k \in cut[s] + 1 .. control :
       /\ cut' = [cut EXCEPT ![s] = k]
       /\ announced' = [announced EXCEPT ![s] = Max(@, k)]
  /\ UNCHANGED
       <<control, pinned, parts, new, sent, deleted, received, applied, carried, records,
         confirmations>>

Next ==
  \/ Begin
  \/ \E s \in Services : Announce(s) \/ Pin(s) \/ Cut(s) \/ Skip(s)
  \/ \E c \in Channels :
       \/ Write(c) \/ Number(c) \/ Confirm(c) \/ DeleteByAge(c)
       \/ \E n \in Numbers : Send(c, n)
  \/ \E r \in records : Receive(r)
  \/ \E m \in confirmations : Delete(m)

Spec == Init /\ [][Next]_vars

(***************************************************************************)
(* Laws.                                                                   *)
(***************************************************************************)

Complete(k) == \A s \in Services : parts[s][k] # None

\* If a message was received in the receiver's state, it was sent in the sender's state.
NoOrphan ==
  \A k \in 1 .. Snapshots : Complete(k) =>
    \A c \in Channels : parts[c[2]][k].received[c] <= parts[c[1]][k].sent[c]

\* If a message was deleted in the sender's state, it was received in the receiver's state.
NoHole ==
  \A k \in 1 .. Snapshots : Complete(k) =>
    \A c \in Channels : parts[c[1]][k].deleted[c] <= parts[c[2]][k].received[c]

\* Each message is applied once, so what is in flight follows from the numbers.
AppliedOnce == \A c \in Channels : applied[c] = received[c]

\* Every deleted message has arrived.
NothingLost == \A c \in Channels : deleted[c] <= received[c]
=============================================================================
