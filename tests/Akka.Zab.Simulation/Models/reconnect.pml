/* A client pipelines writes and loses connections. Each write must take effect once, in order and without a gap, and
   get its own result. Its outcome may be unknown only after an eviction, a snapshot or a refusal that was not logged.
   The transaction log is the committed one; election.pml covers a change of leader. */
#include "common.h"
#define WRITES 4
#define CONNECTIONS 3
#define UNKNOWN 255
#define IsMark(xid) (xid % 2 == 1)

mtype = { NONE, EVICTS_LAST_XID, IGNORES_SNAPSHOT, MARK_ACKNOWLEDGES_ALL, NO_FENCE };
mtype = { READY, DETACHED, RECOVERING };
typedef Txn { byte connection, xid, call };                /* a reattachment has xid 0 */
chan requests[CONNECTIONS] = [WRITES] of { byte, byte };   /* xid, call */
chan replies = [WRITES] of { byte };                       /* zxid */

Txn txns[WRITES + CONNECTIONS];                            /* the servers */
byte zxid, owner, lastValidated, lastLogged;
bool mayBeUnknown;
mtype state = READY;                                       /* the client; calls after done, up to sent, are in flight */
byte current, done, sent, seen, xidOf[WRITES + 1], seenAt[WRITES + 1];
byte lastSent, markInFlight;                               /* WriteXids */
byte lost, lastXid = UNKNOWN, firstXid, resultOf[WRITES + 1];  /* LostRequests */
byte snapshot, evicted, from;                              /* choices within a step */
hidden byte x, c, z, tableConnection, tableXid, lastMark, dropped, found;

inline Send() {
    sent++;
    lastSent = (lastSent | 1) + (markInFlight == 0 -> 2 : 1);
    When(IsMark(lastSent), markInFlight = lastSent);
    xidOf[sent] = lastSent; seenAt[sent] = seen;
    requests[current] ! lastSent, sent
}

inline Validate(isLogged) {
    requests[from] ? x, c;
    assert(c > lastLogged && c <= lastValidated + 1);
    lastValidated = Max(lastValidated, c);
    if
    :: isLogged -> zxid++; txns[zxid].connection = from; txns[zxid].xid = x; txns[zxid].call = c; lastLogged = c
    :: else -> mayBeUnknown = true
    fi;
    When(from == current && state == READY, replies ! zxid);
    from = 0
}

/* The ResultTable of a replica that started from a snapshot, and has evicted the results up to a zxid. */
inline BuildTable() {
    tableConnection = UNKNOWN; tableXid = 0; lastMark = 0; dropped = Max(snapshot, evicted);
    for (z : snapshot + 1 .. zxid) {
        if
        :: txns[z].xid > 0 && !(Mutated(EVICTS_LAST_XID) && z <= evicted) ->
            When(txns[z].connection != tableConnection,
                tableConnection = txns[z].connection; lastMark = 0; dropped = Max(dropped, z - 1));
            When(IsMark(txns[z].xid),
                dropped = Max(dropped, (Mutated(MARK_ACKNOWLEDGES_ALL) -> z - 1 : lastMark)); lastMark = z);
            tableXid = txns[z].xid
        :: else
        fi
    }
    skip
}

/* ResultTable.Read with one result in a page, and LostRequests.Learn. */
inline ReadPage() {
    found = 0;
    if
    :: tableConnection == lost ->
        lastXid = Min(lastXid, tableXid);
        for (z : dropped + 1 .. zxid) {
            When(txns[z].xid >= firstXid, found++; When(found == 1, x = z))
        }
        for (c : done + 1 .. sent) { When(found > 0 && xidOf[c] == txns[x].xid, resultOf[c] = txns[x].call) }
        When(found > 1, firstXid = txns[x].xid + 1)
    :: else -> When(seenAt[done + 1] >= snapshot || Mutated(IGNORES_SNAPSHOT), lastXid = 0)
    fi
}

/* LostRequests.Decide and RequestPipeline.Settle. The calls after done are sent again. */
inline Settle() {
    for (c : done + 1 .. sent) {
        if
        :: resultOf[c] > 0 -> assert(resultOf[c] == c && done == c - 1); done++
        :: resultOf[c] == 0 && xidOf[c] <= lastXid -> assert(mayBeUnknown); done++
        :: else
        fi;
        resultOf[c] = 0; xidOf[c] = 0; seenAt[c] = 0
    }
    When(lastXid == UNKNOWN, done = WRITES);
    sent = done; lastXid = UNKNOWN; firstXid = 0; lost = 0; state = READY
}

inline Lose() {
    When(state == READY && done < sent, lost = current; firstXid = xidOf[done + 1]);
    state = DETACHED; lastSent = 0; markInFlight = 0;
    do :: replies ? [_] -> replies ? _ :: else -> break od;
    current++
}

active proctype Session() {
    do
    :: d_step { state == READY && sent < WRITES -> Send() }
    /* SessionOwners admits only the owner's writes. Any of them may be a refusal that is not logged. */
    :: atomic {
        if
        :: len(requests[owner]) > 0 -> from = owner
        :: Mutated(NO_FENCE) && len(requests[0]) > 0 -> from = 0
        fi;
        if :: d_step { Validate(true) } :: d_step { Validate(false) } fi }
    :: d_step {
        replies ? seen -> done++;
        When(xidOf[done] == markInFlight, markInFlight = 0);
        xidOf[done] = 0; seenAt[done] = 0 }
    :: d_step { state != DETACHED && current < CONNECTIONS - 1 -> Lose() }
    /* The reattachment is logged, and the new server applies it. */
    :: d_step { state == DETACHED -> zxid++; owner = current; seen = zxid; state = (done < sent -> RECOVERING : READY) }
    :: atomic {
        state == RECOVERING ->
        select (snapshot : 0 .. zxid);
        select (evicted : snapshot .. zxid);
        d_step {
            When(snapshot > seenAt[done + 1] || evicted > snapshot, mayBeUnknown = true);
            BuildTable(); ReadPage();
            if :: found <= 1 -> Settle() :: else fi;
            snapshot = 0; evicted = 0 } }
    :: timeout -> assert(done == WRITES); break
    od
}
