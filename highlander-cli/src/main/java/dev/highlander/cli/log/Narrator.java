package dev.highlander.cli.log;

import dev.highlander.internal.thread.Daemons;
import java.io.PrintStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes messages for people to standard error. It has its own thread, because a slow reader must not block the lock
 * service or the command.
 */
public final class Narrator implements AutoCloseable {
    private static final String ERASE_LINE = "\r\033[K";
    private static final long TIMEOUT_MILLIS = 1_000;

    private final PrintStream err;
    private final boolean terminal;
    private final boolean quiet;
    private final LogFormat format;
    private final Map<String, ?> always;
    /** Names the key, because several runs may write to one log. */
    private final String prefix;

    private final ScheduledThreadPoolExecutor thread;

    // Only the narrator's thread uses these fields.
    private @Nullable Future<?> ticks;
    private boolean lineOpen;

    /**
     * Every JSON line carries the fields of {@code always}. A {@code quiet} narrator leaves out {@linkplain #info routine
     * messages} and countdowns.
     */
    public Narrator(PrintStream err, boolean terminal, LogFormat format, Map<String, ?> always, boolean quiet) {
        this(err, terminal, format, always, quiet, newThread());
    }

    private Narrator(
            PrintStream err,
            boolean terminal,
            LogFormat format,
            Map<String, ?> always,
            boolean quiet,
            ScheduledThreadPoolExecutor thread) {
        this.thread = thread;
        this.err = err;
        this.quiet = quiet;
        this.terminal = terminal && format == LogFormat.TEXT;
        this.format = format;
        this.always = always;
        this.prefix = format == LogFormat.TEXT && always.containsKey("key") ? always.get("key") + ": " : "";
    }

    private static ScheduledThreadPoolExecutor newThread() {
        ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
                1, Daemons.factory("highlander-narrator"), new ThreadPoolExecutor.DiscardPolicy());
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        thread.setContinueExistingPeriodicTasksAfterShutdownPolicy(false);
        thread.setRemoveOnCancelPolicy(true);
        return thread;
    }

    /** Returns a narrator for one of many keys. It shares the thread of this one, and is closed with it. */
    public Narrator about(String key) {
        Map<String, Object> fields = new LinkedHashMap<>(always);
        fields.put("key", key);
        return new Narrator(err, false, format, fields, quiet, thread);
    }

    /** Calls {@link #warn} for trouble, and otherwise {@link #info}. */
    public void warnOrInfo(boolean isTrouble, String text, Map<String, ?> details) {
        if (isTrouble) {
            warn(text, details);
        } else {
            info(text, details);
        }
    }

    /** Reports something that happens on a healthy day too. Warnings and failures need {@link #warn}. */
    public void info(String text) {
        info(text, Map.of());
    }

    public void info(String text, Map<String, ?> details) {
        if (!quiet) {
            log("INFO", text, details);
        }
    }

    public void warn(String text) {
        warn(text, Map.of());
    }

    /** Reports a warning. */
    public void warn(String text, Map<String, ?> details) {
        log("WARN", text, details);
    }

    /** Writes a line, even if the narrator is quiet. Only JSON lines show the {@code level} and the {@code details}. */
    public void log(String level, String text, Map<String, ?> details) {
        thread.execute(() -> {
            Map<String, Object> all = new LinkedHashMap<>(always);
            all.putAll(details);
            eraseLine();
            err.println(format.line(level, prefix + text, all));
        });
    }

    /** Runs {@code work} on the narrator's thread after {@code time}, unless the narrator is closed by then. */
    public void after(Duration time, Runnable work) {
        var _ = thread.schedule(work, time.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Runs {@code work} on the narrator's thread after {@code first}, and then every {@code next}, until it is cancelled.
     */
    public Future<?> every(Duration first, Duration next, Runnable work) {
        return thread.scheduleAtFixedRate(work, first.toMillis(), next.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Shows the remaining time: each second on a terminal, otherwise once. A wait shorter than {@code first} is not
     * shown.
     */
    public void countDown(Countdown countdown, Duration first) {
        if (quiet) {
            return;
        }
        thread.execute(() -> {
            stopTicking();
            ticks = terminal
                    ? every(first, Duration.ofSeconds(1), () -> rewriteLine(countdown.left(System.nanoTime())))
                    : thread.schedule(() -> info(countdown.announcement()), first.toMillis(), TimeUnit.MILLISECONDS);
        });
    }

    public void endCountdown() {
        thread.execute(() -> {
            stopTicking();
            eraseLine();
        });
    }

    private void stopTicking() {
        if (ticks != null) {
            ticks.cancel(false);
            ticks = null;
        }
    }

    private void rewriteLine(String text) {
        err.print(ERASE_LINE + "highlander: " + prefix + text);
        err.flush();
        lineOpen = true;
    }

    private void eraseLine() {
        if (lineOpen) {
            err.print(ERASE_LINE);
            err.flush();
            lineOpen = false;
        }
    }

    /** Waits briefly for the queued lines. */
    @Override
    public void close() {
        endCountdown();
        thread.shutdown();
        boolean interrupted = Thread.interrupted();
        try {
            thread.awaitTermination(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            interrupted = true;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
