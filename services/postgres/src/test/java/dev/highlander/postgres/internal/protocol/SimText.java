package dev.highlander.postgres.internal.protocol;

import java.util.List;

/** Requests and replies, short enough for a timeline. */
final class SimText {
    private SimText() {}

    static String of(Request request) {
        if (request instanceof Request.Try attempt) {
            return "try " + keys(attempt.locks());
        }
        if (request instanceof Request.Read read) {
            return "read " + keys(read.locks());
        }
        if (request instanceof Request.IssueTokens begin) {
            return "begin " + keys(begin.locks());
        }
        if (request instanceof Request.AnnounceTerms run) {
            return "run "
                    + keys(run.terms().stream().map(Request.LockAndToken::lock).toList());
        }
        if (request instanceof Request.Clean clean) {
            return "clean "
                    + keys(clean.terms().stream()
                            .map(Request.LockAndToken::lock)
                            .toList());
        }
        if (request instanceof Request.Back back) {
            return "back " + keys(back.locks());
        }
        if (request instanceof Request.Open) {
            return "open";
        }
        if (request instanceof Request.Ask) {
            return "ask";
        }
        return request instanceof Request.Unlock unlock ? "unlock " + keys(unlock.locks()) : "beat";
    }

    static String of(Reply reply) {
        if (reply instanceof Reply.Acquired got) {
            return "got " + keys(List.copyOf(got.locks()));
        }
        if (reply instanceof Reply.Began began) {
            return "token " + began.tokens().values();
        }
        if (reply instanceof Reply.NotNow) {
            return "not now";
        }
        return reply instanceof Reply.Applied did ? "did " + keys(List.copyOf(did.locks())) : "good";
    }

    private static String keys(List<LockId> locks) {
        return locks.stream().map(lock -> "#" + lock.objId()).toList().toString();
    }
}
