package dev.highlander.internal.supervisor;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Task;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The place of one run of a child in its tree. It carries what {@link Child} can't: reports up to the singleton, and the circumstances of a
 * stop down to supervisors and wrapped singletons. They find it on their starting thread, so it also passes through an application's own
 * recipes. It never delays a halt or hastens a release, so a mistake here causes no second copy.
 */
public final class TreeScope {
    private static final ThreadLocal<@Nullable TreeScope> CURRENT = new ThreadLocal<>();
    private static final ThreadLocal<@Nullable TreeScope> OF_TASK = new ThreadLocal<>();

    /**
     * The parts of the singleton above that all scopes of its tree share.
     *
     * @param reserveKeyFor gives the singleton the outage grace of a child that is starting
     */
    public record Owner(TreeListener listener, StuckChildren stuckChildren, Consumer<ChildSpec> reserveKeyFor) {}

    private final Owner owner;
    private final String path;

    /** The shortest outage grace that is set on this child or a tree around it. */
    private final @Nullable Duration outageLimit;

    private final CompletableFuture<Void> expectedClose = new CompletableFuture<>();
    private final CompletableFuture<Void> shutdown = new CompletableFuture<>();
    private final List<Consumer<OutageStop>> outageListeners = new CopyOnWriteArrayList<>();

    private TreeScope(Owner owner, String path, @Nullable Duration outageLimit) {
        this.owner = owner;
        this.path = path;
        this.outageLimit = outageLimit;
    }

    public static TreeScope ofRootSupervisor() {
        return new TreeScope(new Owner(TreeListener.NONE, new StuckChildren(), _ -> {}), "", null);
    }

    public static TreeScope ofSingleton(ChildSpec child, Owner owner) {
        return new TreeScope(owner, "", child.outageGrace().orElse(null));
    }

    /** The scope of the child that the current thread is starting, if a supervisor or a singleton starts it. */
    public static @Nullable TreeScope current() {
        return CURRENT.get();
    }

    /** Runs {@code recipe} with this as the {@linkplain #current current} scope. */
    public Child start(Callable<Child> recipe) throws Exception {
        TreeScope outer = CURRENT.get();
        CURRENT.set(this);
        try {
            return recipe.call();
        } finally {
            CURRENT.set(outer);
        }
    }

    /** Runs the code of this scope's task, on the task's own thread. */
    void run(Task task) throws Exception {
        OF_TASK.set(this);
        try {
            task.run();
        } finally {
            OF_TASK.remove();
        }
    }

    /** Tells the singleton above that the current thread starts a command, if that thread runs a task or starts a child. */
    public static void reportCommand() {
        TreeScope scope = CURRENT.get() != null ? CURRENT.get() : OF_TASK.get();
        if (scope != null) {
            scope.listener().startsCommand(scope.path);
        }
    }

    public TreeScope forChild(ChildSpec child) {
        Duration own = child.outageGrace().orElse(null);
        boolean isShorter = own != null && (outageLimit == null || own.compareTo(outageLimit) < 0);
        return new TreeScope(owner, pathOf(child.id()), isShorter ? own : outageLimit);
    }

    public String pathOf(String childId) {
        return path.isEmpty() ? childId : path + "/" + childId;
    }

    public TreeListener listener() {
        return owner.listener;
    }

    public StuckChildren stuckChildren() {
        return owner.stuckChildren;
    }

    /** Asks the singleton above for the outage grace of a child that starts inside this scope. */
    public void requestOutageGrace(ChildSpec child) {
        if (child.outageGrace().isPresent()) {
            owner.listener.needsOutageGrace(child, outageLimit);
            if (outageLimit == null) {
                owner.reserveKeyFor.accept(child);
            }
        }
    }

    /** Tells the supervisors in this scope, unless it has an outage grace of its own: then its children share that time instead. */
    public void announce(OutageStop stop) {
        if (outageLimit == null) {
            outageListeners.forEach(supervisor -> supervisor.accept(stop));
        }
    }

    public void onOutageStop(Consumer<OutageStop> supervisor) {
        outageListeners.add(supervisor);
    }

    /** Says that a shutdown has begun, and will reach this child later. Unlike {@link #beginShutdown}, it shortens no grace. */
    public void expectClose() {
        expectedClose.complete(null);
    }

    public boolean expectsClose() {
        return expectedClose.isDone();
    }

    public void onExpectedClose(Runnable action) {
        var _ = expectedClose.thenRun(action);
    }

    /** Says that the present or next stop is neither a restart nor a handover, so the process may end soon. */
    public void beginShutdown() {
        shutdown.complete(null);
    }

    public boolean isShuttingDown() {
        return shutdown.isDone();
    }

    public void onShutdown(Runnable action) {
        var _ = shutdown.thenRun(action);
    }
}
