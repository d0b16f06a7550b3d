package dev.highlander.spring.internal.singleton;

import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.request.Trouble;
import dev.highlander.spring.internal.actuator.LocksWatch;
import dev.highlander.spring.internal.messaging.receiver.Receiver;
import java.lang.System.Logger.Level;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.Lifecycle;

/**
 * Reports a bean or listener that has stopped although it has the key, or that runs without it. A stopped one is not restarted, because
 * it may have finished. Only a known container is stopped, because some beans always say that they run.
 */
final class LifecycleWatch {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");
    private static final long CHECK_MILLIS = 1000;

    /** A bean that restarts itself runs again within this many checks. */
    private static final int CHECKS_UNTIL_STOPPED = 10;

    private static final Trouble STOPPED_BY_ERROR = new Trouble(
            Trouble.Kind.STOPPED_BY_ERROR, "its error handler has stopped it, and no other node takes over.");

    private final String origin;
    private final BooleanSupplier isRunning;
    private final @Nullable Supplier<Receiver> receiver;

    LifecycleWatch(String origin, Lifecycle bean) {
        this.origin = origin;
        this.isRunning = bean::isRunning;
        this.receiver = null;
    }

    LifecycleWatch(String origin, Supplier<Receiver> receiver) {
        this.origin = origin;
        this.isRunning = () -> receiver.get().isRunning();
        this.receiver = receiver;
    }

    /** Checks until {@code singleton} is closed, on a thread of its own, because the bean's methods may block. */
    void follow(Singleton singleton, LocksWatch health) {
        report(singleton, false, null);
        Thread thread = new Thread(new Checks(singleton, health), "highlander-watch " + singleton.key());
        thread.setDaemon(true);
        thread.start();
    }

    private static void report(Singleton singleton, boolean isAtWork, @Nullable Trouble trouble) {
        if (singleton instanceof OpenSingleton open) {
            open.hints().work().reportCheckOfWork(isAtWork, trouble);
        }
    }

    private final class Checks implements Runnable {
        private final Singleton singleton;
        private final LocksWatch health;
        private boolean hasRun = receiver != null; // another bean's isRunning() may never be true
        private int checksStopped;
        private int checksWithoutKey;

        Checks(Singleton singleton, LocksWatch health) {
            this.singleton = singleton;
            this.health = health;
        }

        @Override
        public void run() {
            CountDownLatch closed = new CountDownLatch(1);
            singleton.closed().thenRun(closed::countDown);
            try {
                while (!closed.await(CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
                    try {
                        pollRunning();
                    } catch (RuntimeException e) {
                        LOG.log(Level.DEBUG, origin + " could not be checked.", e);
                    }
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt(); // the interrupter wants all threads to end
            } finally {
                health.beanChecked(singleton, false, null);
            }
        }

        private void pollRunning() {
            State state = singleton.state();
            boolean runs = isRunning.getAsBoolean();
            boolean hasStarted = runs && state == State.RUNNING;
            boolean isAtWork = hasStarted && (receiver == null || receiver.get().isReceiving());
            if (state != singleton.state()) {
                return;
            }
            hasRun |= runs;
            checksStopped = state == State.RUNNING && hasRun && !runs ? checksStopped + 1 : 0;
            checksWithoutKey = runs && (state == State.STANDBY || state == State.SETTLING) ? checksWithoutKey + 1 : 0;
            boolean hasStopped = checksStopped >= CHECKS_UNTIL_STOPPED;
            boolean hasFailed = hasStopped && receiver != null && receiver.get().hasStoppedAfterError();
            if (checksStopped > 0) {
                report(singleton, false, hasFailed ? STOPPED_BY_ERROR : Trouble.STOPPED);
            } else {
                report(singleton, isAtWork, hasStarted && !isAtWork ? Trouble.NOT_RECEIVING : null);
            }
            health.beanChecked(singleton, hasStopped, checksWithoutKey > 0 ? withoutKey() : null);
            if (checksStopped == CHECKS_UNTIL_STOPPED) {
                LOG.log(
                        hasFailed ? Level.ERROR : Level.WARNING,
                        origin
                                + (hasFailed
                                        ? " was stopped by its error handler."
                                        : " has stopped by itself, or the application has stopped it.")
                                + " This instance keeps its key " + singleton.key()
                                + ", so no other instance runs it. Start it again, or let it step down.");
            }
            if (checksWithoutKey == 1) {
                LOG.log(Level.WARNING, withoutKey());
            }
            if (checksWithoutKey > 0 && receiver != null) {
                receiver.get().stopIfStartedByOthers();
            }
        }

        private String withoutKey() {
            return origin + " says that it runs, although this instance does not hold the key " + singleton.key()
                    + (receiver == null ? ", so two copies may run." : ", so Highlander stops it.")
                    + " Let only Highlander start it, and don't call start() on the application context.";
        }
    }
}
