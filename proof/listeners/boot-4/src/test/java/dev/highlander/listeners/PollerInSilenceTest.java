package dev.highlander.listeners;

import static dev.highlander.listeners.ListenerContract.BACKLOG;
import static dev.highlander.listeners.ListenerContract.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.listeners.ListenerContract.Instance;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.LeaderRoles;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testkit.FakeLocks;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.integration.IntegrationMessageHeaderAccessor;
import org.springframework.integration.acks.AcknowledgmentCallback;
import org.springframework.integration.core.MessageSource;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.IntegrationFlowBuilder;
import org.springframework.integration.dsl.PollerSpec;
import org.springframework.integration.dsl.Pollers;
import org.springframework.integration.file.FileHeaders;
import org.springframework.integration.file.dsl.Files;
import org.springframework.integration.file.filters.FileSystemPersistentAcceptOnceFileListFilter;
import org.springframework.integration.jdbc.metadata.JdbcMetadataStore;
import org.springframework.integration.metadata.ConcurrentMetadataStore;
import org.springframework.integration.metadata.SimpleMetadataStore;
import org.springframework.integration.sftp.dsl.Sftp;
import org.springframework.integration.sftp.session.SftpRemoteFileTemplate;
import org.springframework.integration.transaction.DefaultTransactionSynchronizationFactory;
import org.springframework.integration.transaction.ExpressionEvaluatingTransactionSynchronizationProcessor;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.messaging.Message;
import org.springframework.messaging.SubscribableChannel;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** The contract for a silent database, for a poller of files. Its filter remembers each file, as Spring's default does. */
@Tag("thorough")
class PollerInSilenceTest {
    @TempDir
    Path folder;

    private final List<Message<?>> errors = new CopyOnWriteArrayList<>();
    private final Instance instance = new Instance();
    private SilentDatabase database = new SilentDatabase();

    @BeforeEach
    void fillFolder() throws IOException {
        for (int i = 0; i < BACKLOG; i++) {
            java.nio.file.Files.createFile(folder.resolve((i < 10 ? "0" : "") + i));
        }
    }

    @AfterEach
    void close() {
        database.close();
        if (instance.context != null) {
            instance.context.close();
        }
    }

    @Test
    void the_poll_ends_and_no_error_flow_runs() {
        database.assertIsOutlived(start(TwoSteps.class));

        assertThat(errors).isEmpty();
    }

    @Test
    void a_message_comes_again_if_a_lost_key_has_cut_its_items_short() {
        database.assertCutItemsComeAgain(start(TwoSteps.class));

        assertThat(errors).isEmpty();
    }

    @Test
    void cut_items_block_only_their_own_poll() {
        new CutItems(start(TwoThreads.class)).assertOnlyTheirMessageComesAgain();

        assertThat(errors).isEmpty();
    }

    @Test
    void the_step_that_deletes_the_file_is_skipped_if_a_handler_swallows_the_failure() {
        start(TwoSteps.class).handler.swallowsFailures = true;

        database.assertIsOutlived(instance);
    }

    @Test
    void the_end_of_a_transaction_deletes_no_file_if_a_handler_swallows_the_failure() {
        start(Transactional.class).handler.swallowsFailures = true;

        database.assertIsOutlived(instance);
    }

    @Test
    void a_persistent_filter_forgets_the_file_in_hand() {
        start(Persistent.class).handler.holds = 3;
        FakeLocks.FakeHold hold = database.grantUntilSilence(instance);
        var store = instance.context.getBean(SimpleMetadataStore.class);
        String key = folder.resolve("03").toString();
        assertThat(store.get(key)).isNotNull();

        SilentDatabase.loseKeyUntilReleased(instance, hold);

        soon().until(() -> store.get(key) == null);
    }

    /** The rollback may have removed the mark already, so a late removal would remove that of the next holder. */
    @Test
    void the_filter_of_a_transactional_poll_does_not_wait_for_a_silent_store() {
        start(StoreInTransaction.class).handler.holds = 3;

        SilentDatabase.loseKeyUntilReleased(instance, database.grantUntilSilence(instance));

        assertThat(instance.context.getBean(StoreInTransaction.class).removal)
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(CannotGetJdbcConnectionException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_key_waits_until_a_store_that_shares_the_outage_has_forgotten_the_file(boolean isTransactional) {
        FakeLocks.FakeHold hold = grantUntilOutageOfStore(isTransactional);
        StoreInDatabase flow = instance.context.getBean(StoreInDatabase.class);

        instance.loseKey();
        soon().failFast(hold::isReleased).until(() -> flow.removals.get() >= 2);
        database.wire.heal();

        soon().until(hold::isReleased);
        assertThat(flow.store.get(folder.resolve("03").toString())).isNull();
        assertThat(flow.store.get(folder.resolve("02").toString())).isNotNull();
    }

    @Test
    void that_wait_ends_at_the_cut_off_with_an_error_that_names_the_file() {
        List<LogRecord> lines = new CopyOnWriteArrayList<>();
        StreamHandler collector = new StreamHandler(OutputStream.nullOutputStream(), new SimpleFormatter());
        collector.setLevel(Level.SEVERE);
        collector.setFilter(lines::add);
        Logger log = Logger.getLogger("dev.highlander.spring");
        log.addHandler(collector);
        try {
            SilentDatabase.loseKeyUntilReleased(instance, grantUntilOutageOfStore(false));

            String file = folder.resolve("03").toString();
            soon().until(() -> lines.stream().anyMatch(line -> line.getMessage().contains(file)));
        } finally {
            log.removeHandler(collector);
        }
    }

    private FakeLocks.FakeHold grantUntilOutageOfStore(boolean isTransactional) {
        start(StoreInDatabase.class, "transactional=" + isTransactional);
        FakeLocks.FakeHold hold = SilentDatabase.grantUntilItems(instance, new ArrayList<>());
        database.wire.refuse();
        database.wire.reset(true);
        return hold;
    }

    @Test
    void a_streaming_source_offers_the_file_in_hand_again() throws IOException {
        try (SftpServer sftp = new SftpServer(folder)) {
            database.assertIsOutlived(start(Streaming.class, "port=" + sftp.port()));
            instance.context.close();
        }
    }

    @Test
    void a_source_that_acknowledges_or_rejects_its_message_is_left_alone() {
        start(Acknowledged.class).handler.holds = 3;
        FakeLocks.FakeHold hold = database.grantUntilSilence(instance);

        SilentDatabase.loseKey(instance, hold);

        ListenerContract.assertKept(hold, Duration.ofSeconds(3));
        database.wire.heal();
        soon().until(hold::isReleased);
        assertThat(instance.handler.handled).containsExactly(3);
    }

    @Test
    void a_role_creates_no_lazy_flow() {
        assertThat(start(Role.class).context.getBeanFactory().containsSingleton("unused"))
                .isFalse();
    }

    @Test
    void the_poll_of_a_role_ends_in_a_silence() {
        database.assertIsOutlived(start(Role.class));

        assertThat(errors).isEmpty();
    }

    @Test
    void a_poll_on_the_driver_of_mysql_ends_in_a_silence() {
        assumeTrue(Make.MYSQL.isInstalled(), Make.MYSQL.missing());
        try (MySqlServer server = MySqlServer.start(Make.MYSQL)) {
            database.close();
            database = new SilentDatabase(server, server::url);

            database.assertIsOutlived(start(TwoSteps.class));
        }
    }

    @Test
    void a_poll_on_a_virtual_thread_ends_in_a_silence() {
        database.assertIsOutlived(start(TwoSteps.class, "spring.threads.virtual.enabled=true"));
    }

    /** HikariCP checks each of its ten idle connections for 5 s, and ignores interrupts meanwhile. */
    @Test
    void a_wait_for_the_pool_that_began_before_the_loss_ends() throws SQLException {
        HikariDataSource pool = SilentDatabase.poolOf(start(TwoSteps.class));
        pool.getConnection().close();
        soon().during(Duration.ofSeconds(1)) // the pool does not check a connection that was just in use
                .until(() -> pool.getHikariPoolMXBean().getIdleConnections() == 10);
        instance.handler.holds = 3;
        instance.handler.waitsIn = () -> {
            database.wire.silence(true, true);
            instance.handler.isHolding.countDown();
            new JdbcTemplate(pool).execute("select 1");
        };
        FakeLocks.FakeHold hold = instance.grant();
        soon().until(() -> pool.getHikariPoolMXBean().getActiveConnections() == 1);

        database.assertIsOutlived(instance, hold);
    }

    @Test
    void a_healthy_poll_gets_the_connections_of_the_pool_itself() {
        HikariDataSource pool = SilentDatabase.poolOf(start(TwoSteps.class));
        CompletableFuture<String> type = new CompletableFuture<>();
        instance.handler.holds = 3;
        instance.handler.waitsIn = () -> {
            try (Connection connection = pool.getConnection()) {
                type.complete(connection.getClass().getPackageName());
            } catch (SQLException e) {
                type.completeExceptionally(e);
            }
        };

        instance.grant();

        assertThat(type).succeedsWithin(Duration.ofMinutes(2)).isEqualTo("com.zaxxer.hikari.pool");
    }

    @Test
    void nothing_is_aborted_without_halts() {
        assertNothingIsAborted("highlander.when-stuck=report");
    }

    @Test
    void nothing_is_aborted_if_the_application_has_switched_that_off() {
        assertNothingIsAborted("highlander.abort-connections=false");
    }

    private void assertNothingIsAborted(String setting) {
        start(TwoSteps.class, setting).handler.holds = 3;
        FakeLocks.FakeHold hold = database.grantUntilSilence(instance);

        SilentDatabase.loseKey(instance, hold);

        ListenerContract.assertKept(hold, Duration.ofSeconds(3));
        database.wire.heal();
        soon().until(hold::isReleased);
        assertThat(folder.resolve("03")).doesNotExist();
    }

    private Instance start(Class<?> flow, String... properties) {
        instance.context = new SpringApplicationBuilder(
                        ListenerContract.Application.class, SilentDatabase.Beans.class, flow)
                .properties("folder=" + folder, "spring.main.banner-mode=off")
                .properties(database.properties(properties))
                .initializers(context -> {
                    context.getBeanFactory().registerSingleton("locks", instance.locks);
                    context.getBeanFactory().registerSingleton("handler", instance.handler);
                })
                .run();
        instance.context.getBean("errorChannel", SubscribableChannel.class).subscribe(errors::add);
        return instance;
    }

    private static IntegrationFlowBuilder handling(File folder, PollerSpec poller, String role, Handler handler) {
        return IntegrationFlow.from(Files.inboundAdapter(folder), adapter -> {
                    adapter.poller(poller.maxMessagesPerPoll(-1));
                    if (role != null) {
                        adapter.role(role).autoStartup(false);
                    }
                })
                .handle(File.class, (file, headers) -> {
                    handler.handle(file.getName());
                    return file;
                });
    }

    private static IntegrationFlow remembering(
            File folder, ConcurrentMetadataStore store, PollerSpec poller, Handler handler) {
        var files = Files.inboundAdapter(folder).filter(new FileSystemPersistentAcceptOnceFileListFilter(store, ""));
        return IntegrationFlow.from(files, adapter -> adapter.poller(poller.maxMessagesPerPoll(-1)))
                .handle(message -> handler.handle(((File) message.getPayload()).getName()))
                .get();
    }

    /** Each term polls at once, and only once. */
    private static PollerSpec once() {
        return Pollers.fixedDelay(Duration.ofHours(1));
    }

    static class TwoSteps {
        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(@Value("${folder}") File folder, Handler handler) {
            return handling(folder, once(), null, handler)
                    .handle(message ->
                            assertThat(((File) message.getPayload()).delete()).isTrue())
                    .get();
        }
    }

    static class TwoThreads {
        @Bean
        ThreadPoolTaskExecutor threads() {
            ThreadPoolTaskExecutor threads = new ThreadPoolTaskExecutor();
            threads.setCorePoolSize(2);
            return threads;
        }

        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(@Value("${folder}") File folder, Handler handler, ThreadPoolTaskExecutor threads) {
            return handling(folder, Pollers.fixedDelay(100).taskExecutor(threads), null, handler)
                    .handle(message ->
                            assertThat(((File) message.getPayload()).delete()).isTrue())
                    .get();
        }
    }

    static class Transactional {
        @Bean
        ExpressionEvaluatingTransactionSynchronizationProcessor deletes() {
            var deletes = new ExpressionEvaluatingTransactionSynchronizationProcessor();
            deletes.setAfterCommitExpression(new SpelExpressionParser().parseExpression("payload.delete()"));
            deletes.setAfterRollbackExpression(new SpelExpressionParser().parseExpression("payload.delete()"));
            return deletes;
        }

        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(
                @Value("${folder}") File folder,
                Handler handler,
                ExpressionEvaluatingTransactionSynchronizationProcessor deletes) {
            PollerSpec poller = once().transactional(new PseudoTransactionManager())
                    .transactionSynchronizationFactory(new DefaultTransactionSynchronizationFactory(deletes));
            return handling(folder, poller, null, handler).nullChannel();
        }
    }

    static class Persistent {
        @Bean
        SimpleMetadataStore store() {
            return new SimpleMetadataStore() {}; // a subclass may be a shared store
        }

        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(@Value("${folder}") File folder, Handler handler, SimpleMetadataStore store) {
            return remembering(folder, store, once(), handler);
        }
    }

    static class StoreInTransaction {
        final CompletableFuture<String> removal = new CompletableFuture<>();

        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(@Value("${folder}") File folder, Handler handler, HikariDataSource pool) {
            SimpleMetadataStore store = new SimpleMetadataStore() {
                @Override
                public String remove(String key) {
                    return removal.completeAsync(
                                    () -> new JdbcTemplate(pool).queryForObject("select 'mark'", String.class),
                                    Runnable::run)
                            .join();
                }
            };
            return remembering(folder, store, once().transactional(new DataSourceTransactionManager(pool)), handler);
        }
    }

    static class StoreInDatabase {
        final AtomicInteger removals = new AtomicInteger();

        /** It is no bean, because a transactional proxy would fail before a removal is counted. */
        final JdbcMetadataStore store;

        StoreInDatabase(HikariDataSource pool) {
            pool.setConnectionTimeout(Duration.ofSeconds(5).toMillis());
            String columns = "metadata_key text primary key, metadata_value text, region text";
            new JdbcTemplate(pool).execute("create table if not exists int_metadata_store (" + columns + ")");
            store = new JdbcMetadataStore(pool) {
                @Override
                public String remove(String key) {
                    removals.incrementAndGet();
                    return super.remove(key);
                }
            };
            store.afterPropertiesSet();
        }

        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(
                @Value("${folder}") File folder,
                @Value("${transactional}") boolean isTransactional,
                Handler handler,
                HikariDataSource pool) {
            PollerSpec poller = isTransactional ? once().transactional(new DataSourceTransactionManager(pool)) : once();
            return remembering(folder, store, poller, handler);
        }
    }

    static class Streaming {
        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(@Value("${port}") int port, Handler handler) {
            var streams = Sftp.inboundStreamingAdapter(new SftpRemoteFileTemplate(SftpServer.sessions(port)))
                    .remoteDirectory("/");
            return IntegrationFlow.from(streams, adapter -> adapter.poller(Pollers.fixedDelay(20)))
                    .handle(message -> handler.handle(message.getHeaders().get(FileHeaders.REMOTE_FILE, String.class)))
                    .get();
        }
    }

    static class Acknowledged {
        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(Handler handler) {
            AcknowledgmentCallback callback = status -> {};
            MessageSource<String> source = () -> new GenericMessage<>(
                    "3", Map.of(IntegrationMessageHeaderAccessor.ACKNOWLEDGMENT_CALLBACK, callback));
            return IntegrationFlow.from(source, adapter -> adapter.poller(once()))
                    .handle(message -> handler.handle((String) message.getPayload()))
                    .get();
        }
    }

    static class Role {
        @Bean
        @Lazy
        IntegrationFlow unused() {
            return IntegrationFlow.fromSupplier(() -> "any", adapter -> adapter.poller(once()))
                    .nullChannel();
        }

        @Bean
        ChildSpec role(LeaderRoles roles) {
            return roles.role("orders");
        }

        @Bean
        IntegrationFlow orders(@Value("${folder}") File folder, Handler handler) {
            return handling(folder, once(), "orders", handler).nullChannel();
        }
    }
}
