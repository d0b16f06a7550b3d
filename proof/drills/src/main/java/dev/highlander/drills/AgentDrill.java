package dev.highlander.drills;

import static dev.highlander.drills.judge.MachineClock.millis;

import dev.highlander.Status;
import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.AgentVerdict;
import dev.highlander.drills.judge.AgentVerdict.Start;
import dev.highlander.drills.judge.AgentVerdict.Strike;
import dev.highlander.drills.judge.Line;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.drills.judge.Marker;
import dev.highlander.embedded.Ports;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three agents on Postgres share daemons and scheduled commands, and one fault after the other strikes them. */
public final class AgentDrill implements AutoCloseable {
    public static final List<Fault> FAULTS = List.of(
            Fault.SIGTERM,
            Fault.SIGKILL,
            Fault.SIGKILL_GUARD,
            Fault.FREEZE_NODE,
            Fault.SILENCE,
            Fault.DRAIN,
            Fault.DRAIN_AND_STOP,
            Fault.STOP_RUN,
            Fault.RELOAD);

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    /** A command that writes nothing for so long has ended, also on a busy machine. */
    private static final long QUIET = millis(1000);

    /** All processes of one start write to one file, whose name {@link Log} reads. A run of 0 seconds is a daemon. */
    private static final String COMMAND = """
            use Time::HiRes qw(clock_gettime usleep CLOCK_MONOTONIC);
            use POSIX qw(setsid);
            my ($folder, $version, $habit, $seconds, $file, $token) = @ARGV;
            $token //= $ENV{HIGHLANDER_TOKEN};
            $file //= join('_', $ENV{HIGHLANDER_KEY}, $ENV{HIGHLANDER_NODE}, $version,
                $ENV{HIGHLANDER_TICK} // '', $ENV{HIGHLANDER_ATTEMPT} // 0, $$);
            open(my $log, '>>', "$folder/$file") or die;
            sub now { clock_gettime(CLOCK_MONOTONIC) }
            sub note { syswrite($log, sprintf("%d %s %s\\n", 1e9 * now(), $_[0], $token)) }
            sub work { my $end = now() + ($_[0] || 1e6); while (now() < $end) { usleep(25000); note('RUN') } }
            if ($habit eq 'detached') { $SIG{TERM} = 'IGNORE'; work(0) }
            note('START');
            if ($habit eq 'forks' && !fork) { fork; work(0) }
            if ($habit eq 'detaches' && !fork) {
                setsid;
                exit if fork;
                open(STDOUT, '>', '/dev/null');
                open(STDERR, '>', '/dev/null');
                %ENV = ();
                exec($^X, $0, $folder, $version, 'detached', 0, $file, $token);
            }
            work($seconds);
            note('STOP');
            exit($habit eq 'fails' && $ENV{HIGHLANDER_ATTEMPT} == 1);
            """;

    private static final List<String> DAEMONS = Stream.of("plain", "forks", "detaches")
            .flatMap(habit -> Stream.of(habit + "-1", habit + "-2", habit + "-3"))
            .toList();
    /** Each key has the habit of its command, and the seconds of a run. One run outlasts the next tick. */
    private static final List<String> SCHEDULED =
            List.of("plain-5", "fails-10", "detaches-20", "forks-35", "plain-45", "detaches-55", "plain-70");

    /** The scheduled job whose runs are stopped. It has a retry, which must not follow a stop. */
    private static final String STOPPED = "detaches-55";

    /** Runs only by hand, and until it is stopped. */
    private static final String HUNG = "detaches-9999";

    /** More scheduled commands, which have one {@code same-machine}. */
    public static final Set<String> TOGETHER = Set.of("plain-4", "fails-8", "detaches-25", "forks-40", HUNG);

    private final List<String> launcher;
    private final List<String> options;
    private final Path directory;
    private final Path lines;
    private final Random random;
    private final PostgresServer server = PostgresServer.start(18);
    private final ServerPlace place = new ServerPlace(server, "--postgres");
    private final List<Agent> agents = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> versions = new TreeMap<>();
    private final Map<Path, Log> logs = new HashMap<>();
    private final Map<String, Collection<RunRecord>> records = new HashMap<>();
    private final List<Strike> strikes = new ArrayList<>();
    /** The guards and commands of agents that were ended. */
    private final List<ProcessHandle> orphans = new ArrayList<>();

    private final Thread hook = new Thread(this::killAll, "end-of-agent-drill");

    private record Agent(int number, String name, int port, Process process) {}

    private record Log(String key, String node, int version, Optional<Instant> tick, int attempt, Tail tail) {
        static Log of(Path file) {
            String[] words = file.getFileName().toString().split("_", -1);
            Optional<Instant> tick = words[3].isEmpty() ? Optional.empty() : Optional.of(Instant.parse(words[3]));
            return new Log(
                    words[0], words[1], Integer.parseInt(words[2]), tick, Integer.parseInt(words[4]), new Tail(file));
        }

        boolean runs() {
            return tail.lastRun() > MachineClock.nanos() - QUIET;
        }

        long began() {
            return tail.lines().get(0).at();
        }

        Start start() {
            List<Line> sorted = new ArrayList<>(tail.lines());
            sorted.sort(Comparator.comparingLong(Line::at));
            return new Start(key, node, tick, attempt, sorted);
        }
    }

    /**
     * Starts the server.
     *
     * @param launcher the words that start {@code highlander}
     * @param options of the agents, besides those of the lock service
     * @param directory a new folder for the logs
     */
    public AgentDrill(List<String> launcher, List<String> options, Path directory, long seed) throws IOException {
        this.launcher = launcher;
        this.options = options;
        this.directory = directory;
        this.lines = Files.createDirectory(directory.resolve("lines"));
        this.random = new Random(seed);
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Starts the agents, causes the faults, and stops the agents. */
    public AgentVerdict run(List<Fault> faults) throws IOException, InterruptedException {
        Files.writeString(directory.resolve("command.pl"), COMMAND);
        Stream.of(DAEMONS, SCHEDULED, TOGETHER).flatMap(Collection::stream).forEach(key -> versions.put(key, 0));
        writeJobs();
        for (int number = 0; number < CommandDrill.NODES; number++) {
            agents.add(start(number));
        }
        awaitCalm();
        Instant first = nextTick();
        await("the first runs", () -> running().anyMatch(log -> log.tick.isPresent()));
        for (Fault fault : faults) {
            strike(fault);
            collect();
        }
        await("the middle of a minute", () -> Math.abs(untilTick() - millis(30_000)) < millis(20_000));
        Instant end = Instant.now();
        long from = MachineClock.nanos();
        for (Agent agent : agents) {
            end(agent, "TERM");
            strikes.add(new Strike(Fault.SIGTERM, agent.name, from, MachineClock.nanos(), Set.of()));
        }
        MachineClock.until(MachineClock.nanos() + QUIET);
        read();
        collect();
        return new AgentVerdict(
                logs.values().stream()
                        .map(Log::start)
                        .filter(start -> !start.lines().isEmpty())
                        .toList(),
                strikes,
                records,
                Stream.iterate(first, end::isAfter, tick -> tick.plusSeconds(60))
                        .toList(),
                Stream.concat(orphans.stream().filter(ProcessHandle::isAlive), commands())
                        .flatMap(process -> process.info().commandLine().stream())
                        .toList());
    }

    private void writeJobs() throws IOException {
        StringBuilder yaml =
                new StringBuilder("defaults: {user: " + System.getProperty("user.name") + ", grace: 1s}\njobs:\n");
        versions.forEach((key, version) -> {
            String[] words = key.split("-", -1);
            boolean isDaemon = DAEMONS.contains(key);
            yaml.append("  %s: {command: [perl, '%s', '%s', %d, %s, %s]%s%s%s}\n"
                    .formatted(
                            key,
                            directory.resolve("command.pl"),
                            lines,
                            version,
                            words[0],
                            isDaemon ? "0" : words[1],
                            isDaemon
                                    ? ", restart: always"
                                    : key.equals(HUNG) ? ", schedule: '0 0 29 2 *'" : ", schedule: '* * * * *'",
                            TOGETHER.contains(key) ? ", same-machine: together" : "",
                            key.matches("fails.*|detaches-20|" + STOPPED) ? ", retries: 1, retry-pause: 1s" : ""));
        });
        Files.writeString(directory.resolve("jobs.yaml"), yaml);
    }

    /** The first agent finds its processes by marks, and the others by control groups if they can. */
    private Agent start(int number) throws IOException {
        String name = "agent-" + number;
        int port = Ports.take();
        List<String> words = new ArrayList<>(List.of("agent", "--node", name, "--http", "" + port, "--log", "json"));
        words.addAll(List.of("--guard-by", number == 0 ? "portable" : "auto"));
        words.addAll(List.of("--output-directory", directory.resolve(name).toString()));
        // Faults come faster than reservations end, so most scheduled jobs would wait, and leave their last ticks
        // unrecorded.
        words.addAll(List.of("--outlast", "0"));
        words.addAll(options);
        words.add(directory.resolve("jobs.yaml").toString());
        return new Agent(number, name, port, highlander(number, name, words));
    }

    private Process highlander(int number, String log, List<String> words) throws IOException {
        List<String> withHup = List.of("env", "--default-signal=HUP"); // the drill may run under nohup
        return new ProcessBuilder(Stream.of(withHup, launcher, words, place.options(number))
                        .flatMap(List::stream)
                        .toList())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve(log + ".out").toFile()))
                .start();
    }

    private void strike(Fault fault) throws IOException, InterruptedException {
        long untilTick = untilTick();
        long pause = random.nextLong(millis(2000));
        MachineClock.until(
                MachineClock.nanos() + (untilTick < millis(10_000) ? untilTick + pause / 4 - millis(200) : pause));
        read();
        Agent victim = switch (fault) {
            case STOP_RUN -> awaitYoungRun(STOPPED);
            case DRAIN_AND_STOP -> startHungRun();
            default -> victim();
        };
        long from = MachineClock.nanos();
        new Marker(from, Marker.What.FAULT, victim.name, fault).appendTo(directory);
        Set<String> changed = Set.of();
        switch (fault) {
            case SIGTERM, SIGKILL -> {
                end(victim, fault == Fault.SIGKILL ? "KILL" : "TERM");
                awaitTakeover(victim); // the start of another JVM would slow it down
                agents.set(victim.number, start(victim.number));
            }
            case SIGKILL_GUARD -> killGuard(victim);
            case FREEZE_NODE -> {
                Signals.send("STOP", victim.process.pid());
                awaitTakeover(victim);
                Signals.send("CONT", victim.process.pid());
            }
            case SILENCE -> {
                place.cutOff(victim.number);
                awaitTakeover(victim);
                place.connect(victim.number);
            }
            case DRAIN -> {
                request("drain", victim);
                awaitTakeover(victim);
                request("undrain", victim);
            }
            case DRAIN_AND_STOP -> {
                Process drain = highlander(victim.number, "requests", List.of("drain", victim.name));
                awaitRunBesideHungOne(victim);
                changed = stop(HUNG, victim);
                awaitTakeover(victim);
                drain.waitFor();
                request("undrain", victim);
            }
            case STOP_RUN -> changed = stop(STOPPED, victim);
            case RELOAD -> changed = reload(victim);
            default -> throw new IllegalArgumentException("Agents have no drill for this: " + fault);
        }
        MachineClock.until(MachineClock.nanos() + QUIET);
        awaitCalm();
        strikes.add(new Strike(fault, victim.name, from, MachineClock.nanos(), changed));
    }

    /** Returns the agent of a run that has begun in the last 30 s, so that it does not end by itself before a stop arrives. */
    private Agent awaitYoungRun(String key) throws IOException, InterruptedException {
        List<Agent> found = new ArrayList<>();
        await(
                "a run of " + key,
                () -> found.addAll(agents.stream()
                        .filter(agent -> on(agent)
                                .anyMatch(log ->
                                        log.key.equals(key) && log.began() > MachineClock.nanos() - millis(30_000)))
                        .toList()));
        return found.get(0);
    }

    /** The request fails while the jobs are moving after the previous fault. */
    private Agent startHungRun() throws IOException, InterruptedException {
        long deadline = MachineClock.nanos() + TIMEOUT.toNanos();
        while (running().noneMatch(log -> log.key.equals(HUNG))
                && !succeeds("start", HUNG)
                && MachineClock.nanos() < deadline) {
            read();
        }
        return awaitYoungRun(HUNG);
    }

    private void awaitRunBesideHungOne(Agent drained) throws IOException, InterruptedException {
        Set<String> others = new HashSet<>(TOGETHER);
        others.remove(HUNG);
        await("the drain of " + drained.name, () -> isDrained(drained));
        long since = MachineClock.nanos();
        await(
                "a new run beside the hung one",
                () -> on(drained).anyMatch(log -> others.contains(log.key) && log.began() > since));
    }

    private boolean isDrained(Agent agent) throws InterruptedException {
        return Status.of(server.url()).standstills().stream()
                .anyMatch(what -> what.name().equals(agent.name));
    }

    /** Stops the run of {@code key}. None of its processes may write after the command has returned. */
    private Set<String> stop(String key, Agent agent) throws IOException, InterruptedException {
        List<Log> runs = on(agent).filter(log -> log.key.equals(key)).toList();
        boolean hasSucceeded = succeeds("stop", key);
        long returned = MachineClock.nanos();
        MachineClock.until(returned + QUIET);
        read();
        if (!hasSucceeded || runs.stream().anyMatch(run -> run.tail.lastRun() > returned)) {
            throw new DrillException("The stop of " + key + " has not ended its run; see " + directory + ".");
        }
        return Set.of(key);
    }

    private boolean succeeds(String request, String key) throws IOException, InterruptedException {
        return highlander(0, "requests", List.of(request, key)).waitFor() == 0;
    }

    /** An agent with daemons, and with as many scheduled runs as possible. */
    private Agent victim() {
        int first = random.nextInt(agents.size());
        return IntStream.range(0, agents.size())
                .mapToObj(i -> agents.get((first + i) % agents.size()))
                .filter(agent -> on(agent).anyMatch(log -> log.tick.isEmpty()))
                .max(Comparator.comparingLong(
                        agent -> on(agent).filter(log -> log.tick.isPresent()).count()))
                .orElseThrow();
    }

    private void end(Agent agent, String signal) throws InterruptedException {
        agent.process.descendants().forEach(orphans::add);
        Signals.send(signal, agent.process.pid());
        if (!agent.process.waitFor(1, TimeUnit.SECONDS)) {
            agent.process.toHandle().destroy(); // a second signal ends the wait for the runs
        }
        if (!agent.process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new DrillException(agent.name + " does not end after " + signal + ".");
        }
    }

    private void killGuard(Agent victim) throws IOException, InterruptedException {
        List<Log> guarded = on(victim).toList();
        victim.process
                .children()
                .filter(child -> child.info().commandLine().orElse("").endsWith("highlander-guard"))
                .forEach(guard -> {
                    guard.descendants().forEach(orphans::add);
                    guard.destroyForcibly();
                });
        await("the commands without a guard end", () -> guarded.stream().noneMatch(Log::runs));
    }

    /** A drain ends with status 1 if a run outlasts its wait. The lines of the commands show whether a request was obeyed. */
    private void request(String what, Agent agent) throws IOException, InterruptedException {
        if (highlander(agent.number, "requests", List.of(what, agent.name)).waitFor() > 1) {
            throw new DrillException("The " + what + " of " + agent.name + " has failed; see " + directory + ".");
        }
    }

    /** Changes a running scheduled job of the victim, and a daemon. Another daemon is removed, or comes back. */
    private Set<String> reload(Agent victim) throws IOException {
        String optional = DAEMONS.get(DAEMONS.size() - 1);
        String daemon = DAEMONS.get(random.nextInt(DAEMONS.size() - 1));
        String scheduled = on(victim)
                .filter(log -> log.tick.isPresent())
                .map(Log::key)
                .max(Comparator.naturalOrder())
                .orElse(SCHEDULED.get(0));
        versions.merge(daemon, 1, Integer::sum);
        versions.merge(scheduled, 1, Integer::sum);
        if (versions.remove(optional) == null) {
            versions.put(optional, 0);
        }
        writeJobs();
        agents.forEach(agent -> Signals.send("HUP", agent.process.pid()));
        return Set.of(optional, daemon, scheduled);
    }

    private void awaitTakeover(Agent victim) throws IOException, InterruptedException {
        await(
                "the others take over from " + victim.name,
                () -> on(victim).findAny().isEmpty() && daemonsRun());
    }

    private void awaitCalm() throws IOException, InterruptedException {
        await(
                "all agents are ready, and all daemons run",
                () -> daemonsRun() && agents.stream().allMatch(AgentDrill::isReady));
    }

    /** Whether exactly the daemons of the file run, each in its present version. */
    private boolean daemonsRun() {
        return running()
                .filter(log -> log.tick.isEmpty())
                .map(log -> log.key + " " + log.version)
                .sorted()
                .toList()
                .equals(DAEMONS.stream()
                        .filter(versions::containsKey)
                        .map(key -> key + " " + versions.get(key))
                        .sorted()
                        .toList());
    }

    private static boolean isReady(Agent agent) {
        if (!agent.process.isAlive()) {
            throw new DrillException(agent.name + " has ended by itself.");
        }
        try {
            URI.create("http://127.0.0.1:" + agent.port + "/ready")
                    .toURL()
                    .openStream()
                    .close();
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private Stream<Log> running() {
        return logs.values().stream().filter(Log::runs);
    }

    private Stream<Log> on(Agent agent) {
        return running().filter(log -> log.node.equals(agent.name));
    }

    private static Instant nextTick() {
        return Instant.now().truncatedTo(ChronoUnit.MINUTES).plusSeconds(60);
    }

    private static long untilTick() {
        return ChronoUnit.NANOS.between(Instant.now(), nextTick());
    }

    private interface Condition {
        boolean holds() throws InterruptedException;
    }

    private void await(String what, Condition condition) throws IOException, InterruptedException {
        long deadline = MachineClock.nanos() + TIMEOUT.toNanos();
        for (read(); !condition.holds(); read()) {
            if (MachineClock.nanos() > deadline) {
                throw new DrillException("The drill waited in vain for this: " + what + ". Now "
                        + running().map(Log::start).toList() + " run. The logs are in " + directory + ".");
            }
            MachineClock.until(MachineClock.nanos() + millis(200));
        }
    }

    private void read() throws IOException {
        try (Stream<Path> files = Files.list(lines)) {
            for (Path file : files.toList()) {
                var _ = logs.computeIfAbsent(file, Log::of).tail.readOn();
            }
        }
    }

    /** A record has only the latest entries, so the older ones are kept here. */
    private void collect() throws InterruptedException {
        for (JobStatus job : JobStatus.allOf(server.url())) {
            Collection<RunRecord> all = records.computeIfAbsent(job.name(), _ -> new ArrayList<>());
            all.removeIf(old -> job.history().stream()
                    .anyMatch(entry ->
                            entry.tick().equals(old.tick()) && (entry.attempt() == old.attempt() || old.isOpen())));
            all.addAll(job.history());
        }
        Stream.concat(SCHEDULED.stream(), TOGETHER.stream())
                .forEach(key -> records.putIfAbsent(key, new ArrayList<>()));
        records.remove(HUNG); // it has no ticks
    }

    /** The processes of this drill's commands, wherever they have gone. Only they have its folder of lines as an argument. */
    private Stream<ProcessHandle> commands() {
        return ProcessHandle.allProcesses()
                .filter(process -> process.info().command().orElse("").contains("perl")
                        && process.info().arguments().stream()
                                .flatMap(Stream::of)
                                .anyMatch(lines.toString()::equals));
    }

    private void killAll() {
        agents.forEach(agent -> agent.process.destroyForcibly());
        commands().forEach(ProcessHandle::destroyForcibly);
    }

    @Override
    public void close() {
        killAll();
        Runtime.getRuntime().removeShutdownHook(hook);
        place.close();
    }
}
