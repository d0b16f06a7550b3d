package dev.highlander.spring.internal.messaging.pollers.sources;

import static dev.highlander.spring.internal.LibraryName.ADAPTER_SOURCE;
import static dev.highlander.spring.internal.LibraryName.DOWNLOADS;
import static dev.highlander.spring.internal.LibraryName.DOWNLOADS_FOLDER;
import static dev.highlander.spring.internal.LibraryName.DOWNLOADS_SYNCHRONIZER;
import static dev.highlander.spring.internal.LibraryName.ERROR_EXECUTOR;
import static dev.highlander.spring.internal.LibraryName.FILTER_TAKES_SINGLE_FILES;
import static dev.highlander.spring.internal.LibraryName.FOLDER;
import static dev.highlander.spring.internal.LibraryName.FOLDER_IS_WATCHED;
import static dev.highlander.spring.internal.LibraryName.FOLDER_ITEM_FILE;
import static dev.highlander.spring.internal.LibraryName.FOLDER_QUEUE;
import static dev.highlander.spring.internal.LibraryName.FOLDER_SCAN;
import static dev.highlander.spring.internal.LibraryName.FOLDER_SCANNER;
import static dev.highlander.spring.internal.LibraryName.FOLDER_SCANS_EACH_POLL;
import static dev.highlander.spring.internal.LibraryName.IMAP;
import static dev.highlander.spring.internal.LibraryName.IMAP_MARKS_AS_READ;
import static dev.highlander.spring.internal.LibraryName.IMAP_SEARCH;
import static dev.highlander.spring.internal.LibraryName.MAIL;
import static dev.highlander.spring.internal.LibraryName.MAILBOX;
import static dev.highlander.spring.internal.LibraryName.MAILBOX_QUEUE;
import static dev.highlander.spring.internal.LibraryName.MAILBOX_RECEIVER;
import static dev.highlander.spring.internal.LibraryName.MAIL_SUBJECT;
import static dev.highlander.spring.internal.LibraryName.RECEIVER;
import static dev.highlander.spring.internal.LibraryName.RECEIVER_DELETES;
import static dev.highlander.spring.internal.LibraryName.RECEIVER_FETCH_SIZE;
import static dev.highlander.spring.internal.LibraryName.RECEIVER_URL;
import static dev.highlander.spring.internal.LibraryName.REMOTE_FILE_ENTRY;
import static dev.highlander.spring.internal.LibraryName.REMOTE_FILE_NAME;
import static dev.highlander.spring.internal.LibraryName.REMOTE_TEMPLATE_LIST;
import static dev.highlander.spring.internal.LibraryName.SCANNER_FILTER;
import static dev.highlander.spring.internal.LibraryName.SIMPLE_STORE;
import static dev.highlander.spring.internal.LibraryName.SOURCE_ADAPTER;
import static dev.highlander.spring.internal.LibraryName.STREAMS;
import static dev.highlander.spring.internal.LibraryName.STREAMS_DESCRIBE;
import static dev.highlander.spring.internal.LibraryName.STREAMS_FILTER;
import static dev.highlander.spring.internal.LibraryName.STREAMS_QUEUE;
import static dev.highlander.spring.internal.LibraryName.STREAMS_TEMPLATE;
import static dev.highlander.spring.internal.LibraryName.SYNCHRONIZER_FILTER;
import static dev.highlander.spring.internal.LibraryName.SYNCHRONIZER_LISTS;
import static dev.highlander.spring.internal.PrivateFields.call;
import static dev.highlander.spring.internal.PrivateFields.require;
import static java.util.Objects.requireNonNull;

import dev.highlander.spring.internal.LibraryName;
import dev.highlander.spring.internal.PrivateFields;
import dev.highlander.spring.internal.messaging.receiver.Receiver;
import java.io.File;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.integration.endpoint.SourcePollingChannelAdapter;
import org.springframework.messaging.Message;

/** A source of Spring Integration that takes several items at once. Its classes are known by name, because version 7 has moved them. */
interface FetchingSource {
    String IN_FILTER = "noted as seen in its filter";
    String STRANDS = ", so a crash, a lost key or a slow stop can leave some unhandled.";
    String STREAMING_CURE =
            "an inboundStreamingAdapter whose filter(...) only matches names, and remove each file after handling it.";

    static Optional<FetchingSource> of(SourcePollingChannelAdapter adapter) {
        String effect = "a stop of " + adapter.getComponentName() + " may lose what its source has fetched";
        if (!LibraryName.resolve(effect, SOURCE_ADAPTER, ERROR_EXECUTOR)) {
            return Optional.empty();
        }
        Object source = require(adapter, ADAPTER_SOURCE);
        boolean isOfMail = isOfModule(source, "mail");
        Set<LibraryName> names = isOfMail ? EnumSet.range(MAILBOX, MAIL) : EnumSet.range(FOLDER, SIMPLE_STORE);
        if (!(isOfMail || isOfModule(source, "file"))
                || !LibraryName.resolve(effect, names.toArray(LibraryName[]::new))) {
            return Optional.empty();
        } else if (MAILBOX.isInstance(source)) {
            return Optional.of(new Mailbox(require(source, MAILBOX_RECEIVER), require(source, MAILBOX_QUEUE)));
        } else if (FOLDER.isInstance(source)) {
            return Optional.of(new Folder(source));
        } else if (DOWNLOADS.isInstance(source)) {
            Object synchronizer = requireNonNull(call(source, DOWNLOADS_SYNCHRONIZER));
            return Optional.of(new Downloads(synchronizer, require(source, DOWNLOADS_FOLDER)));
        } else if (STREAMS.isInstance(source)) {
            return Optional.of(new Streams(source));
        }
        Receiver.LOG.log(
                Level.WARNING,
                "Highlander does not know " + source.getClass().getName() + ", so " + effect
                        + ". Use a source that docs/reference/flows.md names.");
        return Optional.empty();
    }

    /** Whether the object's class is or extends a class in this module of Spring Integration. */
    static boolean isOfModule(Object object, String module) {
        return Stream.<Class<?>>iterate(object.getClass(), Objects::nonNull, Class::getSuperclass)
                .anyMatch(type -> type.getName().startsWith("org.springframework.integration." + module + "."));
    }

    List<Fetch> fetches();

    /** The folder on this machine from which the source sends files. */
    default Optional<Folder> localFolder() {
        return this instanceof Downloads remote
                ? Optional.of(new Folder(remote.localSource()))
                : Optional.of(this).filter(Folder.class::isInstance).map(Folder.class::cast);
    }

    /** Returns the mark of a message's file, if this source can remove it. */
    default Optional<FileMark> markOf(Message<?> message) {
        return localFolder().flatMap(folder -> folder.markOf(message));
    }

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
                    RECEIVER.isInstance(receiver) ? PrivateFields.get(receiver, RECEIVER_URL) : Optional.empty();
            return url.map(each -> each.toString().replaceFirst("(//[^:@]*):.*@", "$1@"))
                    .orElse("its mailbox");
        }

        /** Spring's own search leaves out the mails that it has fetched, even if they are unread. POP3 has no marks. */
        @Override
        public boolean marksOnlyAfterwards() {
            if (!RECEIVER.isInstance(receiver)
                    || require(receiver, RECEIVER_DELETES).equals(true)) {
                return false;
            }
            return !IMAP.isInstance(receiver)
                    || (Boolean.FALSE.equals(call(receiver, IMAP_MARKS_AS_READ))
                            && !require(receiver, IMAP_SEARCH)
                                    .getClass()
                                    .getName()
                                    .startsWith("org.springframework."));
        }

        /** The fetch has loaded the subject, so this does not ask the server. */
        private static String subjectOf(Object mail) {
            if (mail instanceof Message<?> message) {
                return "" + message.getHeaders().getOrDefault("mail_subject", subjectOf(message.getPayload()));
            }
            return MAIL.isInstance(mail) ? "" + call(mail, MAIL_SUBJECT) : "a mail";
        }

        @Override
        public Optional<String> warning(boolean hasExecutor) {
            return !RECEIVER.isInstance(receiver)
                            || require(receiver, RECEIVER_FETCH_SIZE).equals(1)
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
            Object scanner = requireNonNull(call(source, FOLDER_SCANNER));
            return PrivateFields.has(scanner, SCANNER_FILTER)
                    ? FileFilters.of(scanner, SCANNER_FILTER)
                    : new FileFilters(List.of(scanner));
        }

        @Override
        public boolean hasNext() {
            return !queueOf(source).isEmpty()
                    && require(source, FOLDER_SCANS_EACH_POLL).equals(false);
        }

        @Override
        public Optional<String> warning(boolean hasExecutor) {
            String cure = "only patternFilter with preventDuplicates(false), and remove each handled file.";
            return warningOf(filters(), this, advise(cure, hasExecutor));
        }

        @Override
        public Optional<FileMark> markOf(Message<?> message) {
            FileFilters filters = filters();
            return message.getPayload() instanceof File file
                    ? Optional.of(new FileMark(file.toString(), filters.remembersInStore(), () -> filters.reset(file)))
                    : Optional.empty();
        }

        /** A watch service offers a file once for each event. */
        @Override
        public boolean marksOnlyAfterwards() {
            return !filters().remembers() && Boolean.FALSE.equals(call(source, FOLDER_IS_WATCHED));
        }

        private static Object fileOf(Object item) {
            return item instanceof File ? item : require(item, FOLDER_ITEM_FILE);
        }
    }

    /** FTP or SFTP with a local folder. Since version 7, a limited fetch also notes the rest of the remote list in its filter. */
    record Downloads(Object synchronizer, Object localSource) implements FetchingSource {
        @Override
        public List<Fetch> fetches() {
            List<Fetch> all = new ArrayList<>();
            all.add(new Fetch(queueOf(localSource), "downloaded to this instance", Folder::fileOf, null));
            if (PrivateFields.has(synchronizer, SYNCHRONIZER_LISTS)) {
                FileFilters filters = FileFilters.of(synchronizer, SYNCHRONIZER_FILTER);
                Map<String, List<Object>> lists = require(synchronizer, SYNCHRONIZER_LISTS);
                lists.forEach((folder, files) -> all.add(new Fetch(files, IN_FILTER, file -> file, filters)));
            }
            return all;
        }

        /** A fetch that has failed midway leaves downloads that are not in the queue, even if an overlapping poll has queued others. */
        void scan(boolean mayBlock) {
            FileFilters filters = new Folder(localSource).filters();
            if ((!hasNext() || filters.remembers()) && (mayBlock || !filters.mayBlock())) {
                call(localSource, FOLDER_SCAN);
            }
        }

        /** Whether the files that a failed fetch has not downloaded are offered again. */
        boolean canEndEarly() {
            return FileFilters.of(synchronizer, SYNCHRONIZER_FILTER).canRollBack();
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
        FileFilters filters() {
            return FileFilters.of(source, STREAMS_FILTER);
        }

        @Override
        public Optional<FileMark> markOf(Message<?> message) {
            FileFilters filters = filters();
            Map<String, Object> headers = message.getHeaders();
            Runnable removal = () -> entryOf(headers).forEach(filters::reset);
            return filters.remembers()
                    ? Optional.of(new FileMark("" + headers.get("file_remoteFile"), true, removal))
                    : Optional.empty();
        }

        /** Asks the server for the entry by which the filters know a file, because its message has only the name. */
        private Stream<Object> entryOf(Map<String, Object> headers) {
            Object template = requireNonNull(call(source, STREAMS_TEMPLATE));
            Object folder = requireNonNull(headers.get("file_remoteDirectory"));
            Object[] entries = (Object[]) call(template, REMOTE_TEMPLATE_LIST, folder);
            return ((List<?>) requireNonNull(call(source, STREAMS_DESCRIBE, Arrays.asList(entries))))
                    .stream()
                            .filter(file ->
                                    Objects.equals(call(file, REMOTE_FILE_NAME), headers.get("file_remoteFile")))
                            .map(file -> call(file, REMOTE_FILE_ENTRY));
        }

        /** Without a persistent filter, the next holder may handle the same files meanwhile. */
        @Override
        public boolean keepsRest() {
            return filters().remembersInStore();
        }

        @Override
        public List<Fetch> fetches() {
            FileFilters filters = filters();
            if (filters.all().stream().allMatch(each -> Boolean.TRUE.equals(call(each, FILTER_TAKES_SINGLE_FILES)))) {
                return List.of();
            }
            UnaryOperator<Object> unwrap = file -> requireNonNull(call(file, REMOTE_FILE_ENTRY));
            return List.of(new Fetch(require(source, STREAMS_QUEUE), IN_FILTER, unwrap, filters));
        }

        @Override
        public Optional<String> warning(boolean hasExecutor) {
            return warningOf(filters(), this, advise(STREAMING_CURE, hasExecutor));
        }

        @Override
        public boolean marksOnlyAfterwards() {
            return !filters().remembers();
        }
    }

    /** Each cure for files offers a file until it is removed, so the threads of an executor would handle it at once. */
    private static String advise(String cure, boolean hasExecutor) {
        return (hasExecutor ? " Remove the poller's taskExecutor, use " : " Use ") + cure;
    }

    private static Collection<Object> queueOf(Object source) {
        return require(source, FOLDER_QUEUE);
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
