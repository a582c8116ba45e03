------------------------------ MODULE Cutline ------------------------------
(***************************************************************************)
(* Processes that crash, their disks, and a network that loses, duplicates *)
(* and reorders entries.                                                   *)
(***************************************************************************)
EXTENDS Process

CONSTANTS
  Transfers,  \* the maximum number of transfers
  Crashes,    \* the maximum number of crashes
  Deadlines,  \* whether deadlines may pass; since there is no clock, they pass at any time
  GiveUps     \* whether a member may reach a limit and give up

VARIABLES
  now,      \* the current state of each process
  disk,     \* the last committed state of each process
  wire,     \* all entries ever sent
  crashed   \* the number of crashes so far

vars == <<now, disk, wire, crashed>>

Init ==
  /\ now = [i \in P |-> Fresh]
  /\ disk = [i \in P |-> Fresh]
  /\ wire = {}
  /\ crashed = 0

(* An entry that was once sent stays on the wire, and may be received at any    *)
(* time, many times or never. This covers delay, reordering, duplication, loss, *)
(* and everything sent again after a reconnect, without extra actions.          *)
Emitted(i, b) ==
  UNION {{[from |-> i, to |-> j, number |-> k, entry |-> b.log[j][k]] :
            k \in {m \in 1..Len(b.log[j]) : b.log[j][m] # Forgotten}} : j \in P}

(* A change is not durable at once, and no entry leaves a process before the   *)
(* change that caused it is durable. Once no more crashes can follow, the time *)
(* of a commit makes no difference: an entry that leaves late looks the same   *)
(* as one that is delayed on the wire. So from then on, every change is        *)
(* committed immediately, which saves most of the states.                      *)
Does(i, b) ==
  LET commits == crashed = Crashes IN
  /\ now' = [now EXCEPT ![i] = b]
  /\ disk' = IF commits THEN [disk EXCEPT ![i] = b] ELSE disk
  /\ wire' = IF commits \/ Planted("emit before durable") THEN wire \cup Emitted(i, b) ELSE wire
  /\ UNCHANGED crashed

-----------------------------------------------------------------------------

RECURSIVE Sum(_, _)
Sum(f, S) == IF S = {} THEN 0 ELSE LET x == CHOOSE x \in S : TRUE IN f[x] + Sum(f, S \ {x})

SentByAll == Sum([i \in P |-> Sum(now[i].sent, P)], P)

Transfer(i) ==
  /\ now[i].balance > 0
  /\ SentByAll < Transfers
  /\ \E j \in Others(i) : Does(i, Send(now[i], j))

Begin(i) ==
  /\ i \in Initiators
  /\ now[i].last < Snapshots
  /\ Does(i, Initiate(now[i], i))

Expire(i) ==
  /\ Deadlines
  /\ \E id \in Ids :
       /\ id[1] = i
       /\ IsUndecided(now[i], id)
       /\ Does(i, Decide(now[i], i, id, "INCOMPLETE"))

Bound(i) ==
  /\ GiveUps
  /\ \E id \in Ids :
       /\ id[1] # i
       /\ now[i].part[id].state = "recording"
       /\ Does(i, GiveUp(now[i], i, id))

(* Whether a process accepts an entry: on a FIFO channel only the next one, on *)
(* other channels any new one, and never the same one twice.                   *)
IsAwaited(packet) ==
  LET had == now[packet.to].received[packet.from] IN
  \/ /\ packet.number \notin had
     /\ \/ ~Fifo
        \/ 1..(packet.number - 1) \subseteq had
        \/ Planted("marker overtakes") /\ packet.entry.kind = "marker"
  \/ packet.number \in had /\ Planted("no deduplication")

Receive(i) ==
  \E packet \in wire : \E willing \in (IF GiveUps THEN BOOLEAN ELSE {TRUE}) :
    /\ packet.to = i
    /\ IsAwaited(packet)
    /\ willing \/ packet.entry.kind \in {"message", "marker"}
    /\ Does(i, Arrived(now[i], i, packet.from, packet.number, packet.entry, willing))

(* The receiver acknowledges what it has on disk. Acknowledgements are not on *)
(* the wire: one that is late, lost or duplicated has the same effect as one  *)
(* that has not been sent yet.                                                *)
Acknowledge(i) ==
  \E j \in Others(i) :
    LET told == IF Planted("acknowledged before durable") THEN now[j].received[i] ELSE disk[j].received[i]
        kept == Forget(now[i].log[j], told)
    IN kept # now[i].log[j] /\ Does(i, [now[i] EXCEPT !.log[j] = kept])

(* Writes all changes since the last commit as one batch. Only then are the *)
(* new entries sent.                                                        *)
Commit(i) ==
  /\ disk[i] # now[i]
  /\ disk' = [disk EXCEPT ![i] = now[i]]
  /\ wire' = wire \cup Emitted(i, now[i])
  /\ UNCHANGED <<now, crashed>>

CommitBalance(i) ==
  /\ Planted("balance apart from cursor")
  /\ disk[i].balance # now[i].balance
  /\ disk' = [disk EXCEPT ![i].balance = now[i].balance]
  /\ UNCHANGED <<now, wire, crashed>>

Recovered(b) ==
  [b EXCEPT
    !.last = IF Planted("ids reused") THEN 0 ELSE @,
    !.part = IF Planted("recording not durable")
             THEN [id \in Ids |->
                    IF @[id].state = "recording"
                    THEN [@[id] EXCEPT !.recorded = [j \in P |-> <<>>]]
                    ELSE @[id]]
             ELSE @]

(* The process dies and restarts at once. Downtime need not be modeled, since  *)
(* entries may wait on the wire for any length of time.                        *)
Crash(i) ==
  /\ crashed < Crashes
  /\ now[i] # Recovered(disk[i])
  /\ crashed' = crashed + 1
  /\ now' = [now EXCEPT ![i] = Recovered(disk[i])]
  /\ UNCHANGED <<disk, wire>>

Next ==
  \E i \in P :
    \/ Transfer(i) \/ Begin(i) \/ Receive(i) \/ Acknowledge(i) \/ Expire(i) \/ Bound(i)
    \/ Commit(i) \/ CommitBalance(i) \/ Crash(i)

=============================================================================
