package dev.highlander.billing;

import static org.awaitility.Awaitility.await;

import dev.highlander.billing.BillingNode.Command;
import dev.highlander.billing.BillingNode.Event;
import dev.highlander.drills.JavaCommand;
import dev.highlander.drills.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A running {@link BillingNode}, and its wire to the database. */
record Instance(NodeProcess process, Wire wire) implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** See {@link BillingNode#main} for the arguments. */
    static Instance start(String name, Wire wire, List<String> arguments, Path folder) {
        List<String> command = JavaCommand.of(System.getProperty("java.class.path"), BillingNode.class, 128, arguments);
        return new Instance(NodeProcess.start(name, folder.resolve(name + ".out"), command), wire);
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
    }
}
