package dev.highlander.cli.run;

import dev.highlander.Term;
import dev.highlander.TermStart;
import dev.highlander.cli.log.Narrator;
import dev.highlander.cluster.ClusterLocks;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Exit.Kind;
import dev.highlander.supervisor.StopReason;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs the script of {@code --on-change} after the command has started and met {@code --ready-when}, before it counts as ready.
 * Runs the script again after the command has ended, before the key is released. So a script can publish where the command
 * runs. A script that fails may ask to be repeated.
 */
public final class ChangeHook {
    static final String CHANGE = "HIGHLANDER_CHANGE";
    static final String REASON = "HIGHLANDER_REASON";
    static final String STATUS = "HIGHLANDER_STATUS";

    private static final String KEY = "HIGHLANDER_KEY";
    private static final String NODE = "HIGHLANDER_NODE";
    private static final long LIMIT_SECONDS = 5;
    /** The status by which a script asks to be repeated; EX_TEMPFAIL of sysexits.h. */
    private static final int AGAIN = 75;

    private static final long PAUSE_SECONDS = 2;
    /** Allows for two runs: at a stop, the script for the start may still be running, and the script for the end follows. */
    static final Duration MAX_WAIT = Duration.ofSeconds(2 * LIMIT_SECONDS);

    /** Redirects the script's output to standard error, because standard output belongs to the command. */
    private static final String SHELL = "exec >&2 </dev/null; eval \"$1\"";

    /** One change to report. Changes are compared by identity. */
    private static final class Change {
        private final Map<String, String> variables;
        /** The term whose command has started; null for all other changes. */
        private final @Nullable Term started;

        Change(Map<String, String> variables, @Nullable Term started) {
            this.variables = variables;
            this.started = started;
        }
    }

    private final String script;
    private final Launch launch;
    private final Narrator narrator;
    /** A script is repeated only until the next change. */
    private final AtomicReference<@Nullable Change> latest = new AtomicReference<>();
    /** Runs the scripts one after the other. */
    private final ExecutorService thread = Executors.newSingleThreadExecutor(Daemons.factory("highlander-on-change"));

    private volatile Subscription conflicts = () -> {};

    ChangeHook(String script, Launch launch, Narrator narrator) {
        this.script = script;
        this.launch = launch;
        this.narrator = narrator;
    }

    /**
     * Runs the script with the change {@code waiting}, because an earlier highlander on this machine may have been killed
     * before it reported the end.
     */
    public void begin(Key key, Locks locks) {
        begin(key, locks.node().name());
        followConflicts(key, locks);
    }

    void begin(Key key, String node) {
        var _ = runScript(Map.of(KEY, key.toString(), NODE, node, CHANGE, "waiting"), null);
    }

    /** Reports the start again whenever this node wins a conflict, because the loser's script has spoken in between. */
    private void followConflicts(Key key, Locks locks) {
        if (locks instanceof ClusterLocks cluster) {
            conflicts = cluster.listenToOverlaps(overlap -> {
                if (overlap.key().normal().equals(key.normal())
                        && overlap.winner().run().equals(locks.node().run())) {
                    wonConflict(MAX_WAIT);
                }
            });
        }
    }

    /** Reports the start now, and once more after {@code losersScripts}: the loser does not wait for its last scripts. */
    void wonConflict(Duration losersScripts) {
        after(Duration.ZERO, this::reportStartAgain);
        after(losersScripts, this::reportStartAgain);
    }

    private void reportStartAgain() {
        Change last = latest.get();
        if (last != null && last.started != null) {
            Change again =
                    new Change(variables(last.started, Map.of(CHANGE, "started", REASON, "conflict")), last.started);
            if (latest.compareAndSet(last, again)) {
                run(again, false);
            }
        }
    }

    /** Wraps {@code start} so that the script runs after the start and after the end. */
    public TermStart around(TermStart start) {
        return term -> new FollowedChild(start.start(term), new FollowedChild.Follower() {
            @Override
            public CompletionStage<?> started() {
                return runScript(variables(term, Map.of(CHANGE, "started")), term);
            }

            @Override
            public CompletionStage<?> ended(Exit exit, Optional<StopReason> asked) {
                String status = exit.status().isPresent()
                        ? Integer.toString(exit.status().getAsInt())
                        : "";
                return runScript(
                        variables(term, Map.of(CHANGE, "ended", REASON, reason(exit, asked), STATUS, status)), null);
            }
        });
    }

    static String reason(Exit exit, Optional<StopReason> asked) {
        return asked.map(why -> why.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .orElse(exit.kind() == Kind.COMPLETED ? "completed" : "failed");
    }

    private static Map<String, String> variables(Term term, Map<String, String> change) {
        Map<String, String> variables = new HashMap<>(change);
        variables.put(KEY, term.key().toString());
        variables.put("HIGHLANDER_TOKEN", Long.toString(term.token()));
        variables.put(NODE, term.node());
        return variables;
    }

    /** Completes after the first run of the script: nothing waits for a repetition. */
    private CompletionStage<?> runScript(Map<String, String> variables, @Nullable Term started) {
        Change change = new Change(variables, started);
        latest.set(change);
        return CompletableFuture.runAsync(() -> run(change, false), thread);
    }

    private void run(Change change, boolean again) {
        if (change.started != null && !change.started.isHeld()) {
            repeat(change); // After a freeze, another node may have reported its start before this one hears of its
            // loss.
            return;
        }
        try {
            Process process =
                    launch.startHook(List.of("/bin/sh", "-c", SHELL, "highlander-on-change", script), change.variables);
            if (!Program.endsWithin(process, LIMIT_SECONDS)) {
                narrator.warn("the script of --on-change did not end within " + LIMIT_SECONDS + " s: killed it");
            } else if (process.exitValue() == AGAIN) {
                if (!again) {
                    narrator.warn("the script of --on-change ended with status " + AGAIN + ": repeating it every "
                            + PAUSE_SECONDS + " s until it ends with another status");
                }
                repeat(change);
            } else if (process.exitValue() != 0) {
                narrator.warn("the script of --on-change ended with status " + process.exitValue());
            }
        } catch (IOException e) {
            narrator.warn("the script of --on-change can't be started: " + e.getMessage());
        }
    }

    private void repeat(Change change) {
        after(Duration.ofSeconds(PAUSE_SECONDS), () -> {
            if (change == latest.get()) {
                run(change, true);
            }
        });
    }

    /** After {@link #close()}, the work is dropped. */
    private void after(Duration time, Runnable work) {
        CompletableFuture.delayedExecutor(time.toMillis(), TimeUnit.MILLISECONDS, thread)
                .execute(work);
    }

    /** Waits for the last script. */
    public void close() {
        conflicts.close();
        thread.shutdown();
        try {
            thread.awaitTermination(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
