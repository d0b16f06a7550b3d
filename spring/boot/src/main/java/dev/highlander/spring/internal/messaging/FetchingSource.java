package dev.highlander.spring.internal.messaging;

import static dev.highlander.spring.internal.PrivateFields.call;
import static dev.highlander.spring.internal.PrivateFields.require;
import static java.util.Objects.requireNonNull;

import dev.highlander.spring.internal.Beans;
import dev.highlander.spring.internal.PrivateFields;
import java.io.File;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.springframework.integration.endpoint.SourcePollingChannelAdapter;
import org.springframework.messaging.Message;

/** A source of Spring Integration that takes several items at once. Its classes are known by name, because version 7 has moved them. */
interface FetchingSource {
    String IN_FILTER = "noted as seen in its filter";
    String STRANDS = ", so a crash, a lost key or a slow stop can leave some unhandled.";
    String STREAMING_CURE =
            "an inboundStreamingAdapter whose filter(...) only matches names, and remove each file after handling it.";

    static Optional<FetchingSource> of(SourcePollingChannelAdapter adapter) {
        Object source = require(adapter, "originalSource");
        Predicate<String> is = name -> Beans.isA(source.getClass(), "org.springframework.integration." + name);
        if (is.test("mail.inbound.MailReceivingMessageSource") || is.test("mail.MailReceivingMessageSource")) {
            return Optional.of(new Mailbox(require(source, "mailReceiver"), require(source, "mailQueue")));
        } else if (is.test("file.inbound.FileReadingMessageSource") || is.test("file.FileReadingMessageSource")) {
            return Optional.of(new Folder(source));
        } else if (is.test("file.remote.synchronizer.AbstractInboundFileSynchronizingMessageSource")) {
            return Optional.of(new Downloads(require(source, "synchronizer"), require(source, "fileSource")));
        } else if (is.test("file.remote.AbstractRemoteFileStreamingMessageSource")) {
            return Optional.of(new Streams(source));
        }
        return Optional.empty();
    }

    List<Fetch> fetches();

    /** Whether the next poll sends an item that is already taken, and fetches nothing. */
    default boolean hasNext() {
        return !fetches().isEmpty() && !fetches().get(0).items().isEmpty();
    }

    /** Whether unhandled items are sent when the key returns. */
    default boolean keepsRest() {
        return true;
    }

    /** Whether a second poll may get the item in progress, because only the application marks or removes it. */
    boolean marksOnlyAfterwards();

    /** Says how this source can still strand or repeat work, and the cure. {@code hasExecutor} is about its poller. */
    Optional<String> warning(boolean hasExecutor);

    record Mailbox(Object receiver, Collection<Object> mails) implements FetchingSource {
        @Override
        public List<Fetch> fetches() {
            return List.of(new Fetch(mails, "marked as read or deleted in " + name(), Mailbox::subjectOf, null));
        }

        /** Returns the URL without its password. A receiver has none if its session names the server. */
        private String name() {
            Optional<Object> url =
                    PrivateFields.has(receiver, "url") ? PrivateFields.get(receiver, "url") : Optional.empty();
            return url.map(each -> each.toString().replaceFirst("(//[^:@]*):.*@", "$1@"))
                    .orElse("its mailbox");
        }

        /** Spring's own search leaves out the mails that it has fetched, even if they are unread. POP3 has no marks. */
        @Override
        public boolean marksOnlyAfterwards() {
            if (!PrivateFields.has(receiver, "shouldDeleteMessages")
                    || require(receiver, "shouldDeleteMessages").equals(true)) {
                return false;
            }
            return !PrivateFields.has(receiver, "searchTermStrategy")
                    || (Boolean.FALSE.equals(call(receiver, "isShouldMarkMessagesAsRead"))
                            && !require(receiver, "searchTermStrategy")
                                    .getClass()
                                    .getName()
                                    .startsWith("org.springframework."));
        }

        /** The fetch has loaded the subject, so this does not ask the server. */
        private static String subjectOf(Object mail) {
            if (mail instanceof Message<?> message) {
                return "" + message.getHeaders().getOrDefault("mail_subject", subjectOf(message.getPayload()));
            }
            return Beans.isA(mail.getClass(), "jakarta.mail.Message") ? "" + call(mail, "getSubject") : "a mail";
        }

        @Override
        public Optional<String> warning(boolean hasExecutor) {
            return !PrivateFields.has(receiver, "maxFetchSize")
                            || require(receiver, "maxFetchSize").equals(1)
                    ? Optional.empty()
                    : Optional.of("marks several mails at once" + STRANDS + " Set maxFetchSize(1).");
        }
    }

    record Folder(Object source) implements FetchingSource {
        @Override
        public List<Fetch> fetches() {
            return List.of(new Fetch(queueOf(source), IN_FILTER, Folder::fileOf, filters()));
        }

        /** A scanner of the application's own making counts as its own filter. */
        FileFilters filters() {
            Object scanner = require(source, "scanner");
            return PrivateFields.has(scanner, "filter") ? FileFilters.of(scanner) : new FileFilters(List.of(scanner));
        }

        @Override
        public boolean hasNext() {
            return !queueOf(source).isEmpty() && require(source, "scanEachPoll").equals(false);
        }

        @Override
        public Optional<String> warning(boolean hasExecutor) {
            String cure = "only patternFilter with preventDuplicates(false), and remove each handled file.";
            return warningOf(filters(), this, advise(cure, hasExecutor));
        }

        /** A watch service offers a file once for each event. */
        @Override
        public boolean marksOnlyAfterwards() {
            return !filters().remembers() && Boolean.FALSE.equals(call(source, "isUseWatchService"));
        }

        private static Object fileOf(Object item) {
            return item instanceof File ? item : require(item, "file");
        }
    }

    /** FTP or SFTP with a local folder. Since version 7, a limited fetch also notes the rest of the remote list in its filter. */
    record Downloads(Object synchronizer, Object localSource) implements FetchingSource {
        @Override
        public List<Fetch> fetches() {
            List<Fetch> all = new ArrayList<>();
            all.add(new Fetch(queueOf(localSource), "downloaded to this instance", Folder::fileOf, null));
            if (PrivateFields.has(synchronizer, "fetchCache")) {
                FileFilters filters = FileFilters.of(synchronizer);
                Map<String, List<Object>> lists = require(synchronizer, "fetchCache");
                lists.forEach((folder, files) -> all.add(new Fetch(files, IN_FILTER, file -> file, filters)));
            }
            return all;
        }

        /** A fetch that has failed midway leaves downloads that are not yet in the queue. */
        void scan(boolean mayBlock) {
            if (!hasNext() && (mayBlock || !new Folder(localSource).filters().mayBlock())) {
                call(localSource, "scanInputDirectory");
            }
        }

        /** Whether the files that a failed fetch has not downloaded are offered again. */
        boolean canEndEarly() {
            return FileFilters.of(synchronizer).canRollBack();
        }

        @Override
        public boolean marksOnlyAfterwards() {
            return new Folder(localSource).marksOnlyAfterwards();
        }

        @Override
        public Optional<String> warning(boolean hasExecutor) {
            return Optional.of("downloads files to one instance" + STRANDS + advise(STREAMING_CURE, hasExecutor));
        }
    }

    /** FTP or SFTP without a local folder. Most filters see a file only when it is sent, so nothing else is taken. */
    record Streams(Object source) implements FetchingSource {
        /** Without a persistent filter, the next holder may handle the same files meanwhile. */
        @Override
        public boolean keepsRest() {
            return FileFilters.of(source).remembersInStore();
        }

        @Override
        public List<Fetch> fetches() {
            FileFilters filters = FileFilters.of(source);
            if (filters.all().stream()
                    .allMatch(each -> Boolean.TRUE.equals(call(each, "supportsSingleFileFiltering")))) {
                return List.of();
            }
            UnaryOperator<Object> unwrap = file -> requireNonNull(call(file, "getFileInfo"));
            return List.of(new Fetch(queueOf(source), IN_FILTER, unwrap, filters));
        }

        @Override
        public Optional<String> warning(boolean hasExecutor) {
            return warningOf(FileFilters.of(source), this, advise(STREAMING_CURE, hasExecutor));
        }

        @Override
        public boolean marksOnlyAfterwards() {
            return !FileFilters.of(source).remembers();
        }
    }

    /** Each cure for files offers a file until it is removed, so the threads of an executor would handle it at once. */
    private static String advise(String cure, boolean hasExecutor) {
        return (hasExecutor ? " Remove the poller's taskExecutor, use " : " Use ") + cure;
    }

    private static Collection<Object> queueOf(Object source) {
        return require(source, "toBeReceived");
    }

    private static Optional<String> warningOf(FileFilters filters, FetchingSource source, String cure) {
        if (filters.remembersInStore() && !source.fetches().isEmpty()) {
            return Optional.of("notes all files of a scan as seen" + STRANDS + cure);
        }
        return filters.remembers() && !filters.remembersInStore()
                ? Optional.of(
                        "remembers its files only in memory or in a local file, so the next holder repeats those that stay."
                                + cure)
                : Optional.empty();
    }
}
