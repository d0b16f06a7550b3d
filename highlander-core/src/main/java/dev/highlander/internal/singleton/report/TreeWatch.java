package dev.highlander.internal.singleton.report;

import static dev.highlander.internal.singleton.report.RecentFailures.MAX_START;
import static dev.highlander.internal.singleton.report.RecentFailures.RECENT;

import dev.highlander.internal.parallel.AwaitedWorkers;
import dev.highlander.internal.request.Trouble;
import dev.highlander.internal.request.Trouble.Kind;
import dev.highlander.internal.singleton.HeldTerm;
import dev.highlander.internal.singleton.SingletonView;
import dev.highlander.internal.supervisor.TreeListener;
import dev.highlander.internal.supervisor.TreeRecipe;
import dev.highlander.internal.supervisor.WorkProbe;
import dev.highlander.supervisor.ChildSpec;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * Knows which children in a singleton's tree are in trouble, by the same limits as for a child alone. The singleton's machine hears nothing
 * of that, because it would kill the whole tree, and so cut the graces of the siblings short.
 */
final class TreeWatch implements TreeListener {
    /** The last two failures of a child. */
    private record Failures(Instant previous, Instant latest, String cause) {}

    private final SingletonView view;
    private final NodeLog log;
    private final AtomicBoolean hasWarnedOfCommand = new AtomicBoolean();
    private final Set<WorkProbe> probes = ConcurrentHashMap.newKeySet();

    @GuardedBy("this")
    private final Map<String, Instant> startingSince = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Map<String, Failures> failures = new LinkedHashMap<>();

    TreeWatch(SingletonView view, NodeLog log) {
        this.view = view;
        this.log = log;
    }

    @Override
    public void needsOutageGrace(ChildSpec child, @Nullable Duration limit) {
        log.checkOutageGrace(child, limit);
    }

    @Override
    public void follow(WorkProbe part, CompletionStage<?> ended) {
        probes.add(part);
        var _ = ended.thenRun(() -> probes.remove(part));
    }

    @Override
    public void interrupting(Thread thread) {
        AwaitedWorkers.checkLoop(view.key(), thread, log.events::execute);
    }

    /** Warns once, if other nodes take the death of this process as the end of the tree. */
    @Override
    public void startsCommand(String path) {
        if (view.spec().start() instanceof TreeRecipe tree
                && tree.diesWithProcess()
                && !hasWarnedOfCommand.getAndSet(true)) {
            log.post(Level.WARNING, view.key() + ": " + LogLines.unseenCommand(path));
        }
    }

    /** See {@link WorkProbe#workedAt}. */
    long workedAt() {
        return probes.stream().mapToLong(WorkProbe::workedAt).min().orElse(WorkProbe.NOW);
    }

    @Override
    public synchronized void starting(String path) {
        startingSince.put(path, now());
    }

    @Override
    public synchronized void started(String path) {
        startingSince.remove(path);
    }

    @Override
    public boolean hasLostKey() {
        return view.term().filter(term -> !term.isHeld()).isPresent();
    }

    @Override
    public synchronized void failed(String path, Throwable cause) {
        if (view.term().filter(HeldTerm::isHeld).isPresent()) { // or else the loss may be the cause
            Failures before = failures.get(path);
            failures.put(
                    path,
                    new Failures(
                            before == null ? Instant.MIN : before.latest, now(), FailureName.endingSentence(cause)));
        }
    }

    @Override
    public synchronized void ended(String path) {
        startingSince.remove(path);
        forgetOldFailures();
    }

    synchronized void inheritFailures(TreeWatch previous) {
        synchronized (previous) {
            failures.putAll(previous.failures);
        }
    }

    /** The worst trouble of any child. */
    synchronized Optional<Trouble> trouble() {
        Optional<String> stuck = view.whyTreeIsStuck();
        if (stuck.isPresent()) {
            return Optional.of(new Trouble(Kind.CHILD_STUCK, "a child in its tree is stuck. " + stuck.get()));
        }
        for (Map.Entry<String, Instant> start : startingSince.entrySet()) {
            if (start.getValue().plus(MAX_START).isBefore(now())) {
                return troubleOf(Kind.NEVER_READY, start.getKey(), "has started, but does not get ready.");
            }
        }
        forgetOldFailures();
        Optional<Trouble> single = Optional.empty();
        for (Map.Entry<String, Failures> child : failures.entrySet()) {
            String when = " in the last " + RECENT.toMinutes() + " minutes: " + child.getValue().cause;
            if (isRecent(child.getValue().previous)) {
                return troubleOf(Kind.CHILD_KEEPS_FAILING, child.getKey(), "has failed repeatedly" + when);
            }
            single = troubleOf(Kind.FAILED_RECENTLY, child.getKey(), "has failed" + when);
        }
        return single;
    }

    private static Optional<Trouble> troubleOf(Kind kind, String path, String what) {
        return Optional.of(new Trouble(kind, "its child " + path + " " + what));
    }

    @GuardedBy("this")
    private void forgetOldFailures() {
        failures.values().removeIf(each -> !isRecent(each.latest));
    }

    private boolean isRecent(Instant failure) {
        return failure.plus(RECENT).isAfter(now());
    }

    private Instant now() {
        return view.locks().time().instant();
    }
}
