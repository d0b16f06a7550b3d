package dev.highlander.postgres.internal.protocol;

import java.util.HashMap;
import java.util.Map;

/** What is really known about the holds of one connection, in true time; no mistake of a node changes it. */
final class SimTruth {
    private final Map<LockId, Long> grants = new HashMap<>();
    private final Map<Request.LockAndToken, Checked> terms;
    private final Map<LockId, Request.LockAndToken> announced = new HashMap<>();
    private SimServer.Backend backend;
    private long latestCheck = Long.MIN_VALUE / 2;

    /** The latest check that followed a term's {@code run} in the same session. */
    record Checked(long at, SimServer.Backend by) {}

    /** All connections of a process share {@code terms}. */
    SimTruth(Map<Request.LockAndToken, Checked> terms) {
        this.terms = terms;
    }

    /** The latest check that proves a term which began on this connection. */
    Checked latestCheck(Request.LockAndToken term) {
        Checked later = terms.get(term);
        return later != null && later.at > latestCheck ? later : new Checked(latestCheck, backend);
    }

    void connectedTo(SimServer.Backend session) {
        backend = session;
    }

    /** Its node has received what came of a request that it had sent at {@code asked}. */
    void received(Request request, Reply reply, long asked) {
        if (request instanceof Request.Beat && reply instanceof Reply.Checked checked && checked.good()) {
            latestCheck = Math.max(latestCheck, asked);
            announced.values().forEach(term -> terms.put(term, new Checked(asked, backend)));
        } else if (request instanceof Request.AnnounceTerms run && reply instanceof Reply.Applied) {
            run.terms().forEach(term -> announced.put(term.lock(), term));
        } else if (reply instanceof Reply.Acquired got) {
            for (LockId lock : got.locks()) {
                if (grants.put(lock, asked) != null) {
                    latestCheck = Math.max(latestCheck, asked); // it was ours before
                }
            }
        } else if (request instanceof Request.Clean || request instanceof Request.Unlock) {
            request.locks().forEach(grants::remove);
            request.locks().forEach(announced::remove);
        }
    }

    /** When the try was sent that this connection's hold of {@code lock} came of. */
    long grantedAt(LockId lock) {
        return grants.getOrDefault(lock, Long.MIN_VALUE / 2);
    }
}
