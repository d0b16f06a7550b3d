package dev.highlander.listeners;

import static dev.highlander.listeners.ListenerContract.numbers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.HighlanderAutoConfiguration;
import dev.highlander.spring.HighlanderIntegrationAutoConfiguration;
import dev.highlander.spring.LeaderRoles;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import jakarta.mail.Flags;
import jakarta.mail.Session;
import jakarta.mail.search.FlagTerm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.sshd.sftp.client.SftpClient.DirEntry;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.core.MessageSource;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.IntegrationFlowBuilder;
import org.springframework.integration.dsl.MessageSourceSpec;
import org.springframework.integration.dsl.PollerSpec;
import org.springframework.integration.dsl.Pollers;
import org.springframework.integration.expression.ExpressionUtils;
import org.springframework.integration.file.FileHeaders;
import org.springframework.integration.file.dsl.Files;
import org.springframework.integration.file.filters.AcceptAllFileListFilter;
import org.springframework.integration.file.filters.ChainFileListFilter;
import org.springframework.integration.file.filters.FileListFilter;
import org.springframework.integration.file.filters.FileSystemPersistentAcceptOnceFileListFilter;
import org.springframework.integration.mail.MailHeaders;
import org.springframework.integration.mail.dsl.Mail;
import org.springframework.integration.mail.support.DefaultMailHeaderMapper;
import org.springframework.integration.metadata.PropertiesPersistingMetadataStore;
import org.springframework.integration.metadata.SimpleMetadataStore;
import org.springframework.integration.sftp.dsl.Sftp;
import org.springframework.integration.sftp.dsl.SftpInboundChannelAdapterSpec;
import org.springframework.integration.sftp.filters.SftpPersistentAcceptOnceFileListFilter;
import org.springframework.integration.sftp.filters.SftpSimplePatternFileListFilter;
import org.springframework.integration.sftp.inbound.SftpInboundFileSynchronizer;
import org.springframework.integration.sftp.inbound.SftpInboundFileSynchronizingMessageSource;
import org.springframework.integration.sftp.session.DefaultSftpSessionFactory;
import org.springframework.integration.sftp.session.SftpRemoteFileTemplate;
import org.springframework.integration.util.DynamicPeriodicTrigger;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.util.ClassUtils;

/** Sources that take several of ten items at once, on real servers. Each stop begins while the first item is in progress. */
@Tag("thorough")
class FetchingSourcesTest {
    private static final List<String> ITEMS =
            numbers(0, 10).stream().map(number -> "item-" + number).toList();
    private static final Key KEY = Key.of("inbox");
    private static final Logger LOG = Logger.getLogger("dev.highlander.spring");

    @TempDir
    static Path root;

    private static MailServer mail;
    private static SftpServer sftp;
    private static DefaultSftpSessionFactory sessions;

    private final List<Instance> instances = new ArrayList<>();
    private final List<LogRecord> log = new CopyOnWriteArrayList<>();
    private final List<Object> handled = new CopyOnWriteArrayList<>();
    private final SharedStore store = new SharedStore();
    private String grace = "10m";
    private Supplier<PollerSpec> poller = () -> Pollers.fixedDelay(20);
    private TaskScheduler scheduler;
    private String mailbox;
    private File folder;

    @BeforeAll
    static void startServers() throws IOException {
        mail = new MailServer();
        sftp = new SftpServer(root);
        sessions = SftpServer.sessions(sftp.port());
    }

    @AfterAll
    static void stopServers() throws IOException {
        mail.close();
        sftp.close();
    }

    @BeforeEach
    void fill() throws IOException {
        LOG.setFilter(log::add);
        mailbox = mail.mailbox(ITEMS);
        folder = java.nio.file.Files.createTempDirectory(root, "in").toFile();
        for (String item : ITEMS) {
            assertThat(new File(folder, item).createNewFile()).isTrue();
        }
    }

    @AfterEach
    void close() {
        store.isUp.countDown();
        sftp.beforeRead = () -> {};
        for (Instance instance : instances) {
            instance.mayGoOn.countDown();
            instance.context.close();
        }
        LOG.setFilter(null);
    }

    @Test
    void fetched_mails_are_handled_and_no_more_are_fetched() {
        assertHandover(Annotated.class, () -> mails(4), 4);
    }

    @Test
    void fetched_mails_are_handled_in_a_role() {
        assertHandover(InRole.class, () -> mails(4), 4);
    }

    @Test
    void fetched_mails_are_handled_with_imap_idle() {
        assertHandover(Annotated.class, this::idleMails, 4);
    }

    @Test
    void fetched_mails_are_handled_with_imap_idle_in_a_role() {
        assertHandover(InRole.class, this::idleMails, 4);
    }

    @Test
    void a_stop_ends_the_wait_of_imap_idle_and_the_next_term_waits_again() {
        mailbox = mail.mailbox(List.of());
        Instance instance = new Instance(Annotated.class, idleMails());
        for (int term = 0; term < 2; term++) {
            soon().until(() -> instance.locks.waiting(KEY) == 1);
            FakeLocks.FakeHold hold = instance.locks.grant(KEY);
            soon().until(() -> instance.singleton().isRunning() && isAnyThreadInImapIdle());

            instance.singleton().stepDown(Duration.ZERO);

            soon().atMost(Duration.ofMinutes(1)).until(() -> hold.isReleased() && !isAnyThreadInImapIdle());
        }
    }

    @Test
    void the_stop_of_imap_idle_does_not_wait_for_a_silent_server() {
        String direct = mail.mailbox(List.of());
        try (SilentProxy wire = new SilentProxy(mail.port())) {
            mailbox = direct.replace(":" + mail.port(), ":" + wire.port());
            Instance instance = new Instance(Annotated.class, idleMails()).holding();
            soon().until(() -> instance.singleton().isRunning() && isAnyThreadInImapIdle());
            wire.silence(true, true);

            instance.singleton().stepDown(Duration.ofHours(1));

            soon().atMost(Duration.ofSeconds(30)).until(instance.hold::isReleased);
        }
    }

    @Test
    void mails_are_handed_over_if_only_the_session_names_their_server() {
        Properties settings = new Properties();
        settings.put("mail.imap.host", "127.0.0.1");
        settings.put("mail.imap.port", mail.port());
        var source = Mail.imapInboundAdapter().session(Session.getInstance(settings));

        assertThat(warningsOf(polled(source))).singleElement().asString().contains("maxFetchSize(1)");
    }

    private static boolean isAnyThreadInImapIdle() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Stream::of)
                .anyMatch(frame -> frame.getClassName().endsWith(".IMAPFolder")
                        && frame.getMethodName().equals("idle"));
    }

    @Test
    void scanned_files_are_given_back() {
        assertHandover(Annotated.class, this::notedFiles, 1);
    }

    @Test
    void scanned_files_are_handled_if_their_filter_cannot_forget_them() {
        Set<File> seen = ConcurrentHashMap.newKeySet();
        assertHandover(
                Annotated.class,
                () -> polled(Files.inboundAdapter(folder)
                        .filter(files -> Stream.of(files).filter(seen::add).toList())),
                10);
    }

    @Test
    void scanned_files_are_handled_if_a_function_claims_them_beside_a_filter_that_can_forget() {
        Set<File> claimed = ConcurrentHashMap.newKeySet();
        assertHandover(
                Annotated.class,
                () -> polled(
                        Files.inboundAdapter(folder).preventDuplicates(true).filterFunction(claimed::add)),
                10);
    }

    @Test
    void a_filter_of_the_application_that_remembers_nothing_does_not_delay_the_stop() {
        assertHandover(
                Annotated.class,
                () -> polled(Files.inboundAdapter(folder)
                        .filter(files -> Stream.of(files)
                                .filter(file -> !handled.contains(file.getName()))
                                .toList())),
                1);
    }

    @Test
    void the_rest_of_a_fetch_is_not_sent_to_threads_for_which_the_stop_cannot_wait() {
        assertKeptBeforeExecutor(Annotated.class);
    }

    @Test
    void in_a_role_the_rest_of_a_fetch_is_not_sent_to_threads_for_which_the_stop_cannot_wait() {
        assertKeptBeforeExecutor(InRole.class);
    }

    private void assertKeptBeforeExecutor(Class<?> form) {
        Instance instance =
                new Instance(form, mails(10).bridge().channel(channels -> channels.executor(Runnable::run))).busy();
        instance.stepDown();
        instance.finishStop();

        assertThat(handled).hasSize(1);
        assertThat(logged(Level.SEVERE)).singleElement().asString().contains("item-1", "item-9");
    }

    @Test
    void downloaded_files_are_handled() {
        assertHandover(Annotated.class, () -> polled(downloads().deleteRemoteFiles(true)), 10);
    }

    @Test
    void remote_files_that_are_only_listed_are_given_back() {
        var filter = new SftpPersistentAcceptOnceFileListFilter(store, "");
        assertHandover(Annotated.class, () -> polled(downloads().filter(filter).maxFetchSize(4)), 4);
    }

    @Test
    void the_listed_files_of_a_streaming_source_are_given_back() {
        assertHandover(Annotated.class, this::notedStreams, 1);
    }

    private void assertHandover(Class<?> form, Supplier<IntegrationFlowBuilder> source, int handledByFirst) {
        Instance first = new Instance(form, source.get()).busy();

        first.stepDown();
        first.finishStop();

        assertThat(handled).hasSize(handledByFirst);
        assertThat(logged(Level.SEVERE)).isEmpty();
        new Instance(form, source.get()).assertHandlesTheRest();
    }

    @Test
    void a_shutdown_hands_over_before_spring_stops_a_store_that_the_flow_uses() {
        assertHandoverAtShutdown(UsesStore.class);
    }

    @Test
    void a_shutdown_hands_a_role_over_before_spring_stops_its_store() {
        assertHandoverAtShutdown(UsesStoreInRole.class);
    }

    @Test
    void a_shutdown_hands_over_first_if_the_flow_also_uses_a_bean_that_must_not_start_with_it() {
        assertHandoverAtShutdown(UsesPlainLifecycle.class);
    }

    private void assertHandoverAtShutdown(Class<?> form) {
        Instance instance = new Instance(form, mails(10)).busy();
        assertThat(instance.context.getBeansOfType(PlainLifecycle.class).values())
                .noneMatch(Lifecycle::isRunning);

        CompletableFuture<Void> closed = CompletableFuture.runAsync(instance.context::close);
        instance.awaitStop();
        instance.finishStop();

        assertThat(closed).succeedsWithin(Duration.ofMinutes(2));
        assertThat(handled).containsExactlyElementsOf(ITEMS);
    }

    @Test
    void a_stop_ends_a_download_after_the_current_file() {
        Supplier<IntegrationFlowBuilder> source = () -> polled(downloads()
                .filter(new SftpPersistentAcceptOnceFileListFilter(store, ""))
                .localFilter(new FileSystemPersistentAcceptOnceFileListFilter(store, "local")));
        CountDownLatch mayDownload = new CountDownLatch(1);
        Instance first = stoppedInFourthDownload(source.get(), mayDownload);

        mayDownload.countDown();
        first.finishStop();

        assertThat(handled).hasSizeBetween(3, 4); // on a busy machine, the stop interrupts the fourth
        assertThat(logged(Level.SEVERE)).isEmpty();
        new Instance(Annotated.class, source.get()).assertHandlesTheRest();
    }

    @Test
    void a_stop_finds_what_an_overlapping_poll_has_downloaded_since_the_last_scan() throws IOException {
        Path local = root.resolve("overlapping-" + folder.getName());
        Instance instance = new Instance(Annotated.class, polled(downloads().localDirectory(local.toFile()))).busy();
        java.nio.file.Files.createFile(local.resolve("late"));

        instance.stepDown();
        instance.finishStop();

        assertThat(handled).hasSize(ITEMS.size() + 1).contains("late");
    }

    @Test
    void a_restart_finds_the_downloads_that_a_stop_had_no_time_for() {
        grace = "20s";
        File local = root.resolve("lasting-" + folder.getName()).toFile();
        Supplier<IntegrationFlowBuilder> source = () -> polled(downloads()
                .localDirectory(local)
                .filter(new SftpPersistentAcceptOnceFileListFilter(store, ""))
                .localFilter(new FileSystemPersistentAcceptOnceFileListFilter(store, "local")));
        Instance first = new Instance(Annotated.class, source.get()).busy();

        first.stepDown();
        soon().during(Duration.ofSeconds(10)).until(() -> !first.hold.isReleased());
        first.finishStop();

        assertThat(handled).hasSize(1);
        assertThat(logged(Level.SEVERE)).singleElement().asString().contains("local folder");
        new Instance(Annotated.class, source.get()).assertHandlesTheRest();
    }

    @Test
    void a_stop_leaves_a_slow_file_on_the_server_and_handles_those_before_it() {
        grace = "20s";
        Supplier<IntegrationFlowBuilder> source = () -> polled(downloads()
                .filter(new SftpPersistentAcceptOnceFileListFilter(store, ""))
                .deleteRemoteFiles(true));
        CountDownLatch mayDownload = new CountDownLatch(1);
        try {
            stoppedInFourthDownload(source.get(), mayDownload).finishStop();
        } finally {
            mayDownload.countDown();
        }

        assertThat(handled).hasSize(3);
        new Instance(Annotated.class, source.get()).assertHandlesTheRest();
    }

    @Test
    void a_download_goes_on_if_its_filter_cannot_forget_the_remaining_files() {
        Set<String> claimed = ConcurrentHashMap.newKeySet();
        CountDownLatch mayDownload = new CountDownLatch(1);
        Instance instance = stoppedInFourthDownload(
                polled(downloads()
                        .filter(files -> Stream.of(files)
                                .filter(file -> claimed.add(file.getFilename()))
                                .toList())),
                mayDownload);

        mayDownload.countDown();
        instance.finishStop();

        assertThat(handled).containsExactlyInAnyOrderElementsOf(ITEMS);
    }

    @Test
    void a_download_goes_on_after_a_lost_key_because_the_store_may_be_down() {
        CountDownLatch mayDownload = new CountDownLatch(1);
        Instance instance = inFourthDownload(
                polled(downloads().filter(new SftpPersistentAcceptOnceFileListFilter(store, ""))), mayDownload);
        instance.loseKey();

        mayDownload.countDown();
        instance.finishStop();

        assertThat(store.removals).hasValue(0);
        instance.assertHandlesTheRest();
    }

    private Instance stoppedInFourthDownload(IntegrationFlowBuilder source, CountDownLatch mayDownload) {
        Instance instance = inFourthDownload(source, mayDownload);
        instance.stepDown();
        return instance;
    }

    private Instance inFourthDownload(IntegrationFlowBuilder source, CountDownLatch mayDownload) {
        AtomicInteger begun = new AtomicInteger();
        sftp.beforeRead = () -> {
            if (begun.incrementAndGet() == 4) {
                Handler.pass(mayDownload);
            }
        };
        Instance instance = new Instance(Annotated.class, source).holding();
        soon().until(() -> begun.get() == 4 && instance.singleton().isRunning());
        return instance;
    }

    @Test
    void polls_do_not_overlap_where_only_the_handler_marks_an_item() {
        poller = () -> Pollers.fixedRate(20);
        assertPollsOverlap(false, polled(unfilteredFiles()));
        assertPollsOverlap(false, streams(new SftpSimplePatternFileListFilter("*")));
        assertPollsOverlap(false, polled(downloads().localFilter(new AcceptAllFileListFilter<>())));
        assertPollsOverlap(false, polled(unmarkedMails()));
    }

    @Test
    void polls_with_a_fixed_delay_do_not_overlap() {
        assertPollsOverlap(false, notedFiles());
        assertPollsOverlap(false, rowsOf(() -> new GenericMessage<>("row")));
        poller = () -> Pollers.trigger(new DynamicPeriodicTrigger(20));
        assertPollsOverlap(false, notedFiles());
    }

    @Test
    void polls_of_a_table_do_not_overlap_at_a_fixed_rate() throws ReflectiveOperationException {
        poller = () -> Pollers.fixedRate(20);
        String moved = "org.springframework.integration.jdbc.inbound.JdbcPollingChannelAdapter";
        Object source = Class.forName(ClassUtils.isPresent(moved, null) ? moved : moved.replace(".inbound", ""))
                .getConstructor(DataSource.class, String.class)
                .newInstance(
                        new DriverManagerDataSource(PostgresServer.shared(18).url()), "select 1");

        assertPollsOverlap(false, rowsOf((MessageSource<?>) source));
    }

    private IntegrationFlowBuilder rowsOf(MessageSource<?> source) {
        return IntegrationFlow.from(source, adapter -> adapter.poller(poller.get()))
                .enrichHeaders(Map.of(FileHeaders.FILENAME, "row"));
    }

    @Test
    void all_other_polls_keep_their_overlap() {
        poller = () -> Pollers.fixedRate(20);
        assertPollsOverlap(true, notedFiles());
        assertPollsOverlap(true, polled(downloads()));
        var markedMails = Mail.imapInboundAdapter(mailbox)
                .headerMapper(new DefaultMailHeaderMapper())
                .maxFetchSize(1);
        // Two fetches at once would close each other's folder.
        assertPollsOverlap(true, polled(markedMails, Pollers.fixedRate(1000)));
        assertPollsOverlap(true, rowsOf(() -> new GenericMessage<>("row")));
        poller = () -> Pollers.fixedDelay(20).taskExecutor(new SimpleAsyncTaskExecutor());
        assertPollsOverlap(true, rowsOf(() -> new GenericMessage<>("row")));
    }

    /**
     * Uses Boot's scheduler for virtual threads, which begins each poll on a new thread. Ticks end at once only if they get no message.
     * That also happens during a slow download, so only the case without an overlap counts them.
     */
    private void assertPollsOverlap(boolean expected, IntegrationFlowBuilder source) {
        AtomicInteger ticksEnded = new AtomicInteger();
        SimpleAsyncTaskScheduler threadForEachPoll = new SimpleAsyncTaskScheduler();
        threadForEachPoll.setTaskDecorator(poll -> () -> {
            poll.run();
            ticksEnded.incrementAndGet();
        });
        scheduler = threadForEachPoll;
        Instance instance = new Instance(Annotated.class, source).busy();
        int before = ticksEnded.get();

        soon().until(() -> instance.begun.get() > 1 || (!expected && ticksEnded.get() > before + 25));

        assertThat(instance.begun.get() > 1).as("polls overlap").isEqualTo(expected);
        instance.mayGoOn.countDown();
        instance.context.close();
    }

    @Test
    void files_are_given_back_while_a_slow_message_is_still_in_progress() {
        new Instance(Annotated.class, notedFiles()).busy().stepDown();

        soon().until(() -> store.removals.get() == 9);
    }

    @Test
    void no_message_begins_after_a_failure() {
        Instance instance = new Instance(Annotated.class, mails(10)).busy();
        instance.failsAt = "item-2";

        instance.stepDown();
        instance.finishStop();

        assertThat(handled).containsExactly("item-0", "item-1");
        assertThat(logged(Level.SEVERE))
                .singleElement()
                .asString()
                .contains("item-3", "item-9", "/INBOX")
                .doesNotContain("secret");
    }

    @Test
    void a_failed_mail_of_imap_idle_does_not_drop_the_rest_in_silence() {
        Instance instance = new Instance(Annotated.class, idleMails()).busy();
        instance.failsAt = "item-0";

        instance.stepDown();
        instance.finishStop();

        assertThat(handled).isEmpty();
        assertThat(logged(Level.SEVERE)).singleElement().asString().contains("item-1", "item-3");
    }

    @Test
    void the_downloads_of_a_fetch_that_has_failed_midway_are_handled() {
        AtomicInteger begun = new AtomicInteger();
        CountDownLatch fails = new CountDownLatch(1);
        Instance instance = new Instance(
                Annotated.class,
                IntegrationFlow.from(
                        downloads().deleteRemoteFiles(true).localFilename(name -> {
                            if (begun.incrementAndGet() > 3) {
                                throw new IllegalStateException("on purpose");
                            }
                            return name;
                        }),
                        adapter -> adapter.poller(
                                poller -> poller.fixedDelay(3_600_000).errorHandler(e -> fails.countDown()))));
        instance.mayGoOn.countDown();
        instance.locks.automatic();
        Handler.pass(fails);
        soon().until(instance.singleton()::isRunning);

        instance.context.close();

        assertThat(handled).hasSize(3);
    }

    @Test
    void no_message_begins_after_half_the_grace() {
        grace = "6s";
        Instance instance = new Instance(Annotated.class, mails(10)).busy();

        instance.stepDown();
        soon().during(Duration.ofSeconds(3)).until(() -> !instance.hold.isReleased());
        instance.finishStop();

        assertThat(handled).hasSize(1);
        assertThat(logged(Level.SEVERE)).hasSize(1);
    }

    @Test
    void a_silent_store_does_not_keep_the_key() {
        grace = "2s";
        store.isUp = new CountDownLatch(1);
        Instance instance = new Instance(Annotated.class, notedFiles()).busy();

        instance.stepDown();
        instance.finishStop();

        assertThat(logged(Level.SEVERE)).singleElement().asString().contains(folder.getName(), "item-9");
    }

    @Test
    void after_a_lost_key_mails_are_kept_for_its_return() {
        assertKeptAfterLoss(mails(10));
    }

    @Test
    void after_a_lost_key_the_mails_of_imap_idle_are_kept() {
        assertKeptAfterLoss(idleMails());
    }

    @Test
    void after_a_lost_key_files_are_kept_without_a_call_to_their_store() {
        assertKeptAfterLoss(notedFiles());
    }

    @Test
    void after_a_lost_key_streams_are_kept_without_a_call_to_their_store() {
        assertKeptAfterLoss(notedStreams());
    }

    @Test
    void after_a_lost_key_downloads_are_kept() {
        assertKeptAfterLoss(polled(downloads().deleteRemoteFiles(true)));
    }

    private void assertKeptAfterLoss(IntegrationFlowBuilder source) {
        Instance instance = new Instance(Annotated.class, source).busy();

        instance.loseKey();
        instance.finishStop();

        assertThat(handled).hasSize(1);
        assertThat(store.removals).hasValue(0);
        assertThat(logged(Level.SEVERE)).singleElement().asString().contains("item-");
        instance.assertHandlesTheRest();
    }

    @Test
    void a_returning_key_does_not_bring_back_files_that_the_successor_has_removed() {
        Instance instance = new Instance(Annotated.class, polled(Files.inboundAdapter(folder))).busy();
        instance.loseKey();
        instance.finishStop();

        assertThat(new File(folder, "item-5").delete()).isTrue();
        handled.add("item-5");

        instance.assertHandlesTheRest();
        assertThat(logged(Level.SEVERE)).isEmpty();
    }

    @Test
    void a_returning_key_does_not_bring_back_removed_files_that_a_filter_has_made_the_stop_keep() {
        Instance instance = new Instance(
                        Annotated.class,
                        polled(Files.inboundAdapter(folder)
                                .preventDuplicates(true)
                                .filterFunction(File::isFile)))
                .busy();
        instance.loseKey();
        instance.finishStop();

        assertThat(new File(folder, "item-5").delete()).isTrue();
        handled.add("item-5");

        instance.assertHandlesTheRest();
    }

    @Test
    void a_returning_key_does_not_bring_back_streams_that_the_filter_now_refuses() {
        Instance instance = new Instance(
                        Annotated.class,
                        streams(files -> Stream.of(files)
                                .filter(file -> !handled.contains(file.getFilename()))
                                .toList()))
                .busy();
        instance.loseKey();
        instance.finishStop();
        handled.add(handled.contains("item-5") ? "item-6" : "item-5");

        instance.assertHandlesTheRest();
    }

    @Test
    void a_source_that_can_strand_or_repeat_work_gets_one_warning() {
        assertThat(warningsOf(mails(4))).singleElement().asString().contains("maxFetchSize(1)");
        assertThat(warningsOf(polled(Files.inboundAdapter(folder))))
                .singleElement()
                .asString()
                .contains("memory");
        assertThat(warningsOf(notedFiles())).singleElement().asString().contains("preventDuplicates(false)");
        assertThat(warningsOf(polled(downloads()))).singleElement().asString().contains("inboundStreamingAdapter");
        assertThat(warningsOf(notedStreams())).hasSize(1);
    }

    @Test
    void the_cures_get_none() {
        assertThat(warningsOf(mails(1))).isEmpty();
        assertThat(warningsOf(
                        polled(Files.inboundAdapter(folder).patternFilter("*").preventDuplicates(false))))
                .isEmpty();
        assertThat(warningsOf(streams(new SftpSimplePatternFileListFilter("*"))))
                .isEmpty();
    }

    @Test
    void a_store_in_a_local_file_gets_the_warning_of_a_filter_in_memory() {
        var filter = new SftpPersistentAcceptOnceFileListFilter(new PropertiesPersistingMetadataStore(), "");

        assertThat(warningsOf(streams(filter))).singleElement().asString().contains("memory");
    }

    @Test
    void a_poller_with_an_executor_is_told_to_remove_it_before_it_relies_on_its_handler() {
        for (MessageSourceSpec<?, ?> source :
                List.of(unfilteredFiles(), unmarkedMails(), Files.inboundAdapter(folder), downloads())) {
            assertThat(warningsOf(polled(source, Pollers.fixedDelay(20).taskExecutor(new SimpleAsyncTaskExecutor()))))
                    .singleElement()
                    .asString()
                    .contains("Remove the poller's taskExecutor");
        }
    }

    @Test
    void a_cron_trigger_gets_one_warning() {
        assertThat(warningsOf(polled(unfilteredFiles(), Pollers.cron("0 0 3 * * *"))))
                .singleElement()
                .asString()
                .contains("@Scheduled");
    }

    /** Spring Integration warns with a stack trace whenever it evaluates an expression without a bean factory. */
    @Test
    void a_synchronizer_that_is_not_a_bean_gets_no_warning_in_its_polls() {
        var synchronizer = new SftpInboundFileSynchronizer(sessions);
        synchronizer.setRemoteDirectory(folder.getName());
        var files = new SftpInboundFileSynchronizingMessageSource(synchronizer);
        files.setLocalDirectory(new File(folder + "-local"));
        Instance instance = new Instance(
                Annotated.class,
                IntegrationFlow.from(files, adapter -> adapter.poller(poller -> poller.fixedDelay(10))));
        var springsLog = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(ExpressionUtils.class);
        var warnings = new ListAppender<ILoggingEvent>();
        warnings.start();
        springsLog.addAppender(warnings);
        try {
            instance.assertHandlesTheRest();
        } finally {
            springsLog.detachAppender(warnings);
        }

        assertThat(warnings.list).isEmpty();
    }

    private List<String> warningsOf(IntegrationFlowBuilder source) {
        log.clear();
        new Instance(Annotated.class, source).context.close();
        return logged(Level.WARNING);
    }

    /** Leaves out the lines of other tests in this JVM, and the warning of the long grace. */
    private List<String> logged(Level level) {
        return log.stream()
                .filter(line -> line.getLevel().equals(level))
                .map(new SimpleFormatter()::formatMessage)
                .filter(line -> line.startsWith("The source of inbox") || line.startsWith("The poller of inbox"))
                .toList();
    }

    private IntegrationFlowBuilder mails(int fetchSize) {
        return polled(Mail.imapInboundAdapter(mailbox)
                .headerMapper(new DefaultMailHeaderMapper())
                .maxFetchSize(fetchSize));
    }

    private MessageSourceSpec<?, ?> unmarkedMails() {
        return Mail.imapInboundAdapter(mailbox)
                .headerMapper(new DefaultMailHeaderMapper())
                .searchTermStrategy((flags, inbox) -> new FlagTerm(new Flags(Flags.Flag.SEEN), false))
                .shouldMarkMessagesAsRead(false)
                .maxFetchSize(1);
    }

    private MessageSourceSpec<?, ?> unfilteredFiles() {
        return Files.inboundAdapter(folder).patternFilter("*").preventDuplicates(false);
    }

    private IntegrationFlowBuilder idleMails() {
        return IntegrationFlow.from(Mail.imapIdleAdapter(mailbox)
                .headerMapper(new DefaultMailHeaderMapper())
                .maxFetchSize(4)
                .role("inbox")
                .autoStartup(false));
    }

    private IntegrationFlowBuilder notedFiles() {
        return polled(Files.inboundAdapter(folder).filter(new FileSystemPersistentAcceptOnceFileListFilter(store, "")));
    }

    private SftpInboundChannelAdapterSpec downloads() {
        return Sftp.inboundAdapter(sessions)
                .remoteDirectory(folder.getName())
                .localDirectory(new File(folder + "-local-" + instances.size()));
    }

    /** A filter that needs the whole list, as that for marker files does, makes the source note all files at once. */
    private IntegrationFlowBuilder notedStreams() {
        return streams(new ChainFileListFilter<DirEntry>()
                .addFilter(files -> files.length > 1 ? List.of(files) : List.of())
                .addFilter(new SftpPersistentAcceptOnceFileListFilter(store, "")));
    }

    private IntegrationFlowBuilder streams(FileListFilter<DirEntry> filter) {
        return polled(Sftp.inboundStreamingAdapter(new SftpRemoteFileTemplate(sessions))
                .remoteDirectory(folder.getName())
                .filter(filter));
    }

    private IntegrationFlowBuilder polled(MessageSourceSpec<?, ?> source) {
        return polled(source, poller.get());
    }

    private static IntegrationFlowBuilder polled(MessageSourceSpec<?, ?> source, PollerSpec poller) {
        return IntegrationFlow.from(
                source, adapter -> adapter.role("inbox").autoStartup(false).poller(poller));
    }

    private static ConditionFactory soon() {
        return await().dontCatchUncaughtExceptions().atMost(Duration.ofMinutes(2));
    }

    /** Stands for a database that all instances use. */
    private static final class SharedStore extends SimpleMetadataStore {
        final AtomicInteger removals = new AtomicInteger();
        volatile CountDownLatch isUp = new CountDownLatch(0);

        @Override
        public String remove(String key) {
            Handler.pass(isUp);
            removals.incrementAndGet();
            return super.remove(key);
        }
    }

    private final class Instance {
        final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        final FakeLocks locks = FakeLocks.withLease(Time.system(), new Lease(Duration.ofMinutes(10)));
        final CountDownLatch isBusy = new CountDownLatch(1);
        final CountDownLatch mayGoOn = new CountDownLatch(1);
        final AtomicInteger begun = new AtomicInteger();
        volatile String failsAt = "";
        FakeLocks.FakeHold hold;

        Instance(Class<?> form, IntegrationFlowBuilder source) {
            instances.add(this);
            Map<String, Object> settings = Map.of("highlander.when-stuck", "report", "grace", grace);
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", settings));
            context.registerBean(FakeLocks.class, () -> locks);
            if (scheduler != null) {
                context.getBeanFactory().registerSingleton("taskScheduler", scheduler);
            }
            // A handler that starts by itself makes Spring start all beans that its flow uses.
            source.handle(message -> handle(message), handler -> handler.autoStartup(form != UsesPlainLifecycle.class));
            context.registerBean(Inbox.class, () -> new Inbox(source.get()));
            context.register(form, HighlanderAutoConfiguration.class, HighlanderIntegrationAutoConfiguration.class);
            context.refresh();
        }

        private void handle(Message<?> message) {
            begun.incrementAndGet();
            isBusy.countDown();
            Handler.pass(mayGoOn);
            Object item = Stream.of(MailHeaders.SUBJECT, FileHeaders.FILENAME, FileHeaders.REMOTE_FILE)
                    .flatMap(header -> Stream.ofNullable(message.getHeaders().get(header)))
                    .findFirst()
                    .orElseThrow();
            if (item.equals(failsAt)) {
                throw new IllegalStateException("on purpose");
            }
            handled.add(item);
        }

        Instance holding() {
            soon().until(() -> locks.waiting(KEY) == 1);
            hold = locks.grant(KEY);
            return this;
        }

        Instance busy() {
            holding();
            Handler.pass(isBusy);
            soon().until(singleton()::isRunning);
            return this;
        }

        private Singleton singleton() {
            return context.getBean(Highlander.class).singletons().get(0);
        }

        void stepDown() {
            singleton().stepDown(Duration.ofHours(1));
            awaitStop();
        }

        void loseKey() {
            hold.lose(Loss.DISCONNECTED);
            awaitStop();
        }

        /** The state changes before the stop reaches the flow, so this looks for the thread that waits for the handler. */
        private void awaitStop() {
            soon().until(() -> Thread.getAllStackTraces().entrySet().stream()
                    .filter(thread -> thread.getKey().getName().contains(KEY + "-stop"))
                    .flatMap(thread -> Stream.of(thread.getValue()))
                    .anyMatch(frame -> frame.getMethodName().equals("parkNanos")));
        }

        void finishStop() {
            mayGoOn.countDown();
            soon().until(hold::isReleased);
        }

        void assertHandlesTheRest() {
            mayGoOn.countDown();
            locks.automatic();
            soon().until(() -> handled.size() >= ITEMS.size());
            context.close();
            assertThat(handled).containsExactlyInAnyOrderElementsOf(ITEMS);
        }
    }

    record Inbox(IntegrationFlow flow) {}

    @EnableIntegration
    static class Annotated {
        @Bean
        @ClusterSingleton(value = "inbox", grace = "${grace}")
        IntegrationFlow inbox(Inbox inbox) {
            return inbox.flow();
        }
    }

    static class PlainLifecycle implements Lifecycle {
        private volatile boolean isRunning;

        @Override
        public void start() {
            isRunning = true;
        }

        @Override
        public void stop() {
            isRunning = false;
        }

        @Override
        public boolean isRunning() {
            return isRunning;
        }
    }

    /** Has the phase of a {@code JdbcMetadataStore}. */
    static class StoreWithLifecycle implements SmartLifecycle {
        @Override
        public void start() {}

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return true;
        }
    }

    @EnableIntegration
    @Import(StoreWithLifecycle.class)
    static class UsesStore {
        @Bean
        @ClusterSingleton(value = "inbox", grace = "${grace}")
        IntegrationFlow inbox(Inbox inbox, StoreWithLifecycle store) {
            return inbox.flow();
        }
    }

    @EnableIntegration
    @Import({StoreWithLifecycle.class, PlainLifecycle.class})
    static class UsesPlainLifecycle {
        @Bean
        @ClusterSingleton(value = "inbox", grace = "${grace}")
        IntegrationFlow inbox(Inbox inbox, StoreWithLifecycle store, PlainLifecycle plain) {
            return inbox.flow();
        }
    }

    @EnableIntegration
    @Import(StoreWithLifecycle.class)
    static class UsesStoreInRole {
        @Bean
        ChildSpec leader(LeaderRoles roles) {
            return roles.role("inbox").shutdown(Shutdown.grace(Duration.ofMinutes(10)));
        }

        @Bean
        IntegrationFlow inbox(Inbox inbox, StoreWithLifecycle store) {
            return inbox.flow();
        }
    }

    @EnableIntegration
    static class InRole {
        @Bean
        ChildSpec leader(LeaderRoles roles) {
            return roles.role("inbox").shutdown(Shutdown.grace(Duration.ofMinutes(10)));
        }

        @Bean
        IntegrationFlow inbox(Inbox inbox) {
            return inbox.flow();
        }
    }
}
