package dev.highlander.listeners;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.components.Journal;
import dev.highlander.drills.JavaCommand;
import dev.highlander.drills.NodeProcess;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.guide.FolderInbox;
import dev.highlander.guide.MailInbox;
import dev.highlander.guide.SftpInbox;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.integration.sftp.session.SftpRemoteFileTemplate;

/** Runs the recipes for a mailbox, an SFTP server and a folder on two processes. Each event finds an item of each in progress. */
@Tag("thorough")
class InboxRecipesTest {
    private static final List<String> KEYS = List.of("mailbox", "sftp", "folder");

    private Path root;
    private Journal journal;

    @Test
    void each_item_is_handled_once_through_a_step_down_an_outage_and_term() throws Exception {
        Path logs = Files.createDirectories(Path.of("target", "nodes").toAbsolutePath());
        root = Files.createTempDirectory(logs, "InboxRecipesTest-");
        journal = new Journal(Files.createFile(root.resolve("journal")));
        fill(root.resolve("in"), "sftp");
        fill(root.resolve("folder"), "folder");
        try (PostgresServer locks = PostgresServer.start(18);
                SilentProxy wire = new SilentProxy(locks.port());
                MailServer mail = new MailServer();
                SftpServer sftp = new SftpServer(root)) {
            String mailbox = mail.mailbox(items("mailbox"));
            try (NodeProcess a = start("a", locks.url(), mailbox, sftp)) {
                awaitEachKey("a", "waits-25");
                try (NodeProcess b = start("b", locks.url(wire.port()), mailbox, sftp)) {
                    awaitEachKey("b", "ready");
                    a.order("");
                    awaitEachKey("b", "waits-50");

                    wire.refuse();
                    wire.reset(true);
                    awaitEachKey("a", "waits-75");
                    wire.heal();

                    a.signal("TERM");
                    soon().until(() -> work(journal, "handled").size() >= 300);
                    assertThat(b.isAlive()).isTrue();
                }
            }
        }

        assertThat(work(journal, "handled"))
                .containsExactlyInAnyOrderElementsOf(
                        KEYS.stream().flatMap(key -> items(key).stream()).toList());
    }

    private NodeProcess start(String name, String locks, String mailbox, SftpServer sftp) throws IOException {
        List<String> arguments = List.of(name, root.toString(), locks, mailbox, Integer.toString(sftp.port()));
        return NodeProcess.start(name, root.resolve(name), JavaCommand.of(getClass(), arguments));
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
                .atMost(Duration.ofMinutes(5));
    }

    private static List<String> work(Journal journal, String event) throws IOException {
        return journal.lines().stream()
                .filter(line -> line.event().equals(event))
                .map(Journal.Line::work)
                .toList();
    }

    private static List<String> items(String key) {
        return IntStream.range(0, 100).mapToObj(number -> key + "-" + number).toList();
    }

    private static void fill(Path folder, String key) throws IOException {
        Files.createDirectory(folder);
        for (String item : items(key)) {
            Files.writeString(folder.resolve(item + ".csv"), item);
        }
    }

    public static void main(String[] args) throws IOException {
        Journal journal = new Journal(Path.of(args[1], "journal"));
        var server = new SftpRemoteFileTemplate(SftpServer.sessions(Integer.parseInt(args[4])));
        new SpringApplicationBuilder(ListenerContract.Application.class)
                .sources(MailInbox.class, SftpInbox.class, FolderInbox.class)
                .properties("highlander.node=" + args[0], "highlander.url=" + args[2], "highlander.outlast=10s")
                .properties("orders.imap-url=" + args[3], "orders.folder=" + Path.of(args[1], "folder"))
                .properties("orders.age=0")
                .properties("spring.task.scheduling.pool.size=3")
                .initializers(context -> {
                    context.getBeanFactory().registerSingleton("server", server);
                    context.getBeanFactory().registerSingleton("orders", new WaitingOrders(args[0], journal));
                })
                .run();
        KEYS.forEach(key -> journal.add(args[0], "ready", key));
        while (System.in.read() >= 0) {
            KEYS.forEach(key -> Highlander.find(key).orElseThrow().stepDown(Duration.ofSeconds(30)));
        }
        Runtime.getRuntime().halt(0);
    }

    /** Holds each 25th item until its flow is asked to stop. The one in the outage then fails, as if it had needed the database. */
    private record WaitingOrders(String node, Journal journal)
            implements MailInbox.Orders, SftpInbox.Orders, FolderInbox.Orders {
        @Override
        public void handle(InputStream order) throws IOException {
            String item = new String(order.readAllBytes(), US_ASCII).strip();
            String key = item.substring(0, item.indexOf('-'));
            long count = work(journal, "handled").stream()
                    .filter(each -> each.startsWith(key))
                    .count();
            if (count > 0 && count % 25 == 0 && !work(journal, "waits-" + count).contains(key)) {
                Singleton singleton = Highlander.find(key).orElseThrow();
                journal.add(node, "waits-" + count, key);
                soon().until(() -> singleton.state() != State.RUNNING && singleton.state() != State.STARTING);
                if (count == 50) {
                    throw new IOException("The database is away.");
                }
            }
            journal.add(node, "handled", item);
        }
    }
}
