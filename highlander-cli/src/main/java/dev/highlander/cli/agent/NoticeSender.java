package dev.highlander.cli.agent;

import dev.highlander.cli.jobfile.JobDefinition;
import dev.highlander.cli.run.Program;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.lock.Key;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import javax.annotation.concurrent.GuardedBy;

/**
 * Runs sendmail and the scripts of {@code on-failure} for all jobs, on threads of its own, and remembers which have failed. It leaves
 * alone what they put into the background, because many mail programs deliver there.
 */
final class NoticeSender {
    static final long LIMIT_SECONDS = 30;
    static final int MAX_WAITING = 20;
    /** Queues are shorter while this many notices of one setting wait, because each holds up to 64 kB of a small heap. */
    private static final int CROWDED = 100;
    /** After an outage, every job may report a lost run, and then its missed ticks and a late run. */
    private static final int MAX_WAITING_IF_CROWDED = 2;

    private final long limitSeconds;
    private final BiConsumer<Key, String> log;
    private final Runnable whenChanged;

    /** Each setting has its own threads, so that a hung sendmail holds up no script. */
    @GuardedBy("this")
    private final Map<String, Executor> threads = new HashMap<>();

    /** The channels that are sending, each with its further notices. */
    @GuardedBy("this")
    private final Map<Channel, Queue<Start>> waiting = new HashMap<>();

    @GuardedBy("this")
    private final Set<Channel> failing = new LinkedHashSet<>();

    /** The latest episode that each recipient was told of, by topic and recipient. */
    @GuardedBy("this")
    private final Map<List<?>, Object> episodes = new HashMap<>();

    /** The notices of one channel keep their order. */
    record Channel(Key key, String setting) {
        static Channel mailOf(Key key) {
            return new Channel(key, "mail-to");
        }

        static Channel scriptOf(Key key) {
            return new Channel(key, "on-failure");
        }
    }

    /** Starts the process of a notice, unless there turns out to be nothing to tell. */
    interface Start {
        Optional<Process> process() throws IOException;
    }

    /** {@code whenChanged} runs after each change of the {@link #problems}, and must not block. */
    NoticeSender(long limitSeconds, BiConsumer<Key, String> log, Runnable whenChanged) {
        this.limitSeconds = limitSeconds;
        this.log = log;
        this.whenChanged = whenChanged;
    }

    /** Takes the jobs of a new file. Earlier failures are forgotten, because the next notice may be months away. */
    void jobs(Collection<JobDefinition> jobs) {
        synchronized (this) {
            failing.clear();
        }
        jobs.forEach(job -> Mail.hindrance(job).ifPresent(why -> failed(Channel.mailOf(job.key()), why)));
        whenChanged.run();
    }

    /** Returns the recipients whom no job has told of this episode yet, and counts them as told. */
    synchronized List<String> untold(List<String> recipients, Object topic, Object episode) {
        List<String> untold = new ArrayList<>();
        for (String recipient : recipients) {
            if (!episode.equals(episodes.put(List.of(topic, recipient), episode))) {
                untold.add(recipient);
            }
        }
        return untold;
    }

    /** Returns at once. */
    void send(Channel channel, Start start) {
        try {
            if (!offer(channel, start)) {
                failed(channel, "Too many earlier notifications are still waiting to be sent.");
            }
        } catch (OutOfMemoryError _) {
            failed(channel, "No thread is available.");
        }
    }

    private synchronized boolean offer(Channel channel, Start start) {
        Queue<Start> queue = waiting.get(channel);
        if (queue == null) {
            threads.computeIfAbsent(
                            channel.setting,
                            _ -> Daemons.pool(16, Duration.ofSeconds(10), Daemons.factory("highlander-notice")))
                    .execute(() -> sendAll(channel, start));
            waiting.put(channel, new ArrayDeque<>());
            return true;
        }
        int ofSetting = waiting.entrySet().stream()
                .filter(each -> each.getKey().setting.equals(channel.setting))
                .mapToInt(each -> each.getValue().size())
                .sum();
        return queue.size() < (ofSetting < CROWDED ? MAX_WAITING : MAX_WAITING_IF_CROWDED) && queue.add(start);
    }

    private void sendAll(Channel channel, Start first) {
        for (Optional<Start> start = Optional.of(first); start.isPresent(); start = next(channel)) {
            try {
                start.get().process().ifPresent(process -> await(channel, process));
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                failed(channel, "The program that sends it can't be started: " + e.getMessage());
            }
        }
    }

    private synchronized Optional<Start> next(Channel channel) {
        Optional<Start> next = Optional.ofNullable(waiting.get(channel)).map(Queue::poll);
        if (next.isEmpty()) {
            waiting.remove(channel);
            notifyAll();
        }
        return next;
    }

    private void await(Channel channel, Process process) {
        if (!Program.endsWithin(process, limitSeconds)) {
            failed(channel, "The program that sends it was killed after " + limitSeconds + " s.");
        } else if (process.exitValue() != 0) {
            failed(channel, "The program that sends it ended with status " + process.exitValue() + ".");
        } else {
            mark(channel, false);
        }
    }

    private void failed(Channel channel, String why) {
        mark(channel, true);
        log.accept(channel.key, "a notice of " + channel.setting + " can't be sent. " + why);
    }

    private synchronized void mark(Channel channel, boolean fails) {
        if (fails ? failing.add(channel) : failing.remove(channel)) {
            whenChanged.run();
        }
    }

    /** One text for each channel whose latest notice has failed. */
    synchronized List<String> problems() {
        return failing.stream()
                .map(channel ->
                        "a notice of " + channel.setting + " can't be sent for " + channel.key + "; the log says why")
                .toList();
    }

    /** Waits for the last notices, a little longer than one may take. */
    synchronized void finish() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(limitSeconds + RunOutput.TIMEOUT_SECONDS);
        try {
            while (!waiting.isEmpty() && end - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        waiting.keySet().forEach(channel -> failed(channel, "The agent ends."));
    }
}
