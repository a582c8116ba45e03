----------------------------- MODULE Compaction -----------------------------
(* The copy of a compacted partition. Each attempt at a cut reads the partition's
   end, copies up to that end, and reads the end again. A failed attempt keeps
   what it has copied. The producer and the cleaner can act between any two steps. *)
EXTENDS Naturals, Sequences, FiniteSets
CONSTANTS Keys, MaxRecords, Mistake
VARIABLES log,       \* every record that was ever written
          present,   \* the offsets that the cleaner has left
          phase,
          end,       \* the partition's end in round 1
          position,  \* the last offset that the copy has passed
          copied,    \* the offsets in the copy
          sawGap,    \* whether this attempt has passed a missing offset
          recount    \* how far the second count has come, and its result

backup == <<phase, end, position, copied, sawGap, recount>>
Zero == [position |-> 0, records |-> 0]

Init == /\ log = <<>> /\ present = {}
        /\ phase = "round 1" /\ end = 0 /\ position = 0 /\ copied = {}
        /\ sawGap = FALSE /\ recount = Zero

OfKey(offsets, key) == {i \in offsets : log[i].key = key}

Write == /\ Len(log) < MaxRecords
         /\ \E record \in [key : Keys, isTombstone : BOOLEAN] : log' = Append(log, record)
         /\ present' = present \cup {Len(log) + 1}
         /\ UNCHANGED backup

\* The cleaner works from the start of the log, so it removes a key's oldest record.
Clean(i) == LET others == OfKey(present, log[i].key) \ {i} IN
            /\ \A j \in others : j > i
            /\ others # {} \/ log[i].isTombstone
            /\ present' = present \ {i}
            /\ UNCHANGED <<log, backup>>

-----------------------------------------------------------------------------
Round1 == /\ phase = "round 1"
          /\ phase' = "copy" /\ end' = Len(log) /\ sawGap' = FALSE /\ recount' = Zero
          /\ UNCHANGED <<position, copied>>

Copy == /\ phase = "copy" /\ position < end
        /\ position' = position + 1
        /\ copied' = copied \cup ({position + 1} \cap present)
        /\ sawGap' = (sawGap \/ position + 1 \notin present)
        /\ UNCHANGED <<phase, end, recount>>

EndCopy == /\ phase = "copy" /\ position = end
           /\ phase' = IF sawGap /\ Mistake # "not-counted-again" THEN "count" ELSE "round 2"
           /\ UNCHANGED <<end, position, copied, sawGap, recount>>

Count == /\ phase = "count" /\ recount.position < end
         /\ recount' = [position |-> recount.position + 1,
                        records |-> recount.records + Cardinality({recount.position + 1} \cap present)]
         /\ UNCHANGED <<phase, end, position, copied, sawGap>>

EndCount == /\ phase = "count" /\ recount.position = end
            /\ IF recount.records = Cardinality(copied)
               THEN phase' = "round 2" /\ UNCHANGED <<position, copied>>
               ELSE phase' = "round 1" /\ position' = 0 /\ copied' = {}
            /\ UNCHANGED <<end, sawGap, recount>>

\* With the mistake, round 2 has passed right after round 1, before the copy.
Round2 == /\ phase = "round 2"
          /\ phase' = IF Len(log) = end \/ Mistake = "copied-after-the-cut" THEN "accepted" ELSE "round 1"
          /\ UNCHANGED <<end, position, copied, sawGap, recount>>

Next == \/ Write
        \/ \E i \in present : Clean(i)
        \/ (Round1 \/ Copy \/ EndCopy \/ Count \/ EndCount \/ Round2) /\ UNCHANGED <<log, present>>

-----------------------------------------------------------------------------
\* The records whose values a consumer has after reading these offsets.
Values(offsets) == {i \in offsets : ~log[i].isTombstone /\ \A j \in OfKey(offsets, log[i].key) : j <= i}

HasEachValueAtTheCut == phase = "accepted" => Values(copied) = Values(1..end)

\* TLC must refute this, with a copy that has a gap, and a value that Kafka no longer has.
NeverCleanedMeanwhile == ~(phase = "accepted" /\ copied # 1..end /\ Values(copied) \ present # {})
=============================================================================
