package dev.highlander.listeners;

import static dev.highlander.listeners.ListenerContract.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.components.ComponentNode;
import dev.highlander.components.Journal;
import dev.highlander.drills.JavaCommand;
import dev.highlander.drills.NodeProcess;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.spring.ClusterSingleton;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Two processes with real locks, whose database falls silent for the holder in the middle of a statement. */
@Tag("thorough")
class ShortOutageGraceTest {
    @TempDir
    Path folder;

    @Test
    void a_poller_with_five_seconds_outlives_the_silence_and_works_again() throws Exception {
        Journal journal = new Journal(Files.createFile(folder.resolve("journal")));
        Path inbox = Files.createDirectory(folder.resolve("inbox"));
        try (PostgresServer server = PostgresServer.start(18);
                SilentProxy wire = new SilentProxy(server.port());
                NodeProcess first = start("a", server.url(wire.port()))) {
            JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(server.url()));
            soon().ignoreExceptions() // a term has its outage grace only once its reservation is stored
                    .until(() -> !admin.queryForList("select 1 from highlander_jobs where record like 'reservation %'")
                            .isEmpty());
            try (NodeProcess second = start("b", server.url())) {
                soon().until(() -> eventsOf(journal).contains("b ready "));
                Files.createFile(inbox.resolve("slow"));
                soon().until(() -> !admin.queryForList("select 1 from pg_stat_activity where wait_event = 'PgSleep'")
                        .isEmpty());

                wire.silence(true, true);

                soon().failFast(() -> !first.isAlive()).until(() -> Files.notExists(inbox.resolve("slow")));
                wire.heal();
                second.signal("TERM");
                soon().until(() -> !second.isAlive());
            }
            Files.createFile(inbox.resolve("next"));
            soon().failFast(() -> !first.isAlive()).until(() -> Files.notExists(inbox.resolve("next")));
        }

        assertThat(eventsOf(journal))
                .filteredOn(event -> event.matches(". (begin|end) .*"))
                .containsExactly(
                        "a begin slow", "a end slow", "b begin slow", "b end slow", "a begin next", "a end next");
    }

    private static List<String> eventsOf(Journal journal) throws IOException {
        return journal.lines().stream()
                .map(line -> line.node() + " " + line.event() + " " + line.work())
                .toList();
    }

    private NodeProcess start(String name, String url) throws IOException {
        List<String> arguments =
                List.of(name, folder.toString(), url, url, "database=" + url, "inbox=" + folder.resolve("inbox"));
        Path log = Files.createDirectories(Path.of("target", "nodes")).resolve("ShortOutageGraceTest-" + name);
        return NodeProcess.start(name, log.toAbsolutePath(), JavaCommand.of(getClass(), arguments));
    }

    public static void main(String[] args) throws IOException {
        SpringComponentContract.run(Orders.class, args);
    }

    @Import(SilentDatabase.Beans.class)
    static class Orders {
        @Bean
        @ClusterSingleton(value = "orders", outageGrace = "5s")
        IntegrationFlow orders(@Value("${inbox}") File inbox, ComponentNode node, JdbcTemplate database) {
            var files = org.springframework.integration.file.dsl.Files.inboundAdapter(inbox)
                    .preventDuplicates(false);
            return IntegrationFlow.from(files, adapter -> adapter.poller(Pollers.fixedDelay(100)))
                    .handle(message -> handle((File) message.getPayload(), node, database))
                    .get();
        }

        private static void handle(File file, ComponentNode node, JdbcTemplate database) {
            node.journal.add(node.name, "begin", file.getName());
            try {
                boolean waits = node.name.equals("a") && file.getName().equals("slow");
                database.execute(waits ? "select pg_sleep(600)" : "select 1");
            } finally {
                node.journal.add(node.name, "end", file.getName());
            }
            assertThat(file.delete()).isTrue();
        }
    }
}
