package dev.highlander.spring.internal.messaging.pollers.sources;

import dev.highlander.spring.internal.messaging.receiver.HandlerGate;
import dev.highlander.spring.internal.messaging.receiver.Receiver;
import java.io.File;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.integration.endpoint.AbstractEndpoint;
import org.springframework.integration.endpoint.SourcePollingChannelAdapter;
import org.springframework.messaging.Message;

/** The sources of files and mails in one flow or role. Most methods are steps of a stop, whose order and time the caller decides. */
public final class Sources {
    private final String owner;
    private final HandlerGate pollGate;
    private final BooleanSupplier holdsKey;
    private final Function<SourcePollingChannelAdapter, Poller> pollerOf;
    private final BeanFactory beans;
    private final List<ImapIdle> idleAdapters = new ArrayList<>();
    private final List<Leftovers> leftovers = new ArrayList<>();
    private final List<DownloadStop> downloads = new ArrayList<>();
    private final Set<AbstractEndpoint> offeringUntilHandled = new HashSet<>();

    /** {@code owner} is the name of the bean or role. */
    public Sources(
            String owner,
            HandlerGate pollGate,
            BooleanSupplier holdsKey,
            Function<SourcePollingChannelAdapter, Poller> pollerOf,
            BeanFactory beans) {
        this.owner = owner;
        this.pollGate = pollGate;
        this.holdsKey = holdsKey;
        this.pollerOf = pollerOf;
        this.beans = beans;
    }

    /** Whether this is an adapter for IMAP IDLE, which has no poller but can be stopped like one. */
    public static boolean isIdleAdapter(AbstractEndpoint endpoint) {
        return ImapIdle.isOne(endpoint);
    }

    /** Returns the mark that keeps {@code sender} from offering the file of {@code message} again. */
    public static Optional<FileMark> markOf(SourcePollingChannelAdapter sender, Message<?> message) {
        return FetchingSource.of(sender).flatMap(source -> source.markOf(message));
    }

    /** Whether {@code message} has a file that is still in its polled folder, and that no shared filter can hide from the next holder. */
    public static boolean isLeftForNextHolder(SourcePollingChannelAdapter sender, Message<?> message) {
        return FetchingSource.of(sender).orElse(null) instanceof Folder folder
                && !folder.filters().mayBlock()
                && message.getPayload() instanceof File file
                && file.exists();
    }

    /** Whether {@code sender} offers each mail or remote file until its flow marks or removes that. */
    public static boolean offersUntilMarked(SourcePollingChannelAdapter sender) {
        return FetchingSource.of(sender)
                .filter(source -> source instanceof Mailbox || source instanceof Streams)
                .filter(FetchingSource::offersItemUntilHandled)
                .isPresent();
    }

    /** Does nothing unless the endpoint has a source of files or mails. {@code isSynchronous} is about its flow. */
    public void adopt(AbstractEndpoint endpoint, BooleanSupplier isSynchronous) {
        try {
            if (endpoint instanceof SourcePollingChannelAdapter adapter) {
                FetchingSource.of(adapter).ifPresent(source -> adoptPolled(adapter, source, isSynchronous));
            } else if (ImapIdle.isOne(endpoint)) {
                ImapIdle idle = new ImapIdle(endpoint, pollGate);
                idleAdapters.add(idle);
                leftovers.add(idle.leftovers(owner, isSynchronous));
            }
        } catch (RuntimeException e) {
            Receiver.LOG.log(
                    Level.WARNING,
                    "Highlander can't see into the source of " + owner + ", so a stop may lose what it has fetched.",
                    e);
        }
    }

    private void adoptPolled(
            SourcePollingChannelAdapter adapter, FetchingSource source, BooleanSupplier isSynchronous) {
        Poller poller = pollerOf.apply(adapter);
        leftovers.add(Leftovers.of(owner, adapter, poller, source, isSynchronous));
        if (source.offersItemUntilHandled()) {
            offeringUntilHandled.add(adapter);
        }
        if (source instanceof Downloads fetch && fetch.canEndEarly()) {
            downloads.add(new DownloadStop(poller, fetch, pollGate, holdsKey, beans));
        }
    }

    public boolean isEmpty() {
        return leftovers.isEmpty();
    }

    /** Whether the source of {@code endpoint} would give the item in progress to a second poll. */
    public boolean offersItemInProgress(AbstractEndpoint endpoint) {
        return offeringUntilHandled.contains(endpoint);
    }

    /** Lets the adapters for IMAP IDLE begin no further fetch. */
    public void endAfterFetch() {
        idleAdapters.forEach(ImapIdle::endAfterFetch);
    }

    /** Whether all adapters for IMAP IDLE only wait for new mail. */
    public boolean haveFetchesEnded() {
        return idleAdapters.stream().allMatch(ImapIdle::isWaiting);
    }

    /** Logs each adapter for IMAP IDLE that is still fetching. */
    public void reportSlowFetches() {
        idleAdapters.forEach(each -> each.reportSlowFetch(owner));
    }

    /** Whether an adapter for IMAP IDLE is passing on mails that it has fetched. */
    public boolean isQueueingMails() {
        return idleAdapters.stream().anyMatch(ImapIdle::isQueueingMails);
    }

    /** Ends the downloads in progress, whose files stay on their servers. */
    public void interruptTransfers() {
        downloads.forEach(DownloadStop::interruptTransfer);
    }

    /** Makes the filters forget the unsent items, so that the next holder gets them. */
    public void giveBackWhile(BooleanSupplier hasTime) {
        leftovers.forEach(each -> each.giveBackWhile(hasTime));
    }

    /** Queues the files that an ended fetch has downloaded. Call this when no poll is in progress. */
    public void findDownloads(boolean mayBlock) {
        leftovers.forEach(each -> each.findDownloads(mayBlock));
    }

    /** Sends the remaining items through their flows, on this thread. */
    public void handleWhile(BooleanSupplier mayBegin) {
        leftovers.forEach(each -> each.handleWhile(mayBegin));
    }

    /** Lets a restart of this instance find the downloads that are still unhandled. */
    public void forgetDownloads(BooleanSupplier hasTime) {
        leftovers.forEach(each -> each.forgetDownloads(hasTime));
    }

    /** Stops the adapters for IMAP IDLE, without waiting for their servers. */
    public void closeMailboxes() {
        idleAdapters.forEach(each -> each.close(owner));
    }

    /** Logs the items that are left, and keeps them for {@link #restore}. */
    public void keepRest() {
        leftovers.forEach(Leftovers::keepRest);
    }

    /** Returns the kept items to their sources, at the start of a term. */
    public void restore() {
        leftovers.forEach(Leftovers::restore);
    }
}
