package dev.highlander.spring.internal.messaging.listeners;

import dev.highlander.internal.thread.Daemons;
import dev.highlander.spring.internal.messaging.receiver.Receiver;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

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

    /** {@code onStart} is called when the application has turned the switch on by starting the container. */
    ListenerSwitch(ListenerContainer container, Runnable onStart) {
        this.container = container;
        this.onStart = onStart;
    }

    boolean isOff() {
        return off != null;
    }

    synchronized void turnOn() {
        CountDownLatch wasOff = off;
        off = null;
        if (wasOff != null) {
            wasOff.countDown();
        }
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
        turnOn();
        return true;
    }

    private static boolean isOver(CountDownLatch latch, long millis) {
        try {
            return latch.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the interrupter wants all threads to end
            return true;
        }
    }
}
