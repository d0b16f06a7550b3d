package dev.highlander.jdbc.internal.protocol;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Remembers which kinds of requests fail, and delays their next attempts. So a request that keeps failing neither floods the
 * server nor starves the others. Has no threads, no I/O and no clock.
 */
final class RequestBackoff {
    /** A single failure does not count, because its cause may be a broken connection that the next attempt replaces. */
    private static final int FAILURES_THAT_HINDER = 2;

    private final TableRules rules;
    private final Map<Class<? extends Request>, Setback> byKind = new HashMap<>();

    private static final class Setback {
        int failures;
        long retryAt;
        /** The keys of failed batches, the oldest failure first, each with the size of its next batch. */
        final Map<String, Integer> suspects = new LinkedHashMap<>();
    }

    RequestBackoff(TableRules rules) {
        this.rules = rules;
    }

    private static Class<? extends Request> kindOf(Request request) {
        return request instanceof Request.AboutTexts ? Request.AboutTexts.class : request.getClass();
    }

    void failed(Request request, boolean isRefused, long now) {
        Setback setback = byKind.computeIfAbsent(kindOf(request), _ -> new Setback());
        setback.failures++;
        setback.retryAt = now + (isRefused ? rules.backoff(setback.failures) : rules.pause(setback.failures));
        if (request instanceof Request.Batch batch) {
            setback.suspects.keySet().removeAll(batch.keys().keySet());
            batch.keys()
                    .keySet()
                    .forEach(key -> setback.suspects.put(key, (batch.keys().size() + 1) / 2));
        }
    }

    void succeeded(Request request) {
        Setback setback = byKind.get(kindOf(request));
        if (setback == null) {
            return;
        }
        if (request instanceof Request.Batch batch
                && setback.suspects.keySet().removeAll(batch.keys().keySet())) {
            setback.failures = 0;
        }
        if (setback.suspects.isEmpty()) {
            byKind.remove(kindOf(request));
        }
    }

    /** Forgets failed requests that were not repeated for a lease, because they are no longer needed. */
    void expire(long now) {
        byKind.values()
                .removeIf(setback -> now - setback.retryAt >= rules.lease().nanos());
    }

    void clear() {
        byKind.clear();
    }

    boolean allow(Class<? extends Request> kind, long now) {
        Setback setback = byKind.get(kind);
        return setback == null || now >= setback.retryAt;
    }

    /**
     * Picks the keys of the next request, if any may be sent. One locked row fails a whole batch, so a failed batch is halved
     * until that row is alone. Keys that have not failed go first.
     */
    <T> SortedMap<String, T> batch(Class<? extends Request> kind, SortedMap<String, T> all, long now) {
        Setback setback = byKind.get(kind);
        Map<String, Integer> suspects = setback == null ? Map.of() : setback.suspects;
        SortedMap<String, T> batch = new TreeMap<>();
        all.entrySet().stream()
                .filter(each -> !suspects.containsKey(each.getKey()))
                .limit(rules.batch(kind))
                .forEach(each -> batch.put(each.getKey(), each.getValue()));
        if (batch.isEmpty() && allow(kind, now)) {
            int size = rules.batch(kind);
            for (Map.Entry<String, Integer> suspect : suspects.entrySet()) {
                T value = all.get(suspect.getKey());
                if (value != null && batch.size() < Math.min(size, suspect.getValue())) {
                    size = Math.min(size, suspect.getValue());
                    batch.put(suspect.getKey(), value);
                }
            }
        }
        return batch;
    }

    /** The next moment after {@code now} when a delay ends. */
    long nextRetryAt(long now) {
        return byKind.values().stream()
                .mapToLong(setback -> setback.retryAt)
                .filter(at -> at > now)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    boolean areThereAny() {
        return !byKind.isEmpty();
    }

    /** Whether a request that is needed to take keys keeps failing. */
    boolean hinder() {
        return byKind.entrySet().stream()
                .anyMatch(each -> each.getKey() != Request.AboutTexts.class
                        && !Request.AboutCertificates.class.isAssignableFrom(each.getKey())
                        && each.getValue().failures >= FAILURES_THAT_HINDER);
    }
}
