package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.postgres.internal.protocol.LockId;
import dev.highlander.postgres.internal.protocol.Reply;
import dev.highlander.postgres.internal.protocol.Request;
import dev.highlander.spi.Conditions;
import dev.highlander.time.Time;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Executes the requests of the protocol and the duties between them, and publishes the condition that follows from their results.
 * {@link PostgresSession} decides when each of them runs, and calls them on its thread.
 */
final class SessionWork {
    /** The most texts in one statement, so that it does not delay the next check. */
    private static final int MAX_TEXTS = 100;

    private final Connector connector;
    private final Time time;
    private final Conditions conditions;
    private final ProtocolRunner runner;
    private final JdbcNeighbours neighbours;
    private final ReservationMark mark;
    private final NodeNotes nodeNotes;
    private final LoginRotation rotation;
    private final Questions questions;
    private final Obstacle obstacle = new Obstacle();
    private final ConcurrentLinkedQueue<String> texts = new ConcurrentLinkedQueue<>();

    SessionWork(
            Connector connector,
            Time time,
            Conditions conditions,
            ProtocolRunner runner,
            JdbcNeighbours neighbours,
            ReservationMark mark,
            NodeNotes nodeNotes,
            LoginRotation rotation,
            Questions questions) {
        this.connector = connector;
        this.time = time;
        this.conditions = conditions;
        this.runner = runner;
        this.neighbours = neighbours;
        this.mark = mark;
        this.nodeNotes = nodeNotes;
        this.rotation = rotation;
        this.questions = questions;
    }

    void connected(long now) {
        obstacle.connected(now);
    }

    Reply execute(SessionConnection present, Request request, PoolerCheck poolerCheck)
            throws SQLException, RefusedException {
        List<LockId> interrupted = runner.interruptedOf(request);
        boolean forbidsNewKeys = nodeNotes.forbidsNewKeys() || poolerCheck.isUnfinished();
        if (request instanceof Request.Try && interrupted.isEmpty() && forbidsNewKeys) {
            return new Reply.Acquired(Set.of(), true, 0); // these locks count as held by another session
        }
        if (request instanceof Request.IssueTokens
                || (request instanceof Request.AnnounceTerms && !interrupted.isEmpty())) {
            Set<LockId> elsewhere =
                    neighbours.held(present.plain(), interrupted.isEmpty() ? request.locks() : interrupted);
            if (!elsewhere.isEmpty()) {
                return new Reply.HeldElsewhere(elsewhere);
            }
        }
        try {
            Reply reply = present.requests().execute(request, runner.runsKeys());
            Optional<Problem> met = present.requests().takeObstacle();
            if (met.isPresent()) {
                obstacle.met(met.get(), time.nanos());
                if (met.get().code().equals("LEDGER_PRIVILEGE")) {
                    rotation.deniedInSession();
                }
            } else if (request instanceof Request.AnnounceTerms && interrupted.isEmpty() && runner.isAnnouncing()) {
                obstacle.overcome();
                showCondition();
            }
            return reply;
        } catch (SQLException e) {
            if (!Problems.isOfConnection(e) && !request.locks().isEmpty()) {
                obstacle.met(Problems.of(e, connector.where()), time.nanos());
            }
            throw e;
        }
    }

    /** Call this after each good check. */
    void checked() {
        if (runner.starting() <= neighbours.keepOnly(runner::settles)) {
            obstacle.idle(time.nanos(), runner.round());
        }
        showCondition();
    }

    /** Usually nothing has changed, which a single query shows. */
    void lookAtTables(Connection on) throws SQLException {
        if (!neighbours.knowsTables() && mark.needsNoReview(on, JdbcNeighbours.NO_TABLES)) {
            neighbours.sawNoTables();
        } else {
            neighbours.look(on);
            mark.review(on);
            if (mark.hasLostRights()) {
                rotation.deniedInSession();
            }
        }
    }

    void readNotes(SessionConnection present) throws SQLException {
        if (!runner.takesBack() && nodeNotes.readIfDue(present.notes())) {
            showCondition();
        }
    }

    /** Unlike the other methods, this may be called on any thread. */
    void queueText(String text) {
        texts.add(text);
    }

    void dropTexts() {
        texts.clear();
    }

    boolean sendTexts(SessionConnection present) throws SQLException {
        boolean any = sendQueuedTexts(present);
        if (any) {
            runner.heard(present.notifications());
        }
        return any;
    }

    boolean sendQueuedTexts(SessionConnection present) throws SQLException {
        List<String> messages = new ArrayList<>();
        for (String next = texts.poll(); next != null; next = messages.size() < MAX_TEXTS ? texts.poll() : null) {
            messages.add("say " + next);
        }
        if (messages.isEmpty()) {
            return false;
        }
        present.notifyIfRoom(messages);
        return true;
    }

    boolean answerOne(SessionConnection present) throws SQLException {
        boolean any = questions.answerOne(present);
        if (any) {
            runner.heard(present.notifications());
        }
        return any;
    }

    /** Takes one step that makes a later takeover faster. Returns false if there is nothing left to do. */
    boolean getReady(SessionConnection present) throws SQLException, RefusedException {
        if (runner.takesBack()) {
            return false;
        }
        OptionalLong last = runner.tokenToExceed();
        return (last.isPresent() && present.requests().makeToken(last.getAsLong()))
                || questions.warmUpRead(present)
                || present.requests().warmUpFurther();
    }

    /** Publishes the condition of a connected node. */
    void showCondition() {
        boolean runsKeys = runner.runsKeys();
        Condition next = obstacle.condition(runsKeys)
                .or(() -> nodeNotes.condition(runsKeys))
                .orElse(new Condition(Condition.Phase.READY, neighbours.problem()));
        conditions.become(next, Runnable::run);
    }
}
