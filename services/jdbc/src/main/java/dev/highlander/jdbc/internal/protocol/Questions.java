package dev.highlander.jdbc.internal.protocol;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The questions of callers that wait for the connection, such as reads of notes and reservations. Part of a {@link TableProtocol}. */
final class Questions {

    private final Map<Long, Request> waiting = new LinkedHashMap<>();

    /** After a load, other requests have the connection for as long as the load took, at most for a poll. */
    private long loadAt;

    /** Whether a listener wants the notes. */
    private boolean recalls;

    private boolean awaitsNotes;

    void add(Request.Question question) {
        waiting.put(question.number(), question);
    }

    /** The oldest question that may be sent. If a heartbeat is due on which a child depends, those that may be slow have to wait. */
    @Nullable
    Request next(boolean beatsFirst, long now) {
        for (Request question : waiting.values()) {
            if (beatsFirst && question instanceof Request.AboutReservations) {
                continue;
            }
            if (!(question instanceof Request.Load)) {
                return question;
            }
            if (!beatsFirst && now >= loadAt) {
                return new Request.Load(Collections.max(loads())); // one read answers all of them
            }
        }
        return null;
    }

    void delayLoads(long until) {
        loadAt = until;
    }

    long wakeAt() {
        return waiting.isEmpty() ? Long.MAX_VALUE : loadAt;
    }

    /** A load that was asked for after the request was sent needs a read of its own, or it could miss a write. */
    List<Action.Answer> answer(Request.Question sent, Reply reply) {
        List<Long> numbers = sent instanceof Request.Load ? loads() : List.of(sent.number());
        return answer(numbers.stream().filter(number -> number <= sent.number()).toList(), reply);
    }

    private List<Action.Answer> answer(List<Long> numbers, Reply reply) {
        numbers.forEach(waiting::remove);
        return numbers.stream().map(number -> new Action.Answer(number, reply)).toList();
    }

    List<Action.Answer> failAll() {
        return answer(List.copyOf(waiting.keySet()), new Reply.None());
    }

    private List<Long> loads() {
        return waiting.keySet().stream()
                .filter(number -> waiting.get(number) instanceof Request.Load)
                .toList();
    }

    /** No key is taken until the notes are read, because one of them may pause it. */
    boolean awaitsNotes() {
        return awaitsNotes;
    }

    void wantNotes() {
        recalls = true;
        awaitsNotes = true;
    }

    /** The notes may have changed while this node was away. */
    void doubtNotes() {
        awaitsNotes = recalls;
    }

    void gotNotes() {
        awaitsNotes = false;
    }
}
