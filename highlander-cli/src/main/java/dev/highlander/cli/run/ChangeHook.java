package dev.highlander.cli.run;

import dev.highlander.Term;
import dev.highlander.TermStart;
import dev.highlander.cli.log.Narrator;
import dev.highlander.lock.Key;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Exit.Kind;
import dev.highlander.supervisor.StopReason;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs the script of {@code --on-change} after the command has started and met {@code --ready-when}, before it counts as ready.
 * Runs the script again after the command has ended, before the key is released. So a script can publish where the command
 * runs, and never names two nodes. A script that fails may ask to be repeated.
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
    static final Duration LONGEST_WAIT = Duration.ofSeconds(2 * LIMIT_SECONDS);

    /** Redirects the script's output to standard error, because standard output belongs to the command. */
    private static final String SHELL = "exec >&2 </dev/null; eval \"$1\"";

    private final String script;
    private final Launch launch;
    private final Narrator narrator;
    /** The number of changes so far. A script is repeated only until the next change. */
    private final AtomicInteger changes = new AtomicInteger();
    /** Runs the scripts one after the other. */
    private final ExecutorService thread = Executors.newSingleThreadExecutor(work -> {
        Thread made = new Thread(work, "highlander-on-change");
        made.setDaemon(true);
        return made;
    });

    ChangeHook(String script, Launch launch, Narrator narrator) {
        this.script = script;
        this.launch = launch;
        this.narrator = narrator;
    }

    /**
     * Runs the script with the change {@code waiting}, because an earlier highlander on this machine may have been killed
     * before it reported the end.
     */
    void begin(Key key, String node) {
        var unused = tell(Map.of(KEY, key.toString(), NODE, node, CHANGE, "waiting"));
    }

    /** Wraps {@code start} so that the script runs after the start and after the end. */
    public TermStart around(TermStart start) {
        return term -> new FollowedChild(start.start(term), new FollowedChild.Follower() {
            @Override
            public CompletionStage<?> started() {
                return run(term, Map.of(CHANGE, "started"));
            }

            @Override
            public CompletionStage<?> ended(Exit exit, Optional<StopReason> asked) {
                return run(
                        term,
                        Map.of(
                                CHANGE,
                                "ended",
                                REASON,
                                reason(exit, asked),
                                STATUS,
                                exit.status().isPresent()
                                        ? Integer.toString(exit.status().getAsInt())
                                        : ""));
            }
        });
    }

    static String reason(Exit exit, Optional<StopReason> asked) {
        return asked.map(why -> why.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .orElse(exit.kind() == Kind.COMPLETED ? "completed" : "failed");
    }

    private CompletionStage<?> run(Term term, Map<String, String> change) {
        Map<String, String> variables = new HashMap<>(change);
        variables.put(KEY, term.key().toString());
        variables.put("HIGHLANDER_TOKEN", Long.toString(term.token()));
        variables.put(NODE, term.node());
        return tell(variables);
    }

    /** Completes after the first run of the script: nothing waits for a repetition. */
    private CompletionStage<?> tell(Map<String, String> variables) {
        int change = changes.incrementAndGet();
        return CompletableFuture.runAsync(() -> run(change, variables, false), thread);
    }

    private void run(int change, Map<String, String> variables, boolean again) {
        ProcessBuilder builder = launch.prepareTool().command("/bin/sh", "-c", SHELL, "highlander-on-change", script);
        builder.environment().putAll(variables);
        try {
            Process process = builder.start();
            if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
                narrator.say("the script of --on-change did not end within " + LIMIT_SECONDS + " s: killed it");
            } else if (process.exitValue() == AGAIN) {
                if (!again) {
                    narrator.say("the script of --on-change ended with status " + AGAIN + ": repeating it every "
                            + PAUSE_SECONDS + " s until it ends with another");
                }
                // After close(), the executor rejects the repetition.
                CompletableFuture.delayedExecutor(PAUSE_SECONDS, TimeUnit.SECONDS, thread)
                        .execute(() -> {
                            if (change == changes.get()) {
                                run(change, variables, true);
                            }
                        });
            } else if (process.exitValue() != 0) {
                narrator.say("the script of --on-change ended with status " + process.exitValue());
            }
        } catch (IOException e) {
            narrator.say("the script of --on-change can't be started: " + e.getMessage());
        } catch (InterruptedException e) {
            throw new IllegalStateException("Nobody interrupts this thread.", e);
        }
    }

    /** Waits for the last script. */
    void close() {
        thread.shutdown();
        try {
            thread.awaitTermination(LONGEST_WAIT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
