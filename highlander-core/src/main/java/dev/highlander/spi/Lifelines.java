package dev.highlander.spi;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.internal.lifeline.AnnouncementFormat;
import dev.highlander.internal.lifeline.Lifeline;
import dev.highlander.internal.lifeline.LifelineCaller;
import dev.highlander.internal.lifeline.ListenAddress;
import dev.highlander.internal.lifeline.ProcessInstanceId;
import dev.highlander.internal.lifeline.ProcessLifelines;
import dev.highlander.internal.lifeline.Route;
import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Node;
import dev.highlander.lock.Subscription;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Certificates of death for one node of a lock service. The service stores the {@link #announcement()} with each term that this
 * class {@link #covers}, and {@linkplain #watch watches} the announcements of the terms that it waits for.
 *
 * <p>With {@link Listen#OFF} there is no thread and no port. Any thread may call the methods, and only {@link #connected} blocks.
 */
public final class Lifelines {
    /** The most characters of an announcement. */
    public static final int LONGEST = 200;

    private static final System.Logger LOG = System.getLogger("dev.highlander");
    /** The command line shows this logger even without {@code -v}. */
    private static final System.Logger ADVICE = System.getLogger("dev.highlander.advice");

    /** Receives news of the watched announcements, on the service's thread. */
    public interface Watcher {
        /** All processes of the announcement are certainly dead. This is repeated if the text is watched anew. */
        void dead(String announcement);

        /** A watched process has released a key or hung up. This proves nothing, but the keys are worth reading now. */
        void look();

        /** The process with this run id has hung up. Unless a service can use the id, it looks at all keys. */
        default void hungUp(String run) {
            look();
        }
    }

    private final Listen listen;
    private final String node;
    private final Conditions conditions;
    private final Executor serviceThread;
    private final @Nullable LifelineCaller caller;
    private final Subscription texts;
    private final AtomicBoolean hinted = new AtomicBoolean();
    private volatile boolean hasCoverableClaim;
    private volatile boolean listens;
    private volatile @Nullable Lifeline own;
    private volatile @Nullable String ownWords;
    // Only the service's thread uses these three.
    private Optional<Problem> noAddress = Optional.empty();
    private Optional<Problem> unreached = Optional.empty();
    private Optional<Problem> shown = Optional.empty();

    private Lifelines(
            Listen listen,
            Node node,
            Lease lease,
            Time time,
            Conditions conditions,
            Messages messages,
            Executor serviceThread,
            Watcher watcher) {
        this.listen = listen;
        this.node = node.name();
        this.conditions = conditions;
        this.serviceThread = serviceThread;
        if (listen.auto || listen.named != null) {
            ProcessLifelines.refuseWindows();
        }
        if (listen.guard != null && listen.ownPort == Listen.OwnPort.NEXT_PORT && listen.port == Listen.LAST_PORT) {
            throw new IllegalArgumentException("The guard needs the port " + listen.port
                    + ", and this process the next one. Choose a lower port.");
        }
        if (listen.named != null) {
            listenAt(listen.named.address());
        }
        LifelineCaller made =
                listen.isOn() ? new LifelineCaller(node.name(), lease, time, new Told(watcher, messages)) : null;
        this.caller = made;
        this.texts = made == null ? () -> {} : messages.listen(made::heard);
    }

    /**
     * Starts to listen if the address is named. For {@code auto}, {@link #connected} does that.
     *
     * @param conditions gets the problems of listening, which it shows while the service is ready and has no other
     * @param messages tells peers that they can't be reached
     * @param serviceThread runs the calls of {@code watcher}
     * @throws IllegalStateException with the remedy, if this process can't listen at a named address
     * @throws IllegalArgumentException on Windows, unless {@code listen} is off, and for a guard at the last port
     */
    public static Lifelines open(
            Listen listen,
            Node node,
            Lease lease,
            Time time,
            Conditions conditions,
            Messages messages,
            Executor serviceThread,
            Watcher watcher) {
        return new Lifelines(listen, node, lease, time, conditions, messages, serviceThread, watcher);
    }

    /**
     * Chooses the address for {@code auto}, once. Call this after each successful connection, before taking a key. A failure
     * becomes a problem of the condition, and the next call tries again.
     *
     * @param url the URL of the server, or its hosts as in {@code a:5432,b:5432}. It is never logged
     */
    public synchronized void connected(String url) {
        if (!listen.auto || listens) {
            return;
        }
        Optional<Problem> outcome = tryRoute(url);
        serviceThread.execute(() -> {
            noAddress = outcome;
            show();
        });
    }

    private Optional<Problem> tryRoute(String url) {
        try {
            listenAt(new Route().localAddress(url));
            return Optional.empty();
        } catch (IllegalStateException | IllegalArgumentException e) {
            return Optional.of(new Problem(
                    "NOT_LISTENING",
                    String.valueOf(e.getMessage()),
                    "Other nodes can't take over at once if this process is killed. Set listen to an address of this machine"
                            + " and a free port, such as 10.0.0.5:7000."));
        }
    }

    private void listenAt(InetAddress address) {
        Listen.Guard guard = listen.guard;
        if (guard == null || listen.ownPort != Listen.OwnPort.NOWHERE) {
            Lifeline lifeline = guard == null || listen.port == 0 || listen.ownPort == Listen.OwnPort.FREE_PORT
                    ? ProcessLifelines.at(new ListenAddress(address, guard == null ? listen.port : 0))
                    : besideGuard(address);
            own = lifeline;
            ownWords = AnnouncementFormat.wire(new Announcement(lifeline.process(), lifeline.address()));
        }
        if (guard != null) {
            guard.listenAt(new InetSocketAddress(address, listen.port));
        }
        listens = true;
    }

    private Lifeline besideGuard(InetAddress address) {
        String why = " The guard needs the port " + listen.port + ", and this process the next one.";
        try {
            return ProcessLifelines.at(new ListenAddress(address, listen.port + 1));
        } catch (IllegalStateException e) {
            throw new IllegalStateException(e.getMessage() + why, e.getCause());
        }
    }

    private void show() {
        Optional<Problem> problem = noAddress.or(() -> unreached);
        if (!problem.equals(shown)) {
            shown = problem;
            conditions.warn(this, problem.stream().toList(), Runnable::run);
            if (problem.isPresent()) {
                LOG.log(Level.WARNING, "node " + node + ": " + problem.get());
            }
        }
    }

    /** Whether the death of the announced processes proves the end of the children of {@code claimant}. */
    public boolean covers(Claimant claimant) {
        if (claimant.diesWithProcess() || ProcessLifelines.hasGuard()) {
            hasCoverableClaim = true;
        }
        return listen.isOn() && (listen.guard != null || claimant.diesWithProcess());
    }

    /**
     * The text that announces this node's processes, in ASCII; null while they do not all listen. Ask again for each term, because
     * a guard may have been replaced. The text contains a secret, so keep it out of logs.
     */
    public @Nullable String announcement() {
        Listen.Guard guard = listen.guard;
        String here = ownWords;
        if (guard == null) {
            return here;
        }
        String guarding = guard.announcement();
        if (listen.ownPort == Listen.OwnPort.NOWHERE) {
            return guarding;
        }
        return guarding == null || here == null ? null : guarding + "," + here;
    }

    /** Replaces the watched announcements. An unreadable text is never reported dead. */
    public void watch(Set<String> announcements) {
        if (caller != null) {
            caller.watch(announcements);
        }
    }

    /** Tells the nodes that watch this one to {@linkplain Watcher#look look}. Call this once they can see a release. */
    public void nudge() {
        Lifeline lifeline = own;
        if (lifeline != null) {
            lifeline.nudge();
        }
    }

    /**
     * Names the setting in the log, once, if it is off and would {@linkplain #covers cover} one of this node's claims. Call this when a key
     * is waited for because its holder failed.
     */
    public void settles() {
        if (!listen.isOn() && hasCoverableClaim && ProcessLifelines.isSupported() && !hinted.getAndSet(true)) {
            ADVICE.log(
                    Level.INFO,
                    "node " + node
                            + ": a start is delayed, because the previous holder has not confirmed that it stopped. If an outage was the"
                            + " cause, there is nothing to do. If its process was killed, listen=auto on all nodes"
                            + " avoids this wait (Spring Boot:"
                            + " highlander.listen=auto, command line: --listen auto).");
        }
    }

    /** The number of watched announcements whose death would be known, because their processes answer. */
    public int answering() {
        return caller == null ? 0 : caller.answering();
    }

    /** Stops watching. The port stays open until the process ends, because a refusal would count as its death. */
    public void close() {
        texts.close();
        if (caller != null) {
            caller.close();
        }
    }

    /** Passes the news of the caller's thread to the service's thread. */
    private final class Told implements LifelineCaller.Owner, Runnable {
        private final Watcher watcher;
        private final Messages messages;
        private final Queue<ProcessInstanceId> hungUp = new ConcurrentLinkedQueue<>();
        private final Queue<String> dead = new ConcurrentLinkedQueue<>();
        private final AtomicBoolean lookIsDue = new AtomicBoolean();

        Told(Watcher watcher, Messages messages) {
            this.watcher = watcher;
            this.messages = messages;
        }

        @Override
        public void dead(String announcement) {
            dead.add(announcement);
            serviceThread.execute(this);
        }

        @Override
        public void hungUp(ProcessInstanceId process) {
            hungUp.add(process);
            serviceThread.execute(this);
        }

        @Override
        public void nudged() {
            if (!lookIsDue.getAndSet(true)) {
                serviceThread.execute(this);
            }
        }

        /** Tells the watcher. A lambda for each report would first be linked during a takeover, and delay it by about 0.5 ms. */
        @Override
        public void run() {
            for (ProcessInstanceId process = hungUp.poll(); process != null; process = hungUp.poll()) {
                watcher.hungUp(process.hex());
            }
            for (String announcement = dead.poll(); announcement != null; announcement = dead.poll()) {
                watcher.dead(announcement);
            }
            if (lookIsDue.getAndSet(false)) {
                watcher.look();
            }
        }

        @Override
        public List<Announcement> own() {
            String text = announcement();
            return text == null ? List.of() : AnnouncementFormat.parseAll(text);
        }

        @Override
        public void send(List<String> some) {
            MessageCodec.send(messages, MessageCodec.texts(some));
        }

        @Override
        public void problem(Optional<Problem> present) {
            serviceThread.execute(() -> {
                unreached = present;
                show();
            });
        }
    }
}
