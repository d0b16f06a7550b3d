package dev.highlander.spring.internal.messaging.pollers.sources;

import static dev.highlander.spring.internal.LibraryName.ADAPTER_POLL;
import static dev.highlander.spring.internal.LibraryName.ERROR_HANDLER;

import dev.highlander.spring.internal.PrivateFields;
import dev.highlander.spring.internal.messaging.receiver.Receiver;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.springframework.integration.channel.ReactiveStreamsSubscribableChannel;
import org.springframework.integration.endpoint.SourcePollingChannelAdapter;
import org.springframework.integration.util.ErrorHandlingTaskExecutor;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.PollableChannel;

/** Gives back, handles or keeps what one source has taken beyond the message in hand. */
final class Leftovers {
    private static final int MAX_NAMES_IN_LOG = 100;
    private static final String REPEATS =
            "offers an item again while it is in progress, so several threads of the poller's executor can handle it at once."
                    + " Remove the poller's taskExecutor, unless a filter of your own claims each item.";

    private final String origin;
    private final FetchingSource source;
    private final BooleanSupplier sendNext;
    private final List<Runnable> restorations = new ArrayList<>();

    /** {@code sendNext} returns whether it has sent a message without a failure. */
    Leftovers(String owner, FetchingSource source, boolean hasExecutor, BooleanSupplier sendNext) {
        this.origin = "The source of " + owner;
        this.source = source;
        this.sendNext = sendNext;
        source.fetches(); // so that an unknown version fails now, and not in a stop
        Optional<String> warning =
                hasExecutor && source.offersItemUntilHandled() ? Optional.of(REPEATS) : source.warning(hasExecutor);
        warning.ifPresent(text -> Receiver.LOG.log(Level.WARNING, origin + " " + text));
    }

    static Leftovers of(
            String owner,
            SourcePollingChannelAdapter adapter,
            Poller poller,
            FetchingSource source,
            BooleanSupplier isSynchronous) {
        Object executor = poller.executor();
        return new Leftovers(
                owner,
                source,
                poller.hasExecutor(),
                () -> canDeliver(adapter) && isSynchronous.getAsBoolean() && poll(adapter, executor));
    }

    private static boolean canDeliver(SourcePollingChannelAdapter adapter) {
        MessageChannel channel = adapter.getOutputChannel();
        boolean isBuffered =
                channel instanceof PollableChannel || channel instanceof ReactiveStreamsSubscribableChannel;
        return adapter.isRunning() && adapter.getMaxMessagesPerPoll() != 0 && !isBuffered;
    }

    /** Uses the poller's advice and error flow, but not its scheduler, which takes no more work once the context closes. */
    private static boolean poll(SourcePollingChannelAdapter adapter, Object executor) {
        AtomicBoolean isSent = new AtomicBoolean();
        new ErrorHandlingTaskExecutor(Runnable::run, PrivateFields.require(executor, ERROR_HANDLER))
                .execute(() -> isSent.set(PrivateFields.call(adapter, ADAPTER_POLL) != null));
        return isSent.get();
    }

    void giveBackWhile(BooleanSupplier hasTime) {
        loggingFailure(() -> source.fetches().forEach(fetch -> fetch.giveBackWhile(hasTime)));
    }

    void handleWhile(BooleanSupplier mayBegin) {
        loggingFailure(() -> {
            boolean isSent = true;
            while (isSent && source.hasNext() && mayBegin.getAsBoolean()) {
                isSent = sendNext.getAsBoolean();
            }
        });
    }

    /** Takes the rest out of the source, whose own stop might drop it or wait for a store. */
    void keepRest() {
        source.fetches().forEach(fetch -> loggingFailure(() -> keep(fetch)));
    }

    private void keep(Fetch fetch) {
        fetch.giveBackWhile(() -> !fetch.mayBlock());
        List<Object> rest = new ArrayList<>(fetch.items());
        if (!rest.isEmpty()) {
            fetch.items().clear();
            if (source.keepsRest()) {
                restorations.add(() -> rest.stream().filter(fetch::isStillThere).forEach(fetch.items()::add));
            }
            Stream<Object> names = rest.stream().limit(MAX_NAMES_IN_LOG).map(fetch.unwrap());
            Receiver.LOG.log(
                    Level.ERROR,
                    origin + " has stopped with " + rest.size() + " unhandled items that are " + fetch.place()
                            + (source.keepsRest()
                                    ? ". Move the key back to this instance before it ends, or recover them by hand."
                                    : ". Recover them by hand, unless that filter offers them again.")
                            + " They begin with "
                            + names.toList());
        }
    }

    void restore() {
        restorations.forEach(Runnable::run);
        restorations.clear();
    }

    /** Call this when no poll is in progress. Does nothing if the local filter may wait for a store, unless {@code mayBlock}. */
    void findDownloads(boolean mayBlock) {
        if (source instanceof Downloads downloads) {
            loggingFailure(() -> downloads.scan(mayBlock));
        }
    }

    /** Makes a persistent local filter forget the unhandled downloads, which a restart would otherwise skip for ever. */
    void forgetDownloads(BooleanSupplier hasTime) {
        loggingFailure(() -> source.localFolder()
                .filter(folder -> !folder.equals(source)
                        && source.hasNext()
                        && folder.filters().remembersInStore())
                .ifPresent(folder -> {
                    Receiver.LOG.log(
                            Level.ERROR,
                            origin
                                    + " has stopped with unhandled downloads, which wait in its local folder until this instance gets the key again.");
                    folder.fetches().forEach(fetch -> fetch.giveBackWhile(hasTime));
                }));
    }

    /** A stop that throws would keep the key for ever. */
    private void loggingFailure(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            Receiver.LOG.log(Level.ERROR, origin + " has failed to hand over what it has taken.", e);
        }
    }
}
