package dev.highlander.internal.node;

import dev.highlander.Singleton;
import dev.highlander.SingletonListener;
import dev.highlander.Standstill;
import dev.highlander.State;
import dev.highlander.Term;
import dev.highlander.internal.job.OpenJob;
import dev.highlander.internal.job.OpenList;
import dev.highlander.internal.job.record.LastOutput;
import dev.highlander.internal.job.record.ListMark;
import dev.highlander.internal.reservation.ReservationStatus;
import dev.highlander.internal.singleton.HeldTerm;
import dev.highlander.internal.singleton.NodeResources;
import dev.highlander.internal.singleton.RestartPolicy;
import dev.highlander.internal.singleton.SingletonRunner;
import dev.highlander.internal.singleton.SingletonView;
import dev.highlander.internal.singleton.hints.SingletonHints;
import dev.highlander.internal.singleton.report.SingletonReporter;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.lock.StuckChildException;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.ChildCounts;
import dev.highlander.supervisor.ChildInfo;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Joins the runner, the reports and the hints of one singleton, and is that singleton for the application. */
public final class OpenSingleton implements Singleton {
    private final NodeRuntime node;
    private final SingletonView view;
    private final SingletonReporter reporter;
    private final SingletonHints hints;
    private final SingletonRunner runner;
    private volatile boolean isListed = true;

    OpenSingleton(
            SingletonView view,
            SingletonRunner.Settings ofRunner,
            SingletonHints.Settings ofHints,
            NodeRuntime node,
            NodeRuntime.Threads threads) {
        NodeResources shared = threads.ofRunners();
        this.node = node;
        this.view = view;
        this.reporter = new SingletonReporter(view, threads.log(), shared.decisions());
        this.hints =
                new SingletonHints(view, this::runner, reporter, ofHints, node.hints(), threads.placements(), shared);
        this.runner =
                new SingletonRunner(view, ofRunner, shared, reporter, hints, this::unlist, () -> node.leave(this));
    }

    void open(List<SingletonListener> listeners) {
        reporter.opened(this, listeners);
        hints.open();
    }

    private void unlist() {
        isListed = false;
        OpenSingletons.forget(this);
        node.closeJobs(view.jobs());
    }

    boolean isListed() {
        return isListed;
    }

    public SingletonView view() {
        return view;
    }

    public SingletonRunner runner() {
        return runner;
    }

    public SingletonHints hints() {
        return hints;
    }

    SingletonReporter reporter() {
        return reporter;
    }

    @Override
    public Key key() {
        return view.key();
    }

    @Override
    public State state() {
        return view.state();
    }

    @Override
    public boolean isHoldInterrupted() {
        return view.term().filter(HeldTerm::isInterrupted).isPresent();
    }

    @Override
    public Optional<Term> term() {
        return view.term().map(term -> term);
    }

    @Override
    public <T> Optional<T> service(Class<T> type) {
        return runner.startedService().filter(type::isInstance).map(type::cast);
    }

    @Override
    public List<JobStatus> jobs() {
        return view.jobs().stream().map(OpenJob::status).toList();
    }

    @Override
    public Optional<JobStatus> job(String name) {
        return openJob(name).map(OpenJob::status);
    }

    private Optional<OpenJob> openJob(String name) {
        return view.jobs().stream()
                .filter(job -> job.spec().name().equals(name))
                .findFirst();
    }

    /** The summary of the jobs that {@code job} lists. Empty unless it is a reader. */
    public Optional<ListMark> listOf(String job) {
        return openJob(job).flatMap(OpenJob::list).map(OpenList::mark);
    }

    /** Whether any job has a run on this node, including the listed ones. */
    public boolean hasOpenRun() {
        return view.jobs().stream()
                .flatMap(OpenJob::withListed)
                .anyMatch(job -> job.runsSince().isPresent());
    }

    /** See {@link OpenJob#keyRecords}, which all jobs of a node share. */
    public Map<String, String> keyRecords() {
        return view.jobs().stream().findFirst().map(OpenJob::keyRecords).orElse(Map.of());
    }

    /** The stack trace of the latest failure on this node: of the named job, or else of the child. It may hold secrets. */
    public Optional<LastOutput> lastTrace(String job) {
        if (view.jobs().isEmpty()) {
            return reporter.lastFailure()
                    .map(last -> LastOutput.of(
                            last.node(),
                            last.token().orElse(0),
                            last.at(),
                            last.cause().orElseThrow()));
        }
        return openJob(job)
                .or(() -> view.jobs().stream()
                        .flatMap(OpenJob::withListed)
                        .filter(each -> each.spec().name().equals(job))
                        .findFirst())
                .flatMap(OpenJob::lastTrace);
    }

    @Override
    public List<ChildInfo> whichChildren() {
        return runner.children();
    }

    @Override
    public ChildCounts countChildren() {
        return ChildCounts.of(whichChildren());
    }

    @Override
    public Optional<Duration> settling() {
        return view.settling();
    }

    @Override
    public Optional<Duration> standingAside() {
        return view.standingAside();
    }

    @Override
    public Optional<Standstill> standstill() {
        return hints.standstill();
    }

    @Override
    public Optional<Problem> labelProblem() {
        return hints.labelProblem();
    }

    @Override
    public boolean isCandidate() {
        return hints.placement().isCandidate();
    }

    @Override
    public boolean awaitRunning(Duration max) throws InterruptedException {
        long nanos = TimeUnit.NANOSECONDS.convert(max);
        return runner.await(state -> state == State.RUNNING || state == State.CLOSED, nanos)
                && view.state() == State.RUNNING;
    }

    @Override
    public Exit await() throws InterruptedException {
        // The caller is checked after each change of state: a child's thread may be unknown until its start has
        // returned.
        for (State seen = state(); seen != State.CLOSED; seen = state()) {
            if (runner.owns(Thread.currentThread())) {
                throw new IllegalStateException("The task or a listener of singleton " + key()
                        + " called await(), and would wait for itself. Call it from another thread, or use closed().");
            }
            if (seen == State.STUCK && runner.stuck().isDone()) {
                throw stuckChild();
            }
            awaitChange(seen);
        }
        reporter.awaitEndReported(); // or a main method could end the JVM before a failure is logged
        return runner.ended().join();
    }

    private void awaitChange(State seen) throws InterruptedException {
        runner.await(
                state ->
                        state != seen || (state == State.STUCK && runner.stuck().isDone()),
                Long.MAX_VALUE);
    }

    @Override
    public CompletionStage<Exit> closed() {
        CompletableFuture<Exit> closed = runner.ended();
        // Dependent actions must not run on the decisions thread, which watches the deadlines of all singletons.
        CompletableFuture<Exit> told = closed.thenApplyAsync(exit -> exit, reporter::execute);
        if (closed.isDone()) { // the listener thread may have ended
            told.complete(closed.join());
        }
        return told.minimalCompletionStage();
    }

    @Override
    public void stepDown(Duration standAside) {
        Objects.requireNonNull(standAside, "standAside");
        hints.stepDown(RestartPolicy.nanosAside(standAside));
    }

    @Override
    public Subscription listen(SingletonListener listener) {
        return reporter.listen(listener);
    }

    public boolean runsWithoutLock() {
        return view.reservation().kind() == ReservationStatus.Kind.WITHOUT_LOCK;
    }

    /** See {@link SingletonRunner#expectClose}. */
    public void expectClose() {
        runner.expectClose();
    }

    /** See {@link SingletonRunner#awaitAfterKilledRuns}. */
    public void awaitAfterKilledRuns(Supplier<CompletableFuture<?>> leftovers) {
        runner.awaitAfterKilledRuns(leftovers);
    }

    /** Begins to close in a process that stays, so a run keeps its reservation during its grace. */
    public void retire() {
        runner.close(StopReason.YIELDED, Long.MAX_VALUE);
    }

    /** Begins to close because the whole node ends, and does not wait. */
    public void beginToClose() {
        for (OpenJob job : view.jobs()) {
            job.nodeEnds();
        }
        runner.close(StopReason.SHUTDOWN, Long.MAX_VALUE);
    }

    @Override
    public void close() {
        runner.close(StopReason.SHUTDOWN, Long.MAX_VALUE);
        boolean interrupted = false;
        try {
            while (true) {
                // Check again after an interrupt: the caller may be a child that has just started and whose thread was
                // not registered yet.
                if (runner.owns(Thread.currentThread())) {
                    return;
                }
                try {
                    runner.await(state -> state == State.CLOSED || state == State.STUCK, Long.MAX_VALUE);
                    break;
                } catch (InterruptedException _) {
                    interrupted = true; // keep waiting, or the child would be left behind
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        if (view.state() == State.STUCK) {
            throw stuckChild();
        }
    }

    private StuckChildException stuckChild() {
        return new StuckChildException("The singleton " + key()
                + view.whyStuck()
                        .map(why -> " is stuck, so its key is not released. " + why)
                        .orElse(
                                " has ignored its kill and still runs, so its key is not released. Make it end when interrupted, or"
                                        + " close what it waits for in a Term.onStop hook."));
    }
}
