package dev.highlander.postgres.internal.protocol;

import dev.highlander.lock.Lease;
import dev.highlander.spi.Sent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** What the decisions about all keys of a session cost, with a server that answers at once and gives everything. */
@NullMarked
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class PostgresProtocolBenchmark {
    private static final int BACKEND = 1;

    /** How many keys the session holds. */
    @Param({"1", "10", "100", "1000", "10000"})
    public int keys;

    private PostgresProtocol protocol = new PostgresProtocol(Lease.DEFAULT, LockId.of(-1), () -> 0.5);
    private final Map<LockId, Long> holds = new HashMap<>();
    private long now;
    private long token;

    /** Claims and is granted everything. */
    @Setup(Level.Iteration)
    public void takeAll() {
        protocol = new PostgresProtocol(Lease.DEFAULT, LockId.of(-1), () -> 0.5);
        on(new Event.Connected(BACKEND, null));
        for (int key = 1; key <= keys; key++) {
            on(new Event.Claim(key, LockId.of(key), true));
        }
        talk();
        now += Lease.DEFAULT.settle();
        talk();
    }

    /** One of the keys is released, and taken again. */
    @Benchmark
    public int oneTermMore() {
        LockId key = LockId.of(1);
        Long hold = holds.remove(key);
        if (hold != null) {
            on(new Event.Release(hold));
        }
        return talk();
    }

    /** A check of the session, as there is one every fifth of a lease. */
    @Benchmark
    public int heartbeat() {
        now += Lease.DEFAULT.heartbeat();
        return talk();
    }

    /** Answers until there is nothing left to ask. */
    private int talk() {
        int requests = 0;
        for (Request request = on(new Event.Ready()); request != null; request = on(new Event.Ready())) {
            requests++;
            on(new Event.Replied(request, answer(request), new Sent(now, 0)));
            hear(request);
        }
        return requests;
    }

    /** Returns the request to answer, if the event causes one. */
    private @Nullable Request on(Event event) {
        Request request = null;
        for (Action action : protocol.on(event, now)) {
            if (action instanceof Action.Grant grant) {
                holds.put(grant.lock(), grant.hold());
            } else if (action instanceof Action.Send send) {
                request = send.request();
            }
        }
        return request;
    }

    private Reply answer(Request request) {
        if (request instanceof Request.Try) {
            return new Reply.Acquired(new HashSet<>(request.locks()), true, 1);
        } else if (request instanceof Request.IssueTokens) {
            token++;
            return new Reply.Began(request.locks().stream().collect(Collectors.toMap(lock -> lock, lock -> token)));
        }
        return request instanceof Request.Beat
                ? new Reply.Checked(true)
                : new Reply.Applied(new HashSet<>(request.locks()));
    }

    /** The node hears what it has said itself. */
    private void hear(Request request) {
        if (request instanceof Request.Try) {
            on(new Event.Heard(BACKEND, "mark 1"));
        } else if (request instanceof Request.AnnounceTerms run) {
            run.terms().forEach(term -> on(new Event.Heard(BACKEND, "run " + text(term) + " 10000")));
        } else if (request instanceof Request.Clean clean) {
            clean.terms().forEach(term -> {
                on(new Event.Heard(BACKEND, "clean " + text(term)));
                on(new Event.Heard(BACKEND, "free " + term.lock().wire()));
            });
        }
    }

    private static String text(Request.LockAndToken term) {
        return term.lock().wire() + " " + term.token();
    }
}
