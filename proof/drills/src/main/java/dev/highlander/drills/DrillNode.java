package dev.highlander.drills;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.Transition;
import dev.highlander.WhenStuck;
import dev.highlander.drills.judge.Line;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Command;
import dev.highlander.supervisor.Supervisor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;

/**
 * A node as users write it, for drills: contends through Highlander, and runs a child that logs each step.
 *
 * <p>A lease as short as the drills' is refused with {@link WhenStuck#HALT}; the child here ends when it is interrupted.
 */
public final class DrillNode {
    static final Namespace NAMESPACE = new Namespace("drills");

    /** For how long a node that yields stands aside. */
    private static final Duration STAND_ASIDE = Duration.ofMillis(100);

    private final NodeArguments arguments;
    private final LineLog log;
    private final StageLog stages;
    private final Job job;
    private final ThreadFactory threads = Virtual.threads();

    private DrillNode(NodeArguments arguments) {
        this.arguments = arguments;
        this.log = new LineLog(arguments.log());
        this.stages = new StageLog(log);
        this.job = new Job(log, arguments.period());
    }

    /** Runs until it is killed, or its standard input ends. */
    public static void main(String[] args) throws InterruptedException {
        NodeArguments arguments = NodeArguments.parse(args);
        run(arguments, connect(arguments));
    }

    /** The same on another lock service. */
    public static void run(NodeArguments arguments, Locks locks) throws InterruptedException {
        new DrillNode(arguments).run(locks);
    }

    private static Locks connect(NodeArguments arguments) {
        PostgresLocks.Builder builder = PostgresLocks.builder()
                .url(arguments.url())
                .namespace(NAMESPACE)
                .node(Node.named(arguments.name()))
                .lease(arguments.lease());
        if (arguments.mode().listens()) {
            builder.listen(new InetSocketAddress(Forger.addressOf(arguments.name()), 0));
        }
        return (arguments.ledger() ? builder.ledger() : builder).connect();
    }

    private void run(Locks locks) throws InterruptedException {
        Highlander highlander = Highlander.with(locks).whenStuck(WhenStuck.REPORT);
        if (!arguments.mode().isIdle()) {
            highlander = highlander.listener(this::tell);
        }
        List<Singleton> singletons = new ArrayList<>();
        for (int i = 0; i < arguments.keys(); i++) {
            singletons.add(highlander.start(child(highlander, "job-" + i)));
        }
        synchronized (this) { // A newer condition is told after this one.
            var _ = locks.listen(this::tellCondition);
            tellCondition(locks.condition());
        }
        Orders.obey(_ -> singletons.forEach(singleton -> singleton.stepDown(STAND_ASIDE)));
        new CountDownLatch(1).await();
    }

    private synchronized void tellCondition(Condition condition) {
        stages.tell(condition);
    }

    private void tell(Transition transition) {
        stages.tell(transition);
        if (arguments.mode() == NodeArguments.Mode.COMMAND
                && transition.from().hasChild()
                && !transition.to().hasChild()) {
            // A command that was killed could not say so itself.
            log.add(Line.Kind.STOP, transition.token().orElse(0));
        }
    }

    private ChildSpec child(Highlander highlander, String id) {
        return switch (arguments.mode()) {
            case MANY_TASKS -> highlander.task(id, this::idle).threads(threads);
            case TASK -> highlander.task(id, term -> job.run(term.token()));
            case CAREFUL_TASK, LISTENING_TASK -> highlander.task(id, term -> job.run(term.token(), term));
            case JOB -> // a reservation would hide whether the node takes its key back
                endlessRun(highlander.outlast(Duration.ZERO), id);
            case RESERVED_JOB -> endlessRun(highlander, id);
            case TREE ->
                ChildSpec.tree(
                        id,
                        Supervisor.oneForOne(
                                ChildSpec.task("idle", new CountDownLatch(1)::await), JobComponent.spec(id, job)));
            case COMMAND ->
                ChildSpec.command(
                        id,
                        Command.of(JavaCommand.of(
                                        CommandBody.class,
                                        List.of(arguments.log().toString(), Long.toString(arguments.period())))
                                .toArray(String[]::new)));
            case COMPONENT -> JobComponent.spec(id, job);
            case IDLE_TASK -> highlander.task(id, this::idle);
        };
    }

    private ChildSpec endlessRun(Highlander highlander, String id) {
        Schedule often = Schedule.fixedDelay(Duration.ofSeconds(1));
        return highlander.jobs(
                id, JobSpec.of(id, often, run -> job.run(run.term().token(), run.term())));
    }

    private void idle(Term term) throws InterruptedException {
        log.add(Line.Kind.START, term.token());
        try {
            new CountDownLatch(1).await();
        } finally {
            log.add(Line.Kind.STOP, term.token());
        }
    }
}
