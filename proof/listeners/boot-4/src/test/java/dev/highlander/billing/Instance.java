package dev.highlander.billing;

import static org.awaitility.Awaitility.await;

import dev.highlander.billing.BillingNode.Command;
import dev.highlander.billing.BillingNode.Event;
import dev.highlander.drills.JavaCommand;
import dev.highlander.drills.NodeProcess;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.embedded.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A running {@link BillingNode}, and its wire to the database. */
record Instance(NodeProcess process, SilentProxy wire) implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    static Instance start(Contender contender, String name, PostgresServer server, Path folder) {
        SilentProxy wire = new SilentProxy(server.port());
        List<String> arguments = List.of(
                contender.name(), name, Books.urlOfApplication(wire.port()), System.getProperty("drills.lease", "6"));
        Path output = folder.resolve(name + ".out");
        return new Instance(NodeProcess.start(name, output, JavaCommand.of(BillingNode.class, arguments)), wire);
    }

    String name() {
        return process.name();
    }

    void send(Command command) {
        process.order(command.name());
    }

    /** When each work first had {@code event}, in milliseconds since the epoch. */
    Map<String, Long> timesOf(Event event) throws IOException {
        Map<String, Long> times = new HashMap<>();
        for (String line : Files.readAllLines(process.log())) {
            if (line.matches(event + " \\w+ \\d{13}")) {
                String[] words = line.split(" ", -1);
                times.putIfAbsent(words[1], Long.valueOf(words[2]));
            }
        }
        return times;
    }

    boolean allWorksHad(Event event) throws IOException {
        return timesOf(event).keySet().containsAll(Clerk.WORKS);
    }

    void awaitAllWorks(Event event) {
        Clerk.WORKS.forEach(work -> awaitTimeOf(event, work));
    }

    long awaitTimeOf(Event event, String work) {
        return await(event + " of " + work + " in " + process.log())
                .atMost(TIMEOUT)
                .failFast(() -> !process.isAlive())
                .until(() -> timesOf(event), times -> times.containsKey(work))
                .get(work);
    }

    @Override
    public void close() {
        process.close();
        wire.close();
    }
}
