package dev.highlander.internal.access;

import dev.highlander.internal.shared.StoredRequests;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Notes;
import dev.highlander.lock.Subscription;
import dev.highlander.spi.Access;
import dev.highlander.spi.LockService;
import dev.highlander.spi.Visitors;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The access of a node, which uses the parts of its {@link Locks}. */
public record NodeAccess(Locks locks, KeyDirectory keys, Subscription keeping) implements Access {
    /** How long a node's answer may take, unless the lock service knows better. */
    private static final Duration ANSWER_TIME = Duration.ofSeconds(5);

    /** Waits for the node's first attempt to connect, because the first node creates the tables, and a peer has to open its port. */
    public static Access of(Locks locks) throws InterruptedException {
        Visitors.firstCondition(locks);
        KeyDirectory keys =
                locks.keyDirectory().orElse(() -> Visitors.keyDirectory(locks).read());
        return new NodeAccess(locks, keys, () -> {});
    }

    /** Like {@link #of}, for many readings. It keeps the directory's connection, which counts against the limit of a role. */
    public static Access lasting(Locks locks) throws InterruptedException {
        Access brief = of(locks);
        return brief.keys() instanceof ConnectingDirectory keys
                ? new NodeAccess(locks, keys, keys.keepConnection())
                : brief;
    }

    @Override
    public Optional<Map<String, String>> notes() throws InterruptedException {
        Optional<Notes> notes = locks.notes();
        return notes.isPresent() ? new StoredRequests(notes.get()).read() : Optional.empty();
    }

    @Override
    public <T> T withJobRecords(Function<JobRecords, T> work) {
        return work.apply(
                OptionalRecords.of(locks).map(OptionalRecords::ifPresent).orElseGet(locks::jobRecords));
    }

    @Override
    public <T> T withMessages(LockService.Visit<T> exchange) throws InterruptedException {
        Messages nodes = Visitors.messages(locks);
        return exchange.with(nodes, locks.notes(), nodes.answerTime().orElse(ANSWER_TIME));
    }

    @Override
    public Optional<Locks> node() {
        return Optional.of(locks);
    }

    @Override
    public void close() {
        keeping.close();
    }
}
