package dev.highlander.cli.guard;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import javax.annotation.concurrent.GuardedBy;

/**
 * Searches {@code /proc} once for all commands that ask at the same time. After a lost lease, hundreds of them stop within the same
 * seconds.
 */
final class SharedScan {
    private final AtomicLong begun = new AtomicLong();

    /** Fair, or a caller that needs a new search would overtake those that the last one has served. */
    private final Lock turn = new ReentrantLock(true);

    @GuardedBy("turn")
    private long finished;

    @GuardedBy("turn")
    private List<MarkedProcesses.Carrier> carriers = List.of();

    /** The processes with this cookie or this mark, by a search that began after this call. An empty mark matches nothing. */
    List<ProcessHandle> of(String cookie, String mark) throws IOException {
        return after(begun.get()).stream()
                .filter(each -> each.cookies().contains(cookie)
                        || (!mark.isEmpty() && each.mark().equals(mark)))
                .map(MarkedProcesses.Carrier::process)
                .toList();
    }

    private List<MarkedProcesses.Carrier> after(long search) throws IOException {
        turn.lock();
        try {
            if (finished <= search) {
                long number = begun.incrementAndGet();
                carriers = MarkedProcesses.all();
                finished = number;
            }
            return carriers;
        } finally {
            turn.unlock();
        }
    }
}
