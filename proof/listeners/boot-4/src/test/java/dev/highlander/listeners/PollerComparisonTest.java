package dev.highlander.listeners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.components.ComponentNode;
import dev.highlander.components.Journal;
import dev.highlander.components.Journal.Line;
import dev.highlander.drills.JavaCommand;
import dev.highlander.drills.NodeProcess;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.spring.ClusterSingleton;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;
import org.springframework.integration.dsl.SourcePollingChannelAdapterSpec;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/**
 * Measures one poller on two instances, under Highlander and under Spring Integration's election, with their defaults or a short outage
 * grace. Each fault strikes as a poll of 8 s begins.
 */
@Tag("drills")
@Execution(ExecutionMode.CONCURRENT)
class PollerComparisonTest {
    private static final int POLL_SECONDS = 8;

    private final Map<String, NodeProcess> nodes = new HashMap<>();
    private Journal journal;

    @Test
    void under_highlander(@TempDir Path folder) throws Exception {
        assertThat(gapsMillis(Annotated.class, folder)).allMatch(gap -> gap >= 0);
    }

    @Test
    void under_highlander_with_a_short_outage_grace(@TempDir Path folder) throws Exception {
        assertThat(gapsMillis(ShortGrace.class, folder)).allMatch(gap -> gap >= 0);
    }

    @Test
    void under_the_election_of_spring_integration(@TempDir Path folder) throws Exception {
        assertThat(gapsMillis(Elected.class, folder)).anyMatch(gap -> gap < 0);
    }

    private List<Long> gapsMillis(Class<?> application, Path folder) throws Exception {
        journal = new Journal(Files.createFile(folder.resolve("journal")));
        try (PostgresServer server = PostgresServer.start(18);
                SilentProxy a = new SilentProxy(server.port());
                SilentProxy b = new SilentProxy(server.port())) {
            Map<String, SilentProxy> wires = Map.of("a", a, "b", b);
            for (String name : wires.keySet()) {
                String url = server.url(wires.get(name).port());
                List<String> arguments = List.of(name, folder.toString(), url, url, application.getName());
                nodes.put(name, NodeProcess.start(name, folder.resolve(name), JavaCommand.of(getClass(), arguments)));
                awaitLine(0, "ready", name::equals);
            }
            long stepDown = gapMillis(holder -> nodes.get(holder).order(""));
            long cut = gapMillis(holder -> {
                wires.get(holder).refuse();
                wires.get(holder).reset(true);
            });
            wires.values().forEach(SilentProxy::heal);
            long kill = gapMillis(holder -> {
                nodes.get(holder).signal("KILL");
                journal.add(holder, "end", now());
            });
            System.out.printf(
                    "%s: gap in ms, or overlap if negative: step-down %d, cut %d, kill %d%n",
                    application.getSimpleName(), stepDown, cut, kill);
            return List.of(stepDown, cut, kill);
        } finally {
            nodes.values().forEach(NodeProcess::close);
        }
    }

    /** Returns the time from the end of the holder's last poll to the begin of its successor's first. */
    private long gapMillis(Consumer<String> fault) throws IOException {
        Line ended = awaitLine(journal.lines().size(), "end", any -> true);
        Line poll = awaitLine(ended.number(), "begin", any -> true);
        fault.accept(poll.node());
        Line successor = awaitLine(poll.number(), "begin", node -> !node.equals(poll.node()));
        Line last = await().atMost(Duration.ofMinutes(3))
                .during(Duration.ofSeconds(2))
                .until(
                        () -> journal.lines().stream()
                                .filter(line -> line.node().equals(poll.node()))
                                .reduce(poll, (earlier, later) -> later),
                        line -> line.event().equals("end"));
        return Long.parseLong(successor.work()) - Long.parseLong(last.work());
    }

    private Line awaitLine(int after, String event, Predicate<String> isNode) {
        return await().atMost(Duration.ofMinutes(3))
                .until(
                        () -> journal.lines().stream()
                                .skip(after)
                                .filter(line -> line.event().equals(event) && isNode.test(line.node()))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static String now() {
        return Long.toString(System.currentTimeMillis());
    }

    public static void main(String[] args) throws Exception {
        ComponentNode node = new ComponentNode(args);
        Class<?> application = Class.forName(node.arguments.get(0));
        Runnable stepDown = new SpringApplicationBuilder(application)
                .properties(
                        "spring.datasource.url=" + node.locksUrl,
                        "spring.integration.jdbc.initialize-schema=always",
                        "highlander.enabled=" + (application != Elected.class))
                .initializers(context -> context.getBeanFactory().registerSingleton("node", node))
                .run()
                .getBean("stepDown", Runnable.class);
        node.journal.add(node.name, "ready", "");
        while (System.in.read() >= 0) {
            stepDown.run();
        }
        Runtime.getRuntime().halt(0);
    }

    private static IntegrationFlow poller(ComponentNode node, Consumer<SourcePollingChannelAdapterSpec> settings) {
        return IntegrationFlow.fromSupplier(
                        () -> "row", settings.andThen(adapter -> adapter.poller(Pollers.fixedDelay(100))))
                .handle(row -> {
                    node.journal.add(node.name, "begin", now());
                    ComponentNode.block(POLL_SECONDS);
                    node.journal.add(node.name, "end", now());
                })
                .get();
    }

    @EnableAutoConfiguration
    static class Annotated {
        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(ComponentNode node) {
            return poller(node, adapter -> {});
        }

        @Bean
        Runnable stepDown() {
            return () -> Highlander.find("orders").orElseThrow().stepDown(Duration.ofSeconds(10));
        }
    }

    static class ShortGrace extends Annotated {
        @Override
        @Bean
        @ClusterSingleton(value = "orders", outageGrace = "5s")
        IntegrationFlow orders(ComponentNode node) {
            return super.orders(node);
        }
    }

    @EnableAutoConfiguration
    static class Elected {
        @Bean
        IntegrationFlow orders(ComponentNode node) {
            return poller(node, adapter -> adapter.role("orders").autoStartup(false));
        }

        @Bean
        DefaultLockRepository repository(DataSource database) {
            return new DefaultLockRepository(database);
        }

        @Bean
        LockRegistryLeaderInitiator initiator(DefaultLockRepository repository, ComponentNode node) {
            return new LockRegistryLeaderInitiator(
                    new JdbcLockRegistry(repository), new DefaultCandidate(node.name, "orders"));
        }

        /** After {@code yield()}, the same instance often wins again. */
        @Bean
        Runnable stepDown(LockRegistryLeaderInitiator initiator) {
            return () -> {
                initiator.stop();
                ComponentNode.block(10);
                initiator.start();
            };
        }
    }
}
