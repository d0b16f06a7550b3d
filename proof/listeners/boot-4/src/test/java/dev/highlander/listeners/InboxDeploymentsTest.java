package dev.highlander.listeners;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.components.Journal;
import dev.highlander.drills.JavaCommand;
import dev.highlander.drills.NodeProcess;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.guide.FolderInbox;
import dev.highlander.guide.MailInbox;
import dev.highlander.guide.SftpInbox;
import dev.highlander.spring.ClusterSingleton;
import java.io.Closeable;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.StaticMessageHeaderAccessor;
import org.springframework.integration.core.MessageSource;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.MessageSourceSpec;
import org.springframework.integration.dsl.Pollers;
import org.springframework.integration.endpoint.SourcePollingChannelAdapter;
import org.springframework.integration.file.dsl.Files;
import org.springframework.integration.file.filters.FileSystemPersistentAcceptOnceFileListFilter;
import org.springframework.integration.jdbc.metadata.JdbcMetadataStore;
import org.springframework.integration.sftp.dsl.Sftp;
import org.springframework.integration.sftp.filters.SftpPersistentAcceptOnceFileListFilter;
import org.springframework.integration.sftp.session.SftpRemoteFileTemplate;
import org.springframework.integration.transaction.TransactionInterceptorBuilder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.messaging.Message;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.function.ThrowingConsumer;

/**
 * Runs the three recipes, the three sources with a persistent filter, and the job that replaces a cron trigger. The node "platform" polls
 * every second source in a transaction, and "virtual" the others. Each steps down and gets TERM, with a backlog at every source.
 */
@Tag("thorough")
class InboxDeploymentsTest {
    private static final List<String> KEYS =
            List.of("mailbox", "sftp", "folder", "scans", "downloads", "streams", "job");
    private static final int BATCH = 25;

    private Path root;
    private Journal journal;
    private MailServer mail;
    private String mailbox;

    @Test
    void no_item_is_lost_or_handled_twice() throws Exception {
        Path logs =
                java.nio.file.Files.createDirectories(Path.of("target", "nodes").toAbsolutePath());
        root = java.nio.file.Files.createTempDirectory(logs, "InboxDeploymentsTest-");
        journal = new Journal(java.nio.file.Files.createFile(root.resolve("journal")));
        KEYS.forEach(key -> assertThat(folderOf(key).toFile().mkdir()).isTrue());
        try (PostgresServer database = PostgresServer.start(18);
                MailServer mailServer = new MailServer();
                SftpServer sftp = new SftpServer(root)) {
            mail = mailServer;
            mailbox = mail.mailbox(List.of());
            try (Connection connection = database.connect("postgres");
                    Statement statement = connection.createStatement()) {
                statement.execute("create table int_metadata_store"
                        + " (metadata_key text, metadata_value text, region text, primary key (metadata_key, region))");
            }
            try (NodeProcess platform = start("platform", database, sftp)) {
                awaitEachKey("platform", "ready");
                try (NodeProcess virtual = start("virtual", database, sftp)) {
                    deliverAndAwait(0, "platform");
                    awaitEachKey("virtual", "ready");
                    platform.order("");
                    deliverAndAwait(1, "virtual");
                    virtual.order("");
                    deliverAndAwait(2, "platform");
                    platform.signal("TERM");
                    deliverAndAwait(3, "virtual");
                    try (NodeProcess last = start("last", database, sftp)) {
                        virtual.signal("TERM");
                        awaitHandled(4 * BATCH);
                        last.signal("TERM");
                        assertThat(last.awaitEnd(Duration.ofMinutes(2))).isTrue();
                    }
                }
            }
        }

        assertThat(work(journal, "handled"))
                .containsExactlyInAnyOrderElementsOf(KEYS.stream()
                        .flatMap(key -> items(key, 0, 4 * BATCH).stream())
                        .toList());
        assertThat(work(journal, "transacted")).hasSameElementsAs(KEYS.subList(0, 6));
    }

    private NodeProcess start(String name, PostgresServer database, SftpServer sftp) {
        List<String> arguments = List.of(name, root.toString(), database.url(), mailbox, Integer.toString(sftp.port()));
        return NodeProcess.start(name, root.resolve(name), JavaCommand.of(getClass(), arguments));
    }

    /** Returns when {@code holder} has the first item of this batch in progress at each source. */
    private void deliverAndAwait(int batch, String holder) throws IOException {
        awaitHandled(batch * BATCH);
        mail.deliver(mailbox, items("mailbox", batch * BATCH, BATCH));
        for (String key : KEYS.subList(1, KEYS.size())) {
            for (String item : items(key, batch * BATCH, BATCH)) {
                Path complete = java.nio.file.Files.writeString(root.resolve("unfinished"), item);
                java.nio.file.Files.move(complete, folderOf(key).resolve(item + ".csv"));
            }
        }
        awaitEachKey(holder, "waits-" + batch * BATCH);
    }

    private Path folderOf(String key) {
        return root.resolve(key.equals("sftp") ? "in" : key);
    }

    private void awaitHandled(int countOfEachKey) {
        soon().alias(countOfEachKey + " items of each source in " + root)
                .until(() ->
                        work(journal, "handled").stream().distinct().count() == (long) countOfEachKey * KEYS.size());
    }

    private void awaitEachKey(String node, String event) {
        soon().alias(event + " of " + node + " in " + root)
                .until(() -> journal.lines().stream()
                        .filter(line -> line.node().equals(node) && line.event().equals(event))
                        .map(Journal.Line::work)
                        .toList()
                        .containsAll(KEYS));
    }

    private static ConditionFactory soon() {
        return await().dontCatchUncaughtExceptions()
                .pollInterval(Duration.ofMillis(250))
                .atMost(Duration.ofMinutes(3));
    }

    private static List<String> work(Journal journal, String event) throws IOException {
        return journal.lines().stream()
                .filter(line -> line.event().equals(event))
                .map(Journal.Line::work)
                .toList();
    }

    private static List<String> items(String key, int first, int count) {
        return IntStream.range(first, first + count)
                .mapToObj(number -> key + "-" + number)
                .toList();
    }

    public static void main(String[] args) throws IOException {
        String node = args[0];
        Journal journal = new Journal(Path.of(args[1], "journal"));
        var server = new SftpRemoteFileTemplate(SftpServer.sessions(Integer.parseInt(args[4])));
        Databases databases = new Databases(args[2]);
        new SpringApplicationBuilder(ListenerContract.Application.class)
                .sources(MailInbox.class, SftpInbox.class, FolderInbox.class, OtherForms.class)
                .properties("highlander.node=" + node, "highlander.url=" + args[2], "highlander.outlast=10s")
                .properties("orders.imap-url=" + args[3], "orders.folder=" + Path.of(args[1], "folder"))
                .properties("orders.age=0")
                .properties("root=" + args[1], "spring.task.scheduling.pool.size=" + KEYS.size())
                .properties("spring.threads.virtual.enabled=" + node.equals("virtual"))
                .initializers(context -> {
                    var beans = context.getBeanFactory();
                    beans.registerSingleton("server", server);
                    beans.registerSingleton("databases", databases);
                    beans.registerSingleton("orders", new WaitingOrders(node, journal));
                    beans.addBeanPostProcessor(new Transactions(databases, node.equals("virtual") ? 1 : 0));
                })
                .run();
        KEYS.forEach(key -> journal.add(node, "ready", key));
        while (System.in.read() >= 0) {
            KEYS.forEach(key -> singleton(key).stepDown(Duration.ofSeconds(5)));
        }
        Runtime.getRuntime().halt(0);
    }

    private static Singleton singleton(String key) {
        return Highlander.find(key).orElseThrow();
    }

    /** A pool for each source, so that none waits for the connections of another. */
    private static final class Databases {
        private final Map<String, DataSource> pools = new HashMap<>();

        Databases(String url) {
            for (String key : KEYS) {
                HikariDataSource pool = new HikariDataSource();
                pool.setJdbcUrl(url);
                pool.setMinimumIdle(0);
                pools.put(key, pool);
            }
        }

        DataSource of(String key) {
            return pools.get(key);
        }
    }

    /** Makes the pollers at the even or the odd places of {@link #KEYS} transactional. */
    private record Transactions(Databases databases, int parity) implements BeanPostProcessor {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            String key = name.split("\\.", -1)[0];
            if (bean instanceof SourcePollingChannelAdapter adapter && KEYS.indexOf(key) % 2 == parity) {
                adapter.setAdviceChain(List.of(new TransactionInterceptorBuilder()
                        .transactionManager(new DataSourceTransactionManager(databases.of(key)))
                        .build()));
            }
            return bean;
        }
    }

    @EnableScheduling
    static class OtherForms {
        private final File root;
        private final WaitingOrders orders;
        private final MessageSource<File> nightly;

        OtherForms(@Value("${root}") File root, WaitingOrders orders) {
            this.root = root;
            this.orders = orders;
            nightly = Files.inboundAdapter(new File(root, "job"))
                    .patternFilter("*.csv")
                    .preventDuplicates(false)
                    .getObject();
        }

        @Bean
        JdbcMetadataStore seenScans(Databases databases) {
            return new JdbcMetadataStore(databases.of("scans"));
        }

        @Bean
        JdbcMetadataStore seenDownloads(Databases databases) {
            return new JdbcMetadataStore(databases.of("downloads"));
        }

        @Bean
        JdbcMetadataStore seenStreams(Databases databases) {
            return new JdbcMetadataStore(databases.of("streams"));
        }

        @Bean
        @ClusterSingleton("scans")
        IntegrationFlow scans(@Qualifier("seenScans") JdbcMetadataStore seen) {
            return poll(Files.inboundAdapter(new File(root, "scans"))
                    .filter(new FileSystemPersistentAcceptOnceFileListFilter(seen, "scans"))
                    .preventDuplicates(true));
        }

        @Bean
        @ClusterSingleton("downloads")
        IntegrationFlow downloads(@Qualifier("seenDownloads") JdbcMetadataStore seen, SftpRemoteFileTemplate server) {
            return poll(Sftp.inboundAdapter(server.getSessionFactory())
                    .remoteDirectory("downloads")
                    .localDirectory(new File(root, "local-" + orders.node()))
                    .filter(new SftpPersistentAcceptOnceFileListFilter(seen, "downloads")));
        }

        @Bean
        @ClusterSingleton("streams")
        IntegrationFlow streams(@Qualifier("seenStreams") JdbcMetadataStore seen, SftpRemoteFileTemplate server) {
            return poll(Sftp.inboundStreamingAdapter(server)
                    .remoteDirectory("streams")
                    .filter(new SftpPersistentAcceptOnceFileListFilter(seen, "streams")));
        }

        @Scheduled(cron = "* * * * * *")
        @ClusterSingleton("job")
        void job() throws IOException {
            for (Message<File> file = nightly.receive(); file != null; file = nightly.receive()) {
                handle(file);
                java.nio.file.Files.delete(file.getPayload().toPath());
            }
        }

        private IntegrationFlow poll(MessageSourceSpec<?, ?> source) {
            ThrowingConsumer<Message<?>> handler = this::handle;
            return IntegrationFlow.from(
                            source,
                            adapter -> adapter.poller(Pollers.fixedDelay(1000).maxMessagesPerPoll(-1)))
                    .handle(message -> handler.accept(message))
                    .get();
        }

        private void handle(Message<?> message) throws IOException {
            Closeable connection = StaticMessageHeaderAccessor.getCloseableResource(message);
            try (connection;
                    InputStream order = message.getPayload() instanceof File file
                            ? new FileInputStream(file)
                            : (InputStream) message.getPayload()) {
                orders.handle(order);
            }
        }
    }

    /** Holds the first item of each batch until its source is asked to stop. */
    private record WaitingOrders(String node, Journal journal)
            implements MailInbox.Orders, SftpInbox.Orders, FolderInbox.Orders {
        @Override
        public void handle(InputStream order) throws IOException {
            String item = new String(order.readAllBytes(), US_ASCII).strip();
            String key = item.substring(0, item.indexOf('-'));
            int number = Integer.parseInt(item.substring(key.length() + 1));
            if (isFirstOfBatch(key, "waits-" + number / BATCH * BATCH)) {
                if (TransactionSynchronizationManager.isActualTransactionActive()) {
                    journal.add(node, "transacted", key);
                }
                soon().until(() -> singleton(key).state() != State.RUNNING
                        && singleton(key).state() != State.STARTING);
            }
            journal.add(node, "handled", item);
        }

        private synchronized boolean isFirstOfBatch(String key, String event) throws IOException {
            boolean isFirst = !work(journal, event).contains(key);
            if (isFirst) {
                journal.add(node, event, key);
            }
            return isFirst;
        }
    }
}
