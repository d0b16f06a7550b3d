package dev.highlander.spring.internal.connections;

import dev.highlander.Term;
import dev.highlander.internal.node.OpenSingletons;
import dev.highlander.internal.reservation.Reserver;
import dev.highlander.internal.singleton.CutOff;
import dev.highlander.internal.singleton.TermFence;
import dev.highlander.internal.singleton.report.HangWatch;
import dev.highlander.jdbc.internal.loan.HandlerScope;
import dev.highlander.lock.Subscription;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Takes the database away from the handlers of one start of a listener or poller, shortly before they would halt the JVM. Core decides
 * when. The owner must keep a message with its source if {@link #keepsCurrentMessage} says so.
 *
 * <p>The same connections are shown to a {@link HangWatch}, even if no cut-off can come.
 */
public final class HandlerCutOff {
    public static final HandlerCutOff NEVER = new HandlerCutOff(null, null, false);

    static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    static final boolean HAS_JDBC =
            ClassUtils.isPresent("dev.highlander.jdbc.JdbcLocks", HandlerCutOff.class.getClassLoader());

    /** The cut-off that covers each thread. Unlike a scope, it exists without the JDBC module too. */
    private static final Map<Thread, HandlerCutOff> COVERED = new ConcurrentHashMap<>();

    private final @Nullable Term term;
    private final @Nullable CutOff decision;
    private final boolean keepsInterrupt;
    private final Set<HandlerScope> scopes = ConcurrentHashMap.newKeySet();

    /** The handlers whose messages stay with their source even before the cut-off. */
    private final Set<Thread> keeping = ConcurrentHashMap.newKeySet();

    private volatile boolean hasKeptMessage;
    private volatile boolean refusesConnections;
    private volatile boolean isCalledOff;

    /** Null for a listener, which is cut off only if its broker delivers an unacknowledged message again. */
    private volatile @Nullable BooleanSupplier redelivery;

    private HandlerCutOff(@Nullable Term term, @Nullable CutOff decision, boolean keepsInterrupt) {
        this.term = term;
        this.decision = decision;
        this.keepsInterrupt = keepsInterrupt;
    }

    public static boolean isSwitchedOn(BeanFactory beans) {
        return Binder.get(beans.getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, Environment.class))
                .bind("highlander.abort-connections", Boolean.class)
                .orElseGet(() -> true);
    }

    /**
     * Prepares the cut-off for the term of the current thread, unless that term can't end in a halt.
     *
     * @param keepsInterrupt true if the owner interrupts its handlers too, so that no interrupt may be cleared
     * @param blockAcks keeps the handlers from acknowledging. None of them sees a failure before it has returned
     * @param blockOwnAck does the same for the handler of the current thread alone
     */
    public static HandlerCutOff prepare(boolean keepsInterrupt, Runnable blockAcks, Runnable blockOwnAck) {
        Optional<Term> term = Term.current();
        CutOff decision = term.flatMap(CutOff::of).orElse(null);
        if (decision == null) {
            return onlyWatch();
        }
        HandlerCutOff cutOff = watched(term.orElseThrow(), decision, keepsInterrupt);
        decision.addSteps(
                blockAcks, () -> cutOff.cut(term.orElseThrow()), () -> cutOff.keepCurrentMessage(blockOwnAck));
        return cutOff;
    }

    /** Like {@link #prepare}, for handlers that must never be made to fail. */
    public static HandlerCutOff onlyWatch() {
        return Term.current().map(term -> watched(term, null, false)).orElse(NEVER);
    }

    private static HandlerCutOff watched(Term term, @Nullable CutOff decision, boolean keepsInterrupt) {
        HandlerCutOff cutOff = new HandlerCutOff(term, decision, keepsInterrupt);
        if (decision == null
                && TermFence.of(term)
                        .filter(fence -> fence.mode() == TermFence.Mode.STRICT)
                        .isPresent()) {
            FenceSwitch.warnOfUnfencedHandlers(term.key());
        }
        Optional<String> url = Reserver.of(term).jdbcUrl();
        if (url.isPresent()) {
            OpenSingletons.workOf(term)
                    .ifPresent(work -> HangWatch.begin(work, term, () -> cutOff.snapshot(url.get())));
        }
        return cutOff;
    }

    private BooleanSupplier snapshot(String urlOfLocks) {
        List<BooleanSupplier> all = new ArrayList<>();
        for (HandlerScope scope : scopes) {
            all.add(scope.snapshot(urlOfLocks));
        }
        return () -> all.stream().anyMatch(BooleanSupplier::getAsBoolean);
    }

    private void keepCurrentMessage(Runnable blockOwnAck) {
        if (protectsCurrentThread() && keeping.add(Thread.currentThread())) {
            hasKeptMessage = true;
            blockOwnAck.run();
            LOG.log(
                    Level.WARNING,
                    "{0} has lost its key in the middle of a message. That message is not acknowledged, so the next holder can repeat it.",
                    Objects.requireNonNull(term).key());
        }
    }

    private boolean protectsCurrentThread() {
        return !isCalledOff && equals(COVERED.get(Thread.currentThread()));
    }

    public boolean isPossible() {
        return decision != null;
    }

    /** If so, the outcome of this thread's handler says nothing about its message, because it may have swallowed its failure. */
    public boolean keepsCurrentMessage() {
        return hasBegun() || keeping.contains(Thread.currentThread());
    }

    /** Lets this thread acknowledge again. Call this only while the key is held, as when a late check has confirmed it after all. */
    public void beginMessage() {
        keeping.remove(Thread.currentThread());
    }

    /** Whether {@link #keepsCurrentMessage} has been true on any thread. */
    public boolean hasKeptAnyMessage() {
        return hasBegun() || hasKeptMessage;
    }

    public boolean hasBegun() {
        return decision != null && decision.hasBegun() && !isCalledOff;
    }

    /** Lets the default fence cover a handler only from the moment when {@code isCertain} says so on its thread. */
    public void askAboutRedelivery(BooleanSupplier isCertain) {
        redelivery = isCertain;
    }

    /** Leaves the handlers alone, because a failure would lose a message. */
    public void callOff() {
        isCalledOff = true;
    }

    /** Notes the connections that the current thread borrows, until it closes the result. */
    public Subscription cover() {
        Thread thread = Thread.currentThread();
        if (term == null || COVERED.putIfAbsent(thread, this) != null) {
            return () -> {};
        }
        Subscription scope = HAS_JDBC ? new ScopeOwner().bind(term) : () -> {};
        return () -> {
            scope.close();
            keeping.remove(thread);
            COVERED.remove(thread);
        };
    }

    /** Refuses the current thread all connections once {@code isOver}, for the rest of its life. */
    public void limitConnections(BooleanSupplier isOver) {
        if (HAS_JDBC) {
            HandlerScope.bind(Objects.requireNonNull(term), isOver::getAsBoolean);
        }
    }

    private void cut(Term lost) {
        if (isCalledOff) {
            return;
        }
        refusesConnections = true;
        if (!COVERED.containsValue(this)) {
            return;
        }
        for (HandlerScope scope : scopes) {
            scope.cutOff();
        }
        LOG.log(
                Level.WARNING,
                "{0} has lost its key and has not stopped in time, so its handlers lose their database connections. The messages in"
                        + " hand are not acknowledged, and the next holder may repeat them.",
                lost.key());
    }

    /** A separate class, because the JDBC module may be absent. */
    private final class ScopeOwner implements HandlerScope.Owner {
        Subscription bind(Term covered) {
            HandlerScope scope = HandlerScope.bind(covered, this);
            scopes.add(scope);
            return () -> {
                scopes.remove(scope);
                scope.close();
            };
        }

        @Override
        public boolean mayCutOff() {
            return isPossible();
        }

        @Override
        public boolean refusesConnections() {
            return refusesConnections;
        }

        @Override
        public boolean keepsInterrupt() {
            return keepsInterrupt;
        }

        @Override
        public boolean allowsFence(boolean isStrict) {
            boolean canKeepMessage = isPossible() && !isCalledOff;
            if (!canKeepMessage && isStrict) {
                FenceSwitch.warnOfUnfencedHandlers(Objects.requireNonNull(term).key());
            }
            return canKeepMessage;
        }

        @Override
        public boolean getsEachItemAgain() {
            return redelivery == null;
        }

        @Override
        public boolean getsItemAgain() {
            BooleanSupplier isCertain = redelivery;
            return !isCalledOff && (isCertain == null || isCertain.getAsBoolean());
        }

        @Override
        public void keepCurrentMessage() {
            Objects.requireNonNull(decision).keepCurrentMessage();
        }
    }
}
