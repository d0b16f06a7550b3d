package dev.highlander.spring.internal.messaging.listeners;

import dev.highlander.internal.thread.Daemons;
import dev.highlander.spring.internal.messaging.receiver.Receiver;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;

/**
 * Says whether the application wants a listener method to run on this instance. It is off while the container's auto-startup is off, and
 * after the application has stopped the registry.
 *
 * <p>The containers have no common hook for their start, so a thread watches the container while the switch is off. A container that the
 * application starts handles nothing, because its gate is closed. That thread stops it again, and turns the switch on.
 */
final class ListenerSwitch {
    private static final long LOOK_MILLIS = 50;

    private final ListenerContainer container;
    private final Runnable onStart;

    /** Is counted down when the switch turns on; null while it is on. */
    private volatile @Nullable CountDownLatch off;

    /** Whether a plain listener would run. Unlike the switch, this follows Spring's own stop and start of the context. */
    private volatile boolean wouldRun;

    /** {@code onStart} is called when a start of the container or of its registry has turned the switch on. */
    ListenerSwitch(ListenerContainer container, Runnable onStart) {
        this.container = container;
        this.onStart = onStart;
    }

    boolean isOff() {
        return off != null;
    }

    /** Returns an object that the registry can start and stop in place of {@code real}, as if that were a plain listener's container. */
    Object standInFor(Object real) {
        ProxyFactory standIn = new ProxyFactory(real);
        standIn.addAdvice((MethodInterceptor) call -> switch (call.getMethod().getName()) {
            case "start" -> {
                if (turnOn()) {
                    onStart.run();
                }
                yield null;
            }
            case "stop" -> {
                wouldRun = false;
                Stream.of(call.getArguments()).map(Runnable.class::cast).forEach(Runnable::run);
                yield null;
            }
            case "isRunning" -> wouldRun;
            default -> call.proceed();
        });
        return standIn.getProxy(real.getClass().getClassLoader());
    }

    /** Returns whether it was off. */
    private synchronized boolean turnOn() {
        wouldRun = true;
        CountDownLatch wasOff = off;
        off = null;
        if (wasOff != null) {
            wasOff.countDown();
        }
        return wasOff != null;
    }

    /** Also undoes a start of the container that has not been noticed yet. */
    synchronized void turnOff() {
        if (container.isStartedByOthers()) {
            container.stopIfStartedByOthers();
        }
        container.closeGate();
        if (off == null) {
            CountDownLatch turnedOn = new CountDownLatch(1);
            off = turnedOn;
            Daemons.thread("highlander-listener-switch", () -> watch(turnedOn)).start();
        }
    }

    /** Ends the watch, and leaves the switch as it is. */
    void close() {
        CountDownLatch present = off;
        if (present != null) {
            present.countDown();
        }
    }

    /** Calls {@code action} on another thread, unless the switch is turned on or closed within {@code time}. */
    void ifStillOffAfter(Duration time, Runnable action) {
        CountDownLatch present = off;
        if (present != null) {
            Runnable wait = () -> {
                if (!isOver(present, time.toMillis())) {
                    action.run();
                }
            };
            Daemons.thread("highlander-listener-switch", wait).start();
        }
    }

    /** Acts at the second look, because a container says that it runs just before it has made its consumers. */
    private void watch(CountDownLatch turnedOn) {
        boolean wasStarted = false;
        while (!isOver(turnedOn, LOOK_MILLIS)) {
            try {
                if (wasStarted && takeStart(turnedOn)) {
                    onStart.run();
                }
                wasStarted = container.isStartedByOthers();
            } catch (RuntimeException e) {
                Receiver.LOG.log(
                        Level.ERROR, "Highlander could not take over a listener that the application has started.", e);
                wasStarted = false;
            }
        }
    }

    private synchronized boolean takeStart(CountDownLatch turnedOn) {
        if (turnedOn.getCount() == 0 || !container.isStartedByOthers()) {
            return false;
        }
        container.stopIfStartedByOthers();
        return turnOn();
    }

    private static boolean isOver(CountDownLatch latch, long millis) {
        try {
            return latch.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // the interrupter wants all threads to end
            return true;
        }
    }
}
