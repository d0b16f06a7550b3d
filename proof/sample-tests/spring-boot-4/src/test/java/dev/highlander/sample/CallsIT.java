package dev.highlander.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.PostgresServer;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Two instances of the sample are asked all the time for what only the relay knows. Meanwhile the instance that runs the relay is
 * stopped, and the next one killed.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES) // for a busy machine
@Tag("thorough")
class CallsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private final PostgresServer server = PostgresServer.shared(18);
    private final String database = server.newDatabase();
    private final HttpClient client = HttpClient.newHttpClient();
    private final List<Instance> up = new CopyOnWriteArrayList<>();
    private final List<Instance> all = new ArrayList<>();
    /** The node that runs the relay, as each instance has last said. */
    private final Map<Instance, String> holders = new ConcurrentHashMap<>();

    private volatile boolean over;

    @AfterEach
    void end() {
        over = true;
        all.forEach(Instance::close);
    }

    @Test
    void no_get_is_lost_while_the_relay_is_stopped_and_killed() throws Exception {
        start();
        start();
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            List<Future<Long>> callers =
                    List.of(threads.submit(() -> callInTurns(0)), threads.submit(() -> callInTurns(1)));

            Instance stopped = awaitHolder(callers);
            stopped.drain();
            up.remove(stopped);
            start();

            Instance killed = awaitHolder(callers);
            killed.kill();
            up.remove(killed);
            start();

            awaitHolder(callers);
            over = true;
            for (Future<Long> caller : callers) {
                assertThat(caller.get()).isPositive();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private void start() throws IOException {
        Instance instance = Instance.start(
                SampleApplication.class,
                "calls-" + (all.size() + 1),
                server.url(database),
                "--highlander.call-patience=" + PATIENCE.toSeconds() + "s");
        all.add(instance);
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(200))
                .until(() -> instance.http("GET", "/actuator/health", "").startsWith("200"));
        up.add(instance);
    }

    /** Calls one instance after the other, as a load balancer does. Returns how many calls were answered. */
    private long callInTurns(int first) throws InterruptedException {
        long answered = 0;
        for (int turn = first; !over; turn++) {
            List<Instance> present = List.copyOf(up);
            Instance asked = present.get(turn % present.size());
            try {
                HttpResponse<String> answer = client.send(
                        HttpRequest.newBuilder(asked.page("/sent")).build(), HttpResponse.BodyHandlers.ofString());
                assertThat(answer.statusCode())
                        .as(asked.name() + ": " + answer.body())
                        .isEqualTo(200);
                holders.put(asked, answer.body().split(" ", 2)[0]);
                answered++;
            } catch (IOException e) {
                // The asked instance ends itself. The next turn asks another one.
                assertThat(asked.isEnding()).as(asked.name() + ": " + e).isTrue();
            }
            Thread.sleep(5); // leaves the processor to the instances
        }
        return answered;
    }

    /** The instance that runs the relay, once all instances have said so anew. */
    private Instance awaitHolder(List<Future<Long>> callers) throws Exception {
        holders.clear();
        List<Instance> found = new ArrayList<>();
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(50)).until(() -> {
            for (Future<Long> caller : callers) {
                if (caller.isDone()) {
                    caller.get(); // tells which call was lost
                }
            }
            Optional<Instance> holder = up.stream()
                    .filter(each -> up.stream().allMatch(asked -> each.name().equals(holders.get(asked))))
                    .findFirst();
            holder.ifPresent(found::add);
            return holder.isPresent();
        });
        return found.get(0);
    }
}
