package dev.highlander.failover;

import dev.highlander.Highlander;
import dev.highlander.Term;
import dev.highlander.internal.reservation.Reserver;
import dev.highlander.lock.Hold;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.ManagedComponent;
import dev.highlander.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;

/**
 * A component beside the jobs of a {@link LaneNode}, with a key of its own. After a lost key, it works until the very deadline of its hold.
 * Its lines for the {@link Journal} say DONE once it has worked for a whole lease after its term.
 */
final class LaneComponent implements ManagedComponent {
    private final Term term = Term.current().orElseThrow();
    private final Hold hold = (Hold) Reserver.of(term);
    private final FutureTask<?> work = new FutureTask<>(this::work);
    private final Path journal;
    private final long leaseNanos;
    private volatile boolean isAsked;

    private LaneComponent(Path journal, long leaseNanos) {
        this.journal = journal;
        this.leaseNanos = leaseNanos;
    }

    static void open(Highlander highlander, Path journal, Duration outageGrace) {
        long leaseNanos = highlander.locks().guarantee().lease().orElseThrow().nanos();
        highlander.start(ChildSpec.component("component", () -> new LaneComponent(journal, leaseNanos))
                .outageGrace(outageGrace));
    }

    @Override
    public void start() {
        new Thread(work).start();
    }

    @Override
    public void stop() throws Exception {
        isAsked = true;
        work.get();
    }

    /** Reads the clock before the deadline, because the process may be frozen between them. */
    private Void work() throws IOException {
        long first = System.nanoTime();
        long heldAt = first;
        String words = "component " + term.node() + " " + term.token() + " " + first + " ";
        for (long at = first;
                Time.system().nanos() < hold.deadBy() && !(isAsked && term.isHeld());
                at = System.nanoTime()) {
            heldAt = term.isHeld() ? at : heldAt;
            Files.writeString(
                    journal,
                    words + at + (at - heldAt > leaseNanos ? " DONE\n" : " STEP\n"),
                    StandardOpenOption.APPEND);
            LockSupport.parkNanos(100_000_000);
        }
        return null;
    }
}
