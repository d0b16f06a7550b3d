package dev.highlander.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.SpringBootVersion;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Two instances of the sample run on a real Postgres. The holder of the relay is drained, and the next holder is killed. Meanwhile
 * both instances get requests that only the relay can answer.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES) // for a machine that is busy, and with -Pdrills
class RollingDeployIT {
    private static final boolean LONG = "long".equals(System.getProperty("highlander.drills"));
    private static final int ROUNDS = LONG ? 5 : 1;
    /** The lines of Boot differ in how they shut down, but not in how they are killed. */
    private static final boolean KILLS = LONG || !SpringBootVersion.getVersion().startsWith("3.");

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final PostgresServer server = PostgresServer.shared(18);
    private final String url = server.url(server.newDatabase());
    private final JdbcTemplate database = new JdbcTemplate(new DriverManagerDataSource(url));
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Instance> instances = new ArrayList<>();
    /** The node that runs the relay, as each instance has last said. */
    private final Map<Instance, String> holders = new ConcurrentHashMap<>();

    private volatile boolean calling;

    private interface Fault {
        void strike(Instance holder) throws InterruptedException;
    }

    @AfterEach
    void end() {
        threads.shutdownNow();
        instances.forEach(Instance::close);
    }

    @Test
    void the_standby_takes_over_and_no_get_is_lost_when_the_holder_is_drained_or_killed() throws Exception {
        assertThat(start().http("POST", "/actuator/highlander/mail-relay", "{\"standAside\":\"30s\"}"))
                .as("the endpoint is read-only by default")
                .startsWith("405 ");

        for (int round = 0; round < ROUNDS; round++) {
            assertThat(replaceHolder(Instance::drain).log())
                    .as("what is logged while the JVM ends")
                    .contains("mail-relay: stopping", "mail-relay: stopped");
            if (KILLS) {
                replaceHolder(Instance::kill);
            }
        }

        assertThat(database.queryForList("select distinct token from sent"))
                .hasSizeGreaterThanOrEqualTo(instances.size());
        // The server numbers the rows, so a row with a smaller token than an earlier row comes from a second copy.
        assertThat(database.queryForList(
                        "select * from (select *, max(token) over (order by id) as greatest from sent) as rows"
                                + " where token < greatest"))
                .isEmpty();
    }

    private Instance start() throws IOException {
        Instance instance = Instance.start(
                SampleApplication.class,
                "sample-" + (instances.size() + 1),
                url,
                "--highlander.call-patience=" + TIMEOUT.toSeconds() + "s",
                // Tomcat logs nothing while the JVM ends, so an answer must say why it failed. Boot 4 has renamed the
                // property.
                "--server.error.include-message=always",
                "--spring.web.error.include-message=always");
        instances.add(instance);
        instance.awaitHealthy();
        return instance;
    }

    private List<Instance> up() {
        return instances.stream().filter(instance -> !instance.isEnding()).toList();
    }

    /** Starts a standby, strikes the holder, and waits until the standby works. Returns the former holder. */
    private Instance replaceHolder(Fault fault) throws Exception {
        start();
        calling = true;
        List<Future<?>> callers = new ArrayList<>();
        for (Instance asked : up()) {
            callers.add(threads.submit(() -> {
                keepCalling(asked);
                return null;
            }));
        }
        Instance holder = awaitHolder(callers);

        fault.strike(holder);

        awaitHolder(callers);
        calling = false;
        for (Future<?> caller : callers) {
            caller.get();
        }
        return holder;
    }

    private void keepCalling(Instance asked) throws InterruptedException {
        try {
            while (calling) {
                String answer = asked.http("GET", "/sent", "");
                assertThat(answer).as(asked.name()).startsWith("200 ");
                holders.put(asked, answer.split(" ", 3)[1]);
                Thread.sleep(10); // leaves the processor to the instances
            }
        } catch (IOException e) {
            assertThat(asked.isEnding()).as("%s: %s", asked.name(), e).isTrue();
        }
    }

    /** Waits until all instances name the same holder, and that holder has sent the latest mail. */
    private Instance awaitHolder(List<Future<?>> callers) {
        holders.clear();
        return await().atMost(TIMEOUT)
                .until(() -> agreedHolder(callers), Optional::isPresent)
                .orElseThrow();
    }

    private Optional<Instance> agreedHolder(List<Future<?>> callers) throws Exception {
        for (Future<?> caller : callers) {
            if (caller.isDone()) {
                caller.get(); // throws if a call was lost
            }
        }
        for (Instance instance : up()) {
            if (allName(instance.name()) && latestSender().contains(instance.name())) {
                return Optional.of(instance);
            }
        }
        return Optional.empty();
    }

    private boolean allName(String holder) throws IOException, InterruptedException {
        String json = "\"holder\":{\"node\":\"" + holder + "\"";
        for (Instance asked : up()) {
            if (!holder.equals(holders.get(asked))
                    || !asked.http("GET", "/actuator/highlander/mail-relay", "").contains(json)) {
                return false;
            }
        }
        return true;
    }

    private List<?> latestSender() {
        return database.queryForList("select node from sent order by id desc limit 1", String.class);
    }
}
