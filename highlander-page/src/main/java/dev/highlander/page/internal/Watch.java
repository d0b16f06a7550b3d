package dev.highlander.page.internal;

import dev.highlander.internal.access.LeasedDirectory;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.internal.verdict.NamespaceReader;
import dev.highlander.internal.verdict.Reading;
import dev.highlander.internal.verdict.Verdict;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.page.internal.Picture.Site;
import dev.highlander.spi.Access;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * Reads the lock service on one thread, for all viewers. It reads often while somebody looks, seldom for a while after that, and
 * then ends until the next viewer comes.
 */
final class Watch implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger("dev.highlander");

    /** More terms and runs than this would make the overview slow to send and to draw. */
    private static final int MAX_ENTRIES = 3000;

    private static final long CLOSE_MILLIS = 1000;

    private final Source source;
    private final Site site;
    private final Pace pace;

    @GuardedBy("this")
    private CompletableFuture<Shot> latest = new CompletableFuture<>();

    @GuardedBy("this")
    private @Nullable Thread thread;

    @GuardedBy("this")
    private long askedAt;

    @GuardedBy("this")
    private boolean isHurried;

    @GuardedBy("this")
    private boolean isClosed;

    /** A picture, and the JSON of its overview. All viewers share these bytes. */
    @SuppressWarnings("ArrayRecordComponent") // nobody compares or changes it
    record Shot(Picture picture, Verdict verdict, Set<Key> keysOfAgents, byte[] overview) {}

    /**
     * The pauses between readings.
     *
     * @param watched the pause while a viewer has asked within the time {@code unwatched}
     * @param unwatched the pause otherwise, and the length of the longest {@link ReadingFreshness}
     * @param linger how long the readings go on without a viewer
     */
    record Pace(Duration watched, Duration unwatched, Duration linger) {}

    Watch(Source source, Site site, Pace pace) {
        this.source = source;
        this.site = site;
        this.pace = pace;
    }

    /** Returns the latest shot. It is incomplete only until the first reading has ended. Never blocks. */
    synchronized CompletableFuture<Shot> latest() {
        askedAt = System.nanoTime();
        if (thread == null && !isClosed) {
            thread = Daemons.thread("highlander-page", this::run);
            thread.start();
        }
        notifyAll();
        return latest;
    }

    /** Reads again at once, because a request has changed something. */
    synchronized void hurry() {
        isHurried = true;
        notifyAll();
    }

    private synchronized boolean takeHurry() {
        boolean wasHurried = isHurried;
        isHurried = false;
        return wasHurried;
    }

    private void run() {
        String known = "";
        try (Readings readings = new Readings()) {
            do {
                Picture picture = readings.next(known);
                known = picture.error().orElse("");
                publish(new Shot(
                        picture,
                        readings.history.verdict(),
                        readings.history.keysOfAgents(),
                        Json.bytes(picture.limitedTo(MAX_ENTRIES))));
            } while (awaitNext());
        } catch (InterruptedException _) {
            // The watch is closed.
        } finally {
            end();
        }
    }

    /** The readings of one thread, which share an access and its connections. */
    private final class Readings implements AutoCloseable {
        private final ReadingHistory history = new ReadingHistory(site, Instant.now());
        private final ReadingFreshness freshness = new ReadingFreshness(pace.unwatched);
        private @Nullable Access access;

        Picture next(String knownError) throws InterruptedException {
            if (takeHurry() || !knownError.isEmpty()) {
                freshness.end();
            }
            try {
                if (access == null) {
                    access = source.open();
                }
                Instant now = Instant.now();
                if (isUnchanged(access)) {
                    return history.unchanged(now);
                }
                Reading reading = NamespaceReader.read(access, false, source.own(), source.ownJobs());
                freshness.read(
                        reading.gaps().isEmpty() && reading.nodes().silent().isEmpty());
                if (reading.hasLeavingHolder()) { // its last sign of work limits the downtime that follows
                    freshness.end();
                }
                return history.add(reading, Instant.now());
            } catch (LocksUnavailableException | UnsupportedOperationException e) {
                return history.failed(String.valueOf(e.getMessage()), own());
            } catch (RuntimeException e) {
                String error = "Reading failed with " + e.getClass().getName() + ". The log has the details.";
                if (!error.equals(knownError) && !isClosed()) {
                    LOG.log(System.Logger.Level.ERROR, "The page can't read the lock service.", e);
                }
                return history.failed(error, own());
            }
        }

        /** Asks only the lock service, which costs no write. */
        private boolean isUnchanged(Access open) throws InterruptedException {
            if (!(open.keys() instanceof LeasedDirectory directory && directory.isRollCallCostly())) {
                return false;
            }
            Set<Entry> keys = Set.copyOf(open.keys().glance());
            try {
                List<String> nodes = open.keys().roster().connected().orElse(List.of()).stream()
                        .sorted()
                        .toList();
                return freshness.lasts(
                        new ReadingFreshness.Roles(keys, nodes, open.notes()),
                        open.withJobRecords(JobRecords::readAll),
                        System.nanoTime());
            } catch (LocksUnavailableException _) {
                freshness.end();
                return false; // a reading shows all other parts, and names this one as a gap
            }
        }

        @Override
        public void close() {
            if (access != null) {
                access.close();
            }
        }
    }

    private Optional<Reading.Own> own() {
        return source.own().map(Reading.Own::of);
    }

    private void publish(Shot shot) {
        CompletableFuture<Shot> awaited;
        synchronized (this) {
            awaited = latest;
            latest = CompletableFuture.completedFuture(shot);
        }
        awaited.complete(shot);
    }

    /** Returns false if no further reading is wanted. */
    private synchronized boolean awaitNext() throws InterruptedException {
        long began = System.nanoTime();
        while (!isClosed) {
            Duration alone = Duration.ofNanos(System.nanoTime() - askedAt);
            if (alone.compareTo(pace.linger) > 0) {
                end();
                break;
            }
            Duration pause = alone.compareTo(pace.unwatched) < 0 ? pace.watched : pace.unwatched;
            long left = pause.toNanos() - (System.nanoTime() - began);
            if (left <= 0 || isHurried) {
                return true;
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return false;
    }

    /** Forgets the picture, so that the next viewer does not get one that is hours old. */
    private synchronized void end() {
        if (Thread.currentThread().equals(thread)) {
            thread = null;
            latest = new CompletableFuture<>();
        }
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    /** Waits a moment for the thread to close its access, because the process may end next. */
    @Override
    public void close() {
        Thread reader;
        synchronized (this) {
            isClosed = true;
            reader = thread;
        }
        if (reader != null) {
            reader.interrupt();
            try {
                reader.join(CLOSE_MILLIS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
