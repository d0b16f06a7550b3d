package dev.highlander.internal.job.request;

import dev.highlander.Receipt;
import dev.highlander.Receipt.Outcome;
import dev.highlander.Request;
import dev.highlander.internal.job.RunNowHandler;
import dev.highlander.internal.job.RunNowMessage.Offer;
import dev.highlander.internal.job.RunNowMessage.Verdict;
import dev.highlander.internal.request.RequestFindings;
import dev.highlander.internal.request.Sentences;
import dev.highlander.lock.Key;
import java.util.List;
import java.util.Optional;

/** Puts the result of a request to run a job into words. There is no I/O. */
final class RunNowReceipts {
    private RunNowReceipts() {}

    /** {@code detail} is the problem of the store, if the verdict is about that. */
    static Receipt of(String job, String node, Verdict verdict, String detail) {
        String refuses = node + " refuses to run " + job + ", because ";
        String message = switch (verdict) {
            case BEGINS -> job + " begins on " + node + ".";
            case WAITS -> job + " begins on " + node + " when the present run has ended.";
            case ALREADY_WAITS -> job + " already waits on " + node + " for an earlier request. This one adds no run.";
            case NOT_HERE ->
                node + " is giving up the key, so " + job + " was not started. Ask again after the handover.";
            case EXPIRED -> "The request reached " + node + " too late, so " + job + " was not started. Ask again.";
            case NEEDS_RECORD -> refuses + "this program could not store the request. " + detail;
            case RECORD_NOT_FOUND ->
                refuses + "it does not find the stored request. Another request for this job has replaced it,"
                        + " or this program writes to another schema or directory.";
            case STORE_FAILED -> refuses + "it can't check the stored request. " + detail;
            case ONLY_STORED ->
                refuses + "it obeys only stored requests, and stores no records of jobs."
                        + " Ask on that node, or let the nodes store these records.";
            case NOT_FOR_ANYBODY ->
                refuses + "it stores no records of jobs, so nothing checks this program's right."
                        + " Let the nodes store these records, allow it with JobSpec.startedByAnybody()"
                        + " (in a job file: started-by-anybody), or ask from a node that has the job.";
            case OTHER_LOGIN ->
                refuses + "the request came from another login than its own, and it stores no records of jobs."
                        + " Ask on that node, or let the nodes store these records.";
        };
        return verdict.isAccepted()
                ? new Receipt(Outcome.DONE, message, List.of(), List.of(node), List.of(), List.of(), false)
                : failure(Outcome.NOT_DONE, message.strip(), List.of());
    }

    /** @param isWithdrawn whether it is certain that the request starts nothing */
    static Receipt silent(String job, String node, boolean isWithdrawn) {
        String message = node + " did not answer the request. "
                + (isWithdrawn
                        ? "The request is withdrawn, so " + job + " does not run for it."
                        : job + " may have begun, or may begin within half a minute. The history tells.");
        return new Receipt(
                isWithdrawn ? Outcome.NOT_DONE : Outcome.LATE,
                message,
                List.of(),
                List.of(),
                List.of(),
                List.of(node),
                false);
    }

    static Receipt noSuchJob(Request request, List<String> names) {
        String key = "The key " + request.name();
        String list = Sentences.list(names);
        return failure(
                Outcome.UNKNOWN_NAME,
                request.job()
                        .map(job -> key + " has no job " + job + ". It has: " + list + "."
                                + (names.size() > 1 ? Sentences.similar(job, names) : ""))
                        .orElse(key + " has several jobs, so name one of them: " + list + "."),
                List.of());
    }

    /** Says why no node has offered to run a job of {@code key}. */
    static Receipt noHolder(Key key, List<Offer> offers, RequestFindings findings) {
        List<String> silent = findings.silent();
        String nothing = ", so nothing was started.";
        if (findings.stood()) {
            return failure(Outcome.NOT_DONE, "The key " + key + " is paused" + nothing + " Resume it first.", silent);
        }
        if (!findings.isKnown()) {
            List<String> keys =
                    offers.stream().map(offer -> offer.key().toString()).toList();
            String hint = keys.isEmpty()
                    ? findings.similar()
                    : " A job has this name. Give its key too: " + Sentences.list(keys) + ".";
            return failure(Outcome.UNKNOWN_NAME, "No node that answers knows the key " + key + nothing + hint, silent);
        }
        Optional<String> holder = findings.holder();
        boolean hasJobs = offers.stream().anyMatch(offer -> RunNowHandler.isSame(offer.key(), key));
        String message;
        if (holder.isEmpty()) {
            message = "No node holds the key " + key + nothing + findings.hindrance();
        } else if (silent.contains(holder.get())) {
            message = holder.get() + " holds the key " + key + " and does not answer" + nothing;
        } else if (hasJobs) {
            message = holder.get() + " holds the key " + key + " and does not run its jobs at the moment" + nothing
                    + " It is settling or stopping, or has another version of the application. Ask again later.";
        } else {
            message = holder.get() + " runs no job with a schedule under the key " + key + nothing
                    + " Tasks, services and commands can't be started by a request.";
        }
        return failure(Outcome.NOT_DONE, message, silent);
    }

    static Receipt failure(Outcome outcome, String message, List<String> silent) {
        List<String> warnings = Sentences.silence(silent).stream().toList();
        return new Receipt(outcome, message, warnings, List.of(), List.of(), silent, false);
    }
}
