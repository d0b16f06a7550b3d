package dev.highlander.internal.hint;

import dev.highlander.Compliance;
import dev.highlander.Handover;
import dev.highlander.Highlander;
import dev.highlander.Location;
import dev.highlander.Standstill;
import dev.highlander.Standstill.Kind;
import dev.highlander.internal.hint.MoveMessage.Begin;
import dev.highlander.internal.hint.MoveMessage.End;
import dev.highlander.internal.hint.MoveMessage.Present;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Notes;
import dev.highlander.lock.Subscription;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * Asks nodes a question or sends them a request, and waits for their answers on the calling thread.
 *
 * <p>The caller need not be a node: the command line uses these methods, as {@link Highlander} does. The parameter {@code asker}
 * names the caller in the logs of the nodes. {@link RequestHandler} answers on each node.
 */
public final class Requester {
    private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long REMEMBERED_WITHIN_SECONDS = 20;

    private Requester() {}

    /** Asks who has {@code key}. Returns empty if no node answers in time: the key is free, or its holder runs an earlier version. */
    public static Optional<Location> locate(Messages nodes, Key key, Duration patience) throws InterruptedException {
        Key wanted = key.normal();
        BlockingQueue<LocationMessage> heard = new LinkedBlockingQueue<>();
        Subscription subscription = nodes.listen(text -> heard.addAll(LocationMessage.parse(text)));
        try {
            LocationMessage.write(List.of(new LocationMessage.Who(wanted))).forEach(nodes::send);
            long end = Time.plus(Time.system().nanos(), patience.toNanos());
            LocationMessage next = null;
            do {
                if (next instanceof LocationMessage.At at && at.where().key().equals(wanted)) {
                    return Optional.of(at.where());
                }
                next = heard.poll(end - Time.system().nanos(), TimeUnit.NANOSECONDS);
            } while (next != null);
            return Optional.empty();
        } finally {
            subscription.close();
        }
    }

    /** Asks the holder of {@code key} to leave it to others for a minute. Returns when the holder answers, before its child has stopped. */
    public static Handover stepDown(Messages nodes, Key key, String asker, Duration patience)
            throws InterruptedException {
        return run(nodes, now -> MoveMachine.stepDown(key.normal(), asker, now, Time.plus(now, patience.toNanos())));
    }

    /** Asks all other nodes to leave {@code key} to the standby {@code to}, and waits until {@code to} has the key. */
    public static Handover move(Messages nodes, Key key, String to, String asker, Duration patience)
            throws InterruptedException {
        return run(nodes, now -> MoveMachine.move(key.normal(), to, asker, now, Time.plus(now, patience.toNanos())));
    }

    /**
     * Drains a node or pauses a key. Stores the standstill if the lock service keeps notes. Waits until every node that answers
     * has stopped the affected children.
     *
     * @param answers how long an answer may take
     * @throws IllegalStateException if the lock service is unreachable
     */
    public static Compliance begin(
            Messages nodes, Optional<Notes> notes, Kind kind, String name, String asker, Duration answers)
            throws InterruptedException {
        Standstill lasting = new Standstill(kind, name, asker, Time.system().instant(), true);
        String note = MoveMessage.write(List.of(new Begin(lasting))).get(0);
        boolean kept = keep(notes, MoveMessage.idOf(lasting), note);
        return ask(
                nodes,
                new Begin(kept ? lasting : new Standstill(kind, name, asker, lasting.since(), false)),
                answers,
                kept);
    }

    /** Ends a standstill. The parameters are those of {@link #begin}. */
    public static Compliance end(
            Messages nodes, Optional<Notes> notes, Kind kind, String name, String asker, Duration answers)
            throws InterruptedException {
        boolean kept = keep(notes, MoveMessage.idOf(kind, name), "");
        return ask(nodes, new End(kind, name, Time.system().instant(), asker), answers, kept);
    }

    /** Asks all nodes which standstills they obey. Always waits for all of {@code patience}, because the number of nodes is unknown. */
    public static List<Standstill> standstills(Messages nodes, Duration patience) throws InterruptedException {
        Set<Standstill> found = Collections.synchronizedSet(new LinkedHashSet<>());
        Subscription subscription = nodes.listen(text -> MoveMessage.parse(text).forEach(message -> {
            if (message instanceof Present present) {
                found.add(present.what());
            }
        }));
        try {
            MoveMessage.write(List.of(new MoveMessage.Standstills())).forEach(nodes::send);
            TimeUnit.NANOSECONDS.sleep(patience.toNanos());
        } finally {
            subscription.close();
        }
        return List.copyOf(found);
    }

    /** Reads the standstills in the notes of a lock service, the oldest first. */
    public static List<Standstill> standstillsIn(Map<String, String> notes) {
        return notes.values().stream()
                .flatMap(note -> MoveMessage.parse(note).stream())
                .flatMap(message -> message instanceof Begin begin ? Stream.of(begin.what()) : Stream.empty())
                .sorted(Comparator.comparing(Standstill::since))
                .toList();
    }

    private static Compliance ask(Messages nodes, MoveMessage request, Duration answers, boolean lasting)
            throws InterruptedException {
        return run(
                nodes,
                now -> new StandstillMachine(
                        request, lasting, now, Time.plus(now, answers.toNanos()), Time.plus(now, LONGEST_NANOS)));
    }

    private static boolean keep(Optional<Notes> notes, String id, String text) throws InterruptedException {
        if (notes.isEmpty()) {
            return false;
        }
        try {
            return notes.get().keep(id, text).toCompletableFuture().get(REMEMBERED_WITHIN_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException(
                    "The lock service can't be reached, so nobody was asked. Try again later.", e);
        }
    }

    /** Runs a machine until it has a result. {@code make} creates the machine from the current time in nanoseconds. */
    private static <R> R run(Messages nodes, LongFunction<? extends RequestMachine<R>> make)
            throws InterruptedException {
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        Subscription subscription = nodes.listen(heard::add);
        try {
            RequestMachine<R> machine = make.apply(Time.system().nanos());
            List<MoveMessage> news = List.of();
            while (true) {
                MoveMessage.write(machine.on(news, Time.system().nanos())).forEach(nodes::send);
                Optional<R> result = machine.result();
                if (result.isPresent()) {
                    return result.get();
                }
                String text = heard.poll(machine.wakeAt() - Time.system().nanos(), TimeUnit.NANOSECONDS);
                news = text == null ? List.of() : MoveMessage.parse(text);
            }
        } finally {
            subscription.close();
        }
    }
}
