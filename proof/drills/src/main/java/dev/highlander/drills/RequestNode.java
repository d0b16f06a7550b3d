package dev.highlander.drills;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Status;
import dev.highlander.WhenStuck;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Node;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A node of the {@link RequestDrill}. Its arguments are its name, the directory of the logs, the URL of the lock service, and
 * whether to keep a ledger.
 *
 * <p>Each line of its input is a question, and the answer repeats it. A question that begins with {@code status} gets the names of
 * all standstills, as a visitor reads them. Any other gets the state of each key on this node.
 */
final class RequestNode {
    static final List<String> KEYS = List.of("key-a", "key-b", "key-c");
    static final String FAILED = "failed: ";

    private RequestNode() {}

    /** The state of a key on one node. */
    enum State {
        RUNS,
        WAITS,
        /** The node leaves the key to others after a step-down. */
        ASIDE,
        /** The node obeys a pause or a drain. */
        OBEYS,
        /** The node knows of a pause or a drain, and its child still runs. */
        STOPS
    }

    public static void main(String[] args) throws Exception {
        LockSettings visitor = LockSettings.of(args[2]);
        LockSettings settings = visitor.node(Node.named(args[0]));
        if (!args[2].startsWith("file:")) {
            settings = settings.lease(Lease.of(Duration.ofSeconds(5)));
        }
        Highlander highlander = Highlander.connect(
                        Boolean.parseBoolean(args[3]) ? settings.set("ledger", "true") : settings)
                .whenStuck(WhenStuck.REPORT);
        List<Singleton> singletons = new ArrayList<>();
        for (String key : KEYS) {
            Job job = new Job(new LineLog(Path.of(args[1], key + ".log")), 20);
            singletons.add(highlander.run(key, term -> job.run(term.token(), term)));
        }
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, US_ASCII));
        for (String question = in.readLine(); question != null; question = in.readLine()) {
            String answer = question.startsWith("status") ? status(visitor) : states(highlander, singletons);
            System.out.println(question + " " + answer);
        }
        Runtime.getRuntime().halt(0); // The drill has ended.
    }

    private static String status(LockSettings visitor) throws InterruptedException {
        try {
            return Status.of(visitor).standstills().stream()
                    .map(standstill -> standstill.name())
                    .collect(Collectors.joining(" "));
        } catch (LocksUnavailableException e) {
            return FAILED + e.getMessage();
        }
    }

    private static String states(Highlander highlander, List<Singleton> singletons) {
        if (!highlander.locks().condition().isReached()) {
            return FAILED + highlander.locks().condition();
        }
        return singletons.stream().map(each -> state(each).name()).collect(Collectors.joining(" "));
    }

    private static State state(Singleton singleton) {
        if (singleton.standstill().isPresent()) {
            return singleton.isRunning() ? State.STOPS : State.OBEYS;
        }
        if (singleton.isRunning()) {
            return State.RUNS;
        }
        return singleton.standingAside().isPresent() ? State.ASIDE : State.WAITS;
    }
}
