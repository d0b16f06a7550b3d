package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.postgres.internal.protocol.Intervals;
import dev.highlander.spi.NoteBoard;
import dev.highlander.time.Time;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the notes for a node, and knows what follows if it can't. A node that has not read them in its session takes no key,
 * because the key may be paused. After a later failure, it goes on with the notes that it knows. Used by the session's thread.
 */
final class NodeNotes {
    private static final System.Logger LOG = System.getLogger("dev.highlander.postgres");
    /** The longest wait for a locked table. Checks, releases and answers all wait behind a read. */
    private static final long LOCK_MILLIS = 250;

    private static final String UNREADABLE = "NOTES_UNREADABLE";
    private static final String TAKES_NOTHING =
            "This node takes no key until it has read that table, which holds the pauses of keys and the drains of nodes.";
    private static final String MAY_MISS =
            "This node may miss pauses and drains, so it may start work that should stay stopped.";
    private static final String STILL_EMPTY =
            "The table is still empty, but this node will not notice if a key is paused or a node is drained later.";

    private final SessionSettings settings;
    private final Time time;
    private final Consumer<Map<String, String>> listeners;

    private boolean hasListener;
    /** Whether a listener has yet to get the notes in this session. */
    private boolean unread;

    private boolean failed;
    private long readAt;
    private @Nullable Problem problem;
    private String logged = "";

    NodeNotes(SessionSettings settings, Time time, Consumer<Map<String, String>> listeners) {
        this.settings = settings;
        this.time = time;
        this.listeners = listeners;
    }

    void listenerAdded() {
        hasListener = settings.keepsLedger();
        connected();
    }

    void connected() {
        unread = hasListener;
        readAt = time.nanos();
    }

    boolean forbidsNewKeys() {
        return unread;
    }

    /** The nanoseconds until {@link #readIfDue} has work. */
    long dueIn() {
        return unread || failed ? readAt - time.nanos() : Long.MAX_VALUE;
    }

    /** Returns whether a read was due. A table that can't be read must not end the session, which would lose its keys. */
    boolean readIfDue(@Nullable LedgerNotes table) throws SQLException {
        if (table == null || dueIn() > 0) {
            return false;
        }
        try {
            var _ = load(table);
        } catch (RefusedException _) {
            // The condition and the log show the problem.
        }
        return true;
    }

    /** Reads the notes, and passes them to the listeners. */
    Optional<Map<String, String>> load(LedgerNotes table) throws SQLException, RefusedException {
        LedgerNotes.Reading reading;
        try {
            reading = table.read(Math.min(settings.lockMillis() / 4, LOCK_MILLIS));
        } catch (RefusedException e) {
            fail(e.problem());
            throw e;
        } catch (SQLException e) {
            Problems.rethrowIfOfConnection(e);
            Problem why = Problems.of(e, "this server");
            fail(why);
            throw new RefusedException(why, e);
        }
        if (reading.warning().isPresent()) {
            show(reading.warning().get(), STILL_EMPTY);
        } else if (problem != null) {
            problem = null;
            logged = "";
            log(System.Logger.Level.INFO, "can read pauses and drains again");
        }
        boolean awaited = unread;
        unread = false;
        failed = false;
        if (awaited || reading.notes().isPresent()) {
            listeners.accept(reading.notes().orElse(Map.of()));
        }
        return reading.notes();
    }

    private void fail(Problem why) {
        failed = true;
        readAt = time.nanos() + Intervals.poll(settings.lease());
        show(why, unread ? TAKES_NOTHING : MAY_MISS);
    }

    /** A problem that passes by itself keeps its code, so that it does not count as a refusal. */
    private void show(Problem why, String consequence) {
        String code = Problems.isRefusal(why) ? UNREADABLE : why.code();
        problem = new Problem(code, why.what() + " " + consequence, why.remedy());
        if (!logged.equals(code + consequence)) {
            logged = code + consequence;
            log(System.Logger.Level.WARNING, problem.toString());
        }
    }

    private void log(System.Logger.Level level, String text) {
        LOG.log(level, "node " + settings.node().name() + ": " + text);
    }

    /** The condition that names the problem, if there is one. As with an {@link Obstacle}, a node that runs keys stays ready. */
    Optional<Condition> condition(boolean runsKeys) {
        return Optional.ofNullable(problem)
                .map(why -> unread && failed && !runsKeys
                        ? Problems.conditionOf(why)
                        : new Condition(Condition.Phase.READY, Optional.of(why)));
    }

    /** Lets any thread read and write the notes, by asking the session's thread. Only a node with a ledger offers notes. */
    final class Store implements NoteBoard.Store {
        private final Questions questions;
        private final Runnable afterLoad;

        Store(Questions questions, Runnable afterLoad) {
            this.questions = questions;
            this.afterLoad = afterLoad;
        }

        @Override
        public CompletionStage<Boolean> keep(String id, String text) {
            return questions.ask(present -> table(present).keep(id, text));
        }

        @Override
        public CompletionStage<Boolean> replace(String id, String expected, String text) {
            return explained(questions.ask(present -> table(present).replace(id, expected, text)));
        }

        @Override
        public CompletionStage<Optional<Map<String, String>>> load() {
            return explained(questions.ask(present -> {
                try {
                    return NodeNotes.this.load(table(present));
                } finally {
                    afterLoad.run();
                }
            }));
        }

        private LedgerNotes table(SessionConnection present) {
            return Objects.requireNonNull(present.notes());
        }

        private <T> CompletionStage<T> explained(CompletableFuture<T> answer) {
            return answer.exceptionally(failure -> {
                throw questions.unavailable(failure);
            });
        }
    }
}
