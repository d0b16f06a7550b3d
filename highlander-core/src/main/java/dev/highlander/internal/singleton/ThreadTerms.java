package dev.highlander.internal.singleton;

import dev.highlander.Term;
import dev.highlander.internal.job.OpenJob;
import dev.highlander.internal.supervisor.ServiceChild;
import dev.highlander.internal.thread.OwnedThreads;
import dev.highlander.internal.thread.ThreadDump;
import dev.highlander.lock.Subscription;
import dev.highlander.time.Time;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Knows which term a thread works under: that of its child, or one that is lent to it. */
public final class ThreadTerms {
    private static final Set<SingletonView> WITH_CHILD = ConcurrentHashMap.newKeySet();
    private static final Map<Thread, Term> LENT = new ConcurrentHashMap<>();

    private ThreadTerms() {}

    /** Leaves out a singleton on a test's clock, because that clock runs its threads. */
    @SuppressWarnings("ReferenceEquality")
    static void add(SingletonView withChild) {
        if (withChild.locks().time() == Time.system()) {
            WITH_CHILD.add(withChild);
        }
    }

    static void remove(SingletonView singleton) {
        WITH_CHILD.remove(singleton);
    }

    public static Stream<SingletonView> ownersOf(Thread thread) {
        return WITH_CHILD.stream().filter(singleton -> singleton.childOwns(thread));
    }

    /** The stop of a component has no term, like its own threads. Otherwise it would get no connection after a loss, and would fail. */
    public static Optional<Term> current() {
        Thread thread = Thread.currentThread();
        Term lent = lentTo(thread);
        if (lent != null || ServiceChild.isInStopOfComponent()) {
            return Optional.ofNullable(lent);
        }
        OwnedThreads.Mark mark = OwnedThreads.markOf(thread);
        if (mark == null) {
            return Optional.empty();
        }
        if (mark.lastOwner instanceof SingletonView last && WITH_CHILD.contains(last)) {
            Optional<Term> term = termIn(last, thread);
            if (term.isPresent()) {
                return term;
            }
        }
        for (SingletonView each : WITH_CHILD) {
            Optional<Term> term = termIn(each, thread);
            if (term.isPresent()) {
                mark.lastOwner = each;
                return term;
            }
        }
        return Optional.empty();
    }

    private static Optional<Term> termIn(SingletonView singleton, Thread thread) {
        // Ask the jobs first, because a run can begin before the start of their child has returned.
        for (OpenJob job : singleton.jobs()) {
            Optional<Term> ofRun = job.termOf(thread);
            if (ofRun.isPresent()) {
                return ofRun;
            }
        }
        ChildUnderTerm present = singleton.child;
        return present != null && present.owns(thread) ? Optional.of(present.term()) : Optional.empty();
    }

    /** Makes the current thread part of the child of {@code term}, until the same thread closes the result. Loans may be nested. */
    public static Subscription lend(Term term) {
        Thread thread = Thread.currentThread();
        Term before = LENT.put(thread, term);
        boolean isNewInDumps = ThreadDump.include(thread);
        return () -> {
            LENT.compute(thread, (_, _) -> before);
            if (isNewInDumps) {
                ThreadDump.forget(thread);
            }
        };
    }

    static @Nullable Term lentTo(Thread thread) {
        return LENT.get(thread);
    }
}
