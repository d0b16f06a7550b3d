package dev.highlander.drills;

import static dev.highlander.drills.CommandDrill.NODES;
import static dev.highlander.drills.judge.MachineClock.millis;

import dev.highlander.drills.RequestNode.State;
import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.Line;
import dev.highlander.drills.judge.MachineClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Sends random requests with the command line, while nodes are frozen, cut off, killed or stopped. Some askers are killed, too.
 * After each round of faults, all nodes must meet the {@link Expectations} within {@link #CONVERGENCE}.
 *
 * <p>One node stays healthy in each round, and the askers run on its machine. So a node always remembers the pauses.
 */
public final class RequestDrill implements AutoCloseable {
    /** The time from the end of the last fault until all nodes obey the latest requests. */
    public static final Duration CONVERGENCE = Duration.ofSeconds(30);

    /** An asker may wait a minute for a frozen holder. The drill kills it sooner. */
    private static final long MAX_REQUEST = millis(25_000);
    /** This is longer than the interval at which nodes read or compare their requests. */
    private static final long AFTERMATH = millis(15_000);

    private static final long TIMEOUT = millis(120_000);

    private final Setup setup;
    private final Random random;
    private final Expectations expected;
    private final List<NodeProcess> nodes = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private final List<Long> convergences = new ArrayList<>();
    private final Thread hook = new Thread(this::killAll, "end-of-request-drill");
    private long shortestRequest = MAX_REQUEST;
    private int sequence;

    /**
     * The lock service, and where the logs go.
     *
     * @param launcher the words that start {@code highlander}
     * @param place the network of the nodes
     * @param url the URL of the lock service on each machine
     * @param hasLedger whether the nodes keep a ledger
     * @param isStored whether the lock service stores pauses and drains
     * @param directory where the logs go; {@code story.txt} lists all faults and requests
     */
    public record Setup(
            List<String> launcher,
            LockPlace place,
            IntFunction<String> url,
            boolean hasLedger,
            boolean isStored,
            Path directory) {}

    /** {@code seed} decides the requests, and which nodes the faults hit. */
    public RequestDrill(Setup setup, long seed) {
        this.setup = setup;
        this.random = new Random(seed);
        this.expected = new Expectations(setup.isStored);
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /**
     * Plays a round for each fault, and returns the figures.
     *
     * @throws DrillException if the nodes do not agree in time, if a key ran twice, or if hardly a request succeeded
     */
    public String run(List<Fault> faults) throws IOException, InterruptedException {
        for (int number = 0; number < NODES; number++) {
            nodes.add(start(number));
        }
        awaitAgreement(TIMEOUT);
        for (Fault fault : faults) {
            // A third of the rounds has a second fault, on another node.
            round(random.nextInt(3) > 0 ? List.of(fault) : List.of(fault, any(faults)));
            convergences.add(awaitAgreement(CONVERGENCE.toNanos()));
        }
        MachineClock.until(MachineClock.nanos() + AFTERMATH);
        awaitAgreement(CONVERGENCE.toNanos());
        for (String key : RequestNode.KEYS) {
            checkTerms(key);
        }
        if (counts.getOrDefault("requests succeeded", 0) < faults.size() / 2) {
            throw failure("Too few requests succeeded to prove anything: " + counts);
        }
        Collections.sort(convergences);
        return String.format(
                Locale.ROOT,
                "%d rounds; agreement after %.1f s in the median, %.1f s at most; %s",
                convergences.size(),
                convergences.get(convergences.size() / 2) / 1e9,
                convergences.get(convergences.size() - 1) / 1e9,
                counts);
    }

    private static String name(int number) {
        return "node-" + number;
    }

    private NodeProcess start(int number) {
        List<String> words = new ArrayList<>(setup.place.prefix(number));
        words.addAll(JavaCommand.of(
                RequestNode.class,
                List.of(name(number), setup.directory.toString(), setup.url.apply(number), "" + setup.hasLedger)));
        return NodeProcess.start(name(number), setup.directory.resolve(name(number)), words);
    }

    private void round(List<Fault> faults) throws IOException, InterruptedException {
        int healthy = random.nextInt(NODES);
        List<Integer> others = new ArrayList<>(List.of((healthy + 1) % NODES, (healthy + 2) % NODES));
        Collections.shuffle(others, random);
        for (int i = random.nextInt(2); i > 0; i--) {
            request(healthy); // The faults then meet a request that has just spread.
        }
        for (int i = 0; i < faults.size(); i++) {
            strike(faults.get(i), others.get(i));
        }
        for (int i = 1 + random.nextInt(3); i > 0; i--) {
            request(healthy);
        }
        for (int i = 0; i < faults.size(); i++) {
            end(faults.get(i), others.get(i));
        }
    }

    private void strike(Fault fault, int number) throws IOException {
        tell(fault.name() + " of " + name(number));
        count(fault.name(), 1);
        switch (fault) {
            case FREEZE_NODE -> nodes.get(number).signal("STOP");
            case SILENCE -> setup.place.cutOff(number);
            case SIGKILL -> nodes.get(number).signal("KILL");
            case SIGTERM -> nodes.get(number).signal("TERM");
            default -> throw new IllegalArgumentException("The drill of requests has no fault " + fault + ".");
        }
    }

    private void end(Fault fault, int number) throws IOException, InterruptedException {
        tell("end of " + fault.name() + " of " + name(number));
        switch (fault) {
            case FREEZE_NODE -> nodes.get(number).signal("CONT");
            case SILENCE -> setup.place.connect(number);
            default -> {
                if (!nodes.get(number).awaitEnd(Duration.ofNanos(TIMEOUT))) {
                    throw failure(name(number) + " does not end after " + fault);
                }
                expected.restarted(name(number));
                nodes.set(number, start(number));
                answer(nodes.get(number), "states"); // The fault lasts until the JVM has started.
            }
        }
    }

    private void request(int machine) throws IOException, InterruptedException {
        String key = any(RequestNode.KEYS);
        String node = name(random.nextInt(NODES));
        int kind = random.nextInt(10);
        if (kind < 2) {
            ask(machine, kind == 0 ? List.of("step-down", key) : List.of("move", key, "--to", node));
            return;
        }
        boolean isPause = kind < 7;
        String name = isPause ? key : node;
        boolean stands =
                expected.stands(name) == (random.nextInt(5) == 0); // A fifth of the requests repeats what holds.
        String command = isPause ? (stands ? "pause" : "resume") : (stands ? "drain" : "undrain");
        if (ask(machine, List.of(command, name))) {
            expected.succeeded(name, stands);
        } else {
            expected.unfinished(name, stands);
        }
    }

    /** Returns whether the request succeeded. Kills a quarter of the askers, near the time at which they write or send. */
    private boolean ask(int machine, List<String> request) throws IOException, InterruptedException {
        double share = 0.4 + 0.8 * random.nextDouble();
        long life = random.nextInt(4) == 0 ? (long) (share * shortestRequest) : MAX_REQUEST;
        List<String> words = new ArrayList<>(setup.place.prefix(machine));
        words.addAll(setup.launcher);
        words.addAll(request);
        words.addAll(List.of("--allow-visible-password", "--locks", setup.url.apply(machine)));
        String name = "asker-" + ++sequence;
        tell(name + " on the machine of " + name(machine) + ": " + String.join(" ", request));
        long began = MachineClock.nanos();
        Process asker = new ProcessBuilder(words)
                .redirectErrorStream(true)
                .redirectOutput(setup.directory.resolve(name + ".out").toFile())
                .start();
        boolean hasEnded;
        try {
            hasEnded = asker.waitFor(life, TimeUnit.NANOSECONDS);
        } finally {
            asker.destroyForcibly().waitFor();
        }
        boolean succeeded = asker.exitValue() == 0;
        if (succeeded) {
            shortestRequest = Math.min(shortestRequest, MachineClock.nanos() - began);
        }
        String outcome = succeeded ? "succeeded" : hasEnded ? "failed" : "killed";
        tell(name + " " + outcome + ": "
                + Files.readString(setup.directory.resolve(name + ".out")).strip());
        count("requests " + outcome, 1);
        return succeeded;
    }

    /** Returns the time until the nodes and the status met the expectations. */
    private long awaitAgreement(long limit) throws IOException, InterruptedException {
        long began = MachineClock.nanos();
        while (true) {
            boolean isLast = MachineClock.nanos() - began > limit;
            List<String> complaints = complaints();
            long took = MachineClock.nanos() - began;
            if (complaints.isEmpty() && !isLast) {
                tell("agreement after " + took / millis(1) + " ms");
                return took;
            }
            tell("waiting: " + complaints);
            if (isLast) {
                throw failure("No agreement within " + limit / millis(1000) + " s: " + complaints);
            }
            MachineClock.until(MachineClock.nanos() + millis(500));
        }
    }

    /** Asks all nodes. If nothing is wrong, their state becomes the expected one. */
    private List<String> complaints() throws InterruptedException {
        Map<String, List<State>> states = new TreeMap<>();
        for (NodeProcess node : nodes) {
            String answer = answer(node, "states");
            if (answer.startsWith(RequestNode.FAILED)) {
                return List.of(node.name() + " " + answer);
            }
            states.put(node.name(), words(answer).map(State::valueOf).toList());
        }
        String answer = answer(nodes.get(sequence % NODES), "status");
        if (answer.startsWith(RequestNode.FAILED)) {
            return List.of("the status " + answer);
        }
        Set<String> status = new TreeSet<>(words(answer).toList());
        List<String> complaints = expected.complaints(status, states);
        if (complaints.isEmpty()) {
            count("unfinished requests with an effect", expected.agreed(status));
        }
        return complaints;
    }

    private static Stream<String> words(String answer) {
        return Stream.of(answer.split(" ", -1)).filter(word -> !word.isEmpty());
    }

    private String answer(NodeProcess node, String kind) throws InterruptedException {
        String question = kind + "-" + ++sequence;
        node.order(question);
        for (long end = MachineClock.nanos() + TIMEOUT; MachineClock.nanos() < end && node.isAlive(); ) {
            String said = node.said();
            int from = said.indexOf(question + " ");
            int to = from < 0 ? -1 : said.indexOf('\n', from);
            if (to >= 0) {
                return said.substring(from + question.length() + 1, to);
            }
            MachineClock.until(MachineClock.nanos() + millis(50));
        }
        throw failure(node.name() + " does not answer");
    }

    /** A step under a smaller token than that of an earlier step shows two copies. */
    private void checkTerms(String key) throws IOException {
        List<Line> steps = Files.readAllLines(setup.directory.resolve(key + ".log")).stream()
                .map(Line::parse)
                .filter(line -> line.kind() == Line.Kind.RUN)
                .sorted(Comparator.comparingLong(Line::at))
                .toList();
        long token = Long.MIN_VALUE;
        for (Line step : steps) {
            if (step.token() < token) {
                throw failure("Two copies of " + key + " ran: \"" + step + "\" follows a step of the term " + token);
            }
            count("terms", step.token() > token ? 1 : 0);
            token = step.token();
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void count(String what, int more) {
        counts.merge(what, more, Integer::sum);
    }

    private void tell(String event) throws IOException {
        Files.writeString(
                setup.directory.resolve("story.txt"),
                LocalTime.now(ZoneId.systemDefault()) + " " + event + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    private DrillException failure(String what) {
        return new DrillException(what + ". The logs are in " + setup.directory + ".");
    }

    private void killAll() {
        nodes.forEach(NodeProcess::close);
    }

    @Override
    public void close() {
        killAll();
        Runtime.getRuntime().removeShutdownHook(hook);
        setup.place.close();
    }
}
