package dev.highlander.spring.internal.messaging.pollers.sources;

import static dev.highlander.spring.internal.LibraryName.IDLE;
import static dev.highlander.spring.internal.LibraryName.IDLE_EXECUTOR;
import static dev.highlander.spring.internal.LibraryName.IDLE_IS_ACTIVE;
import static dev.highlander.spring.internal.LibraryName.IDLE_IS_RUNNING;
import static dev.highlander.spring.internal.LibraryName.IDLE_PAUSES;
import static dev.highlander.spring.internal.LibraryName.IDLE_PROCESSES;
import static dev.highlander.spring.internal.LibraryName.IDLE_RECEIVER;
import static dev.highlander.spring.internal.LibraryName.IDLE_SENDER;
import static dev.highlander.spring.internal.LibraryName.IDLE_SET_EXECUTOR;
import static dev.highlander.spring.internal.LibraryName.IMAP;
import static dev.highlander.spring.internal.LibraryName.IMAP_CLOSE;
import static dev.highlander.spring.internal.LibraryName.IMAP_FOLDER;
import static dev.highlander.spring.internal.LibraryName.IMAP_FOLDER_IDLES;
import static dev.highlander.spring.internal.LibraryName.IMAP_WAITS;
import static dev.highlander.spring.internal.LibraryName.RECEIVER;
import static dev.highlander.spring.internal.LibraryName.RECEIVER_FETCHES;

import dev.highlander.spring.internal.LibraryName;
import dev.highlander.spring.internal.PrivateFields;
import dev.highlander.spring.internal.messaging.receiver.HandlerGate;
import dev.highlander.spring.internal.messaging.receiver.Receiver;
import dev.highlander.spring.internal.messaging.receiver.Stacks;
import java.lang.System.Logger.Level;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.integration.endpoint.AbstractEndpoint;

/** Gives the adapter for IMAP IDLE a queue of fetched mails, as a poller has. Its own stop would drop the rest of a fetch. */
final class ImapIdle {
    private final Queue<Object> mails = new ConcurrentLinkedQueue<>();
    private final HandlerGate loop = new HandlerGate();
    private final AbstractEndpoint adapter;
    private final Consumer<Object> sender;
    private volatile boolean hasFailedInStop;
    private volatile CompletableFuture<?> closing = CompletableFuture.completedFuture(null);

    /** False if a name is missing in this version, so that the endpoint is stopped like any adapter with threads of its own. */
    static boolean isOne(AbstractEndpoint endpoint) {
        String effect = "a stop of " + endpoint.getComponentName() + " may lose the mails that it has fetched";
        return FetchingSource.isOfModule(endpoint, "mail")
                && LibraryName.resolve(effect, IDLE, RECEIVER, IMAP, IMAP_FOLDER)
                && IDLE.isInstance(endpoint);
    }

    ImapIdle(AbstractEndpoint adapter, HandlerGate gate) {
        this.adapter = adapter;
        this.sender = PrivateFields.require(adapter, IDLE_SENDER);
        Executor own = PrivateFields.require(adapter, IDLE_EXECUTOR);
        PrivateFields.call(adapter, IDLE_SET_EXECUTOR, (Executor) idle -> own.execute(() -> run(idle, gate)));
        PrivateFields.set(adapter, IDLE_SENDER, (Consumer<Object>) mail -> {
            mails.add(mail);
            sendWhileOpen(gate);
        });
    }

    private void run(Runnable idle, HandlerGate gate) {
        // Other code may start the adapter on a standby.
        Receiver.awaitUninterruptibly(() -> !gate.isClosed() || !adapter.isActive());
        hasFailedInStop = false;
        sendWhileOpen(gate); // the rest of an earlier term
        // If a silent server has held up the earlier term's loop, that loop goes on when the server answers.
        Receiver.awaitUninterruptibly(() -> (closing.isDone() && loop.threads().isEmpty()) || !adapter.isActive());
        loop.enterEvenIfClosed();
        try {
            idle.run();
        } finally {
            loop.leave();
        }
    }

    private void sendWhileOpen(HandlerGate gate) {
        while (!mails.isEmpty() && gate.tryEnter()) {
            try {
                sendNext();
            } catch (RuntimeException e) {
                hasFailedInStop = gate.isClosed();
                if (!hasFailedInStop && Stacks.isIn(Thread.currentThread(), IDLE_PROCESSES)) {
                    throw e; // the adapter reports it, and drops the rest of its fetch
                }
                Receiver.LOG.log(Level.ERROR, "A mail has failed during a handover.", e);
            } finally {
                gate.leave();
            }
        }
    }

    Leftovers leftovers(String owner, BooleanSupplier isSynchronous) {
        FetchingSource source = new Mailbox(PrivateFields.require(adapter, IDLE_RECEIVER), mails);
        return new Leftovers(
                owner, source, false, () -> !hasFailedInStop && isSynchronous.getAsBoolean() && sendNext());
    }

    private boolean sendNext() {
        sender.accept(mails.remove());
        return true;
    }

    /** An adapter that is not running begins no fetch, but it drops the mails of one that is in progress. */
    void endAfterFetch() {
        PrivateFields.set(adapter, IDLE_IS_ACTIVE, false);
        if (adapter.isRunning() && isIn(IMAP_WAITS)) {
            PrivateFields.set(adapter, IDLE_IS_RUNNING, false);
            // A fetch may have begun just before.
            PrivateFields.set(adapter, IDLE_IS_RUNNING, isIn(RECEIVER_FETCHES));
        }
    }

    private boolean isIn(LibraryName method) {
        return loop.threads().stream().anyMatch(each -> Stacks.isIn(each, method));
    }

    boolean isWaiting() {
        return loop.threads().stream().allMatch(ImapIdle::waitsForMail);
    }

    void reportSlowFetch(String owner) {
        if (isIn(RECEIVER_FETCHES)) {
            Receiver.LOG.log(
                    Level.ERROR,
                    "The source of " + owner
                            + " stops during a slow fetch. Check its mailbox for mails that are marked as read but were not handled.");
        }
    }

    /** Replaces the adapter's own stop, which would close the mailbox on this thread, and so wait for a silent server. */
    void close(String owner) {
        PrivateFields.set(adapter, IDLE_IS_ACTIVE, false);
        PrivateFields.set(adapter, IDLE_IS_RUNNING, false);
        Object receiver = PrivateFields.require(adapter, IDLE_RECEIVER);
        SimpleAsyncTaskExecutor thread = new SimpleAsyncTaskExecutor(owner + "-close-");
        thread.setDaemon(true);
        closing = closing.handleAsync((_, _) -> PrivateFields.call(receiver, IMAP_CLOSE), thread);
    }

    /** Unlike a fetch, this needs no answer from the server. */
    boolean isQueueingMails() {
        return !isWaiting() && loop.threads().stream().noneMatch(ImapIdle::talksToMailServer);
    }

    private static boolean waitsForMail(Thread idleLoop) {
        return Stacks.isIn(idleLoop, IMAP_FOLDER_IDLES, IDLE_PAUSES);
    }

    private static boolean talksToMailServer(Thread idleLoop) {
        return Stream.of(idleLoop.getStackTrace()).anyMatch(IMAP_FOLDER::isInLibrary);
    }
}
