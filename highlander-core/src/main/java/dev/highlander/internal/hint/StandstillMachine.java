package dev.highlander.internal.hint;

import dev.highlander.Compliance;
import dev.highlander.internal.hint.MoveMessage.Begin;
import dev.highlander.internal.hint.MoveMessage.End;
import dev.highlander.internal.hint.MoveMessage.Obeys;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tells all nodes of a standstill, or of its end, and decides when they have obeyed. Messages and the time go in, messages come out. There
 * are no threads, no I/O and no clock.
 *
 * <p>The request is repeated every {@link MoveMachine#ROUND_NANOS}, since messages may get lost. The number of nodes is unknown.
 * So the machine waits for more answers for a while, even if every node that has answered is idle.
 */
final class StandstillMachine implements RequestMachine<Compliance> {
    private final MoveMessage request;
    private final String about;
    private final boolean lasting;
    private final long listenUntil;
    private final long endAt;
    /** The latest answer of each node, by its id. */
    private final Map<String, Obeys> answers = new LinkedHashMap<>();

    private long askAt;
    private @Nullable Compliance result;

    /**
     * @param request a {@link Begin} or an {@link End}
     * @param lasting whether the lock service has stored the request; it is copied to the result
     */
    StandstillMachine(MoveMessage request, boolean lasting, long now, long listenUntil, long endAt) {
        this.request = request;
        this.about = about(request);
        this.lasting = lasting;
        this.askAt = now;
        this.listenUntil = listenUntil;
        this.endAt = endAt;
    }

    /** The id of the standstill that a {@link Begin} or an {@link End} is about. */
    static String about(MoveMessage request) {
        return request instanceof Begin begin ? MoveMessage.idOf(begin.what()) : ((End) request).id();
    }

    @Override
    public List<MoveMessage> on(List<MoveMessage> heard, long now) {
        for (MoveMessage each : heard) {
            if (each instanceof Obeys answer && answer.about().equals(about)) {
                answers.put(answer.id(), answer);
            }
        }
        List<String> busy = names(true);
        if (now >= endAt || (now >= listenUntil && busy.isEmpty())) {
            List<String> all = new ArrayList<>(names(false));
            busy.stream().filter(node -> !all.contains(node)).forEach(all::add);
            result = new Compliance(all, busy, lasting);
            return List.of();
        }
        if (now < askAt) {
            return List.of();
        }
        askAt = now + MoveMachine.ROUND_NANOS;
        return List.of(request);
    }

    private List<String> names(boolean busy) {
        return answers.values().stream()
                .filter(answer -> answer.busy() == busy)
                .map(Obeys::node)
                .distinct()
                .toList();
    }

    @Override
    public long wakeAt() {
        return Math.min(askAt, endAt);
    }

    @Override
    public Optional<Compliance> result() {
        return Optional.ofNullable(result);
    }
}
