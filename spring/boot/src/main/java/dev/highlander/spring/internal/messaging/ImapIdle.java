package dev.highlander.spring.internal.messaging;

import dev.highlander.spring.internal.Beans;
import dev.highlander.spring.internal.PrivateFields;
import java.lang.System.Logger.Level;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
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

    static boolean isOne(Object endpoint) {
        return Beans.isA(endpoint.getClass(), "org.springframework.integration.mail.inbound.ImapIdleChannelAdapter")
                || Beans.isA(endpoint.getClass(), "org.springframework.integration.mail.ImapIdleChannelAdapter");
    }

    ImapIdle(AbstractEndpoint adapter, HandlerGate gate) {
        this.adapter = adapter;
        this.sender = PrivateFields.require(adapter, "messageSender");
        Executor own = PrivateFields.require(adapter, "taskExecutor");
        PrivateFields.set(adapter, "taskExecutor", (Executor) idle -> own.execute(() -> run(idle, gate)));
        PrivateFields.set(adapter, "messageSender", (Consumer<Object>) mail -> {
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
                if (!hasFailedInStop && Stacks.isIn(Thread.currentThread(), "processIdle")) {
                    throw e; // the adapter reports it, and drops the rest of its fetch
                }
                Receiver.LOG.log(Level.ERROR, "A mail has failed during a handover.", e);
            } finally {
                gate.leave();
            }
        }
    }

    Leftovers leftovers(String owner, BooleanSupplier isSynchronous) {
        FetchingSource source = new FetchingSource.Mailbox(PrivateFields.require(adapter, "mailReceiver"), mails);
        return new Leftovers(
                owner, source, false, () -> !hasFailedInStop && isSynchronous.getAsBoolean() && sendNext());
    }

    private boolean sendNext() {
        sender.accept(mails.remove());
        return true;
    }

    /** An adapter that is not running begins no fetch, but it drops the mails of one that is in progress. */
    void endAfterFetch() {
        PrivateFields.set(adapter, "active", false);
        if (adapter.isRunning() && isIn("waitForNewMessages")) {
            PrivateFields.set(adapter, "running", false);
            PrivateFields.set(adapter, "running", isIn("receive")); // a fetch may have begun just before
        }
    }

    private boolean isIn(String method) {
        return loop.threads().stream().anyMatch(each -> Stacks.isIn(each, method));
    }

    boolean isWaiting() {
        return loop.threads().stream().allMatch(Stacks::waitsForMail);
    }

    void reportSlowFetch(String owner) {
        if (isIn("receive")) {
            Receiver.LOG.log(
                    Level.ERROR,
                    "The source of " + owner
                            + " stops during a slow fetch. Check its mailbox for mails that are marked as read but were not handled.");
        }
    }

    /** Replaces the adapter's own stop, which would close the mailbox on this thread, and so wait for a silent server. */
    void close(String owner) {
        PrivateFields.set(adapter, "active", false);
        PrivateFields.set(adapter, "running", false);
        Object receiver = PrivateFields.require(adapter, "mailReceiver");
        SimpleAsyncTaskExecutor thread = new SimpleAsyncTaskExecutor(owner + "-close-");
        thread.setDaemon(true);
        closing = closing.handleAsync((result, failure) -> PrivateFields.call(receiver, "cancelPing"), thread);
    }

    /** Unlike a fetch, this needs no answer from the server. */
    boolean isQueueingMails() {
        return !isWaiting()
                && loop.threads().stream().noneMatch(each -> Receiver.hasStackFrameIn(each, "org.eclipse.angus."));
    }
}
