package dev.highlander.failover;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.drills.NodeProcess;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.Ports;
import dev.highlander.lock.Lease;
import dev.highlander.upgrade.Version;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/**
 * The nodes of one namespace, which share two jobs under one key. The job {@code long} is always due, and runs until the drill ends it.
 * The job {@code brief} is due once a minute, so its last tick is still recent enough for a successor to repeat it. Java nodes of this
 * version also have a {@link LaneComponent}.
 */
final class Lane implements AutoCloseable {
    static final Lease LEASE = Lease.of(Duration.ofSeconds(5));
    static final Duration OUTLAST = Duration.ofSeconds(10);

    /** Many JVMs that start at once would cost the running ones their leases. */
    private static final Semaphore STARTS = new Semaphore(4, true);

    /** Does what the task of {@link LaneNode} does. */
    private static final String COMMAND = """
            use Time::HiRes qw(clock_gettime usleep CLOCK_MONOTONIC);
            my ($folder, $job) = @ARGV;
            my ($node, $tick, $try) = @ENV{qw(HIGHLANDER_NODE HIGHLANDER_TICK HIGHLANDER_ATTEMPT)};
            $SIG{TERM} = 'IGNORE';
            sub now { sprintf('%d', 1e9 * clock_gettime(CLOCK_MONOTONIC)) }
            open(my $journal, '>>', "$folder/journal") or die;
            for (my $first = now(); ; usleep(100000)) {
              my $done = $job eq 'brief' || -e "$folder/$node-$first.end";
              syswrite($journal, "$job $node $tick/$try $first " . now() . ($done ? " DONE\\n" : " STEP\\n"));
              exit if $done;
            }
            """;

    private static final String JOBS = """
            defaults: {user: %2$s, same-machine: together%3$s}
            jobs:
              long: {command: [perl, '%1$s/command.pl', '%1$s', long], every: 2s, retries: 1, retry-pause: 1s}
              brief: {command: [perl, '%1$s/command.pl', '%1$s', brief], schedule: '* * * * *'}
            """;

    /** {@code SAME_MACHINE} has agents, and the others have Java nodes. */
    enum Kind {
        PLAIN,
        LISTEN,
        SAME_MACHINE,
        BESIDE_OLD
    }

    /** An old member is one of 0.4.0, which knows no reservations. */
    record Member(NodeProcess process, SilentProxy wire, boolean isOld) {}

    private final Service service;
    private final LocalServer server;
    private final Kind kind;
    private final Path folder;
    private final InputStream lines;
    private final Journal journal = new Journal();
    private final InputStream linesOfComponents;
    private final Journal components = new Journal();
    private final Map<String, Member> members = new LinkedHashMap<>();
    private int starts;

    Lane(String drill, Service service, LocalServer server, Kind kind) throws IOException {
        this.service = service;
        this.server = server;
        this.kind = kind;
        this.folder = Drills.logs(drill + "-" + service + "-" + kind);
        Files.writeString(folder.resolve("command.pl"), COMMAND);
        this.linesOfComponents = new FileInputStream(
                Files.createFile(folder.resolve("components")).toFile());
        this.lines =
                new FileInputStream(Files.createFile(folder.resolve("journal")).toFile());
    }

    /** Starts a node, and waits until it is connected. */
    void start(Version version) throws Exception {
        boolean isOld = version.name().equals("v0_4_0");
        String name = version.name() + "-" + ++starts;
        String namespace = kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
        SilentProxy wire = new SilentProxy(server.port());
        String url = service.url(server, wire.port());
        ProcessBuilder program;
        Callable<Boolean> isReady;
        if (kind == Kind.SAME_MACHINE) {
            String outlast = isOld ? "" : ", outlast: " + OUTLAST.toSeconds() + "s";
            Path file = Files.writeString(
                    folder.resolve(name + ".yaml"), JOBS.formatted(folder, System.getProperty("user.name"), outlast));
            String http = "127.0.0.1:" + Ports.take();
            program = Drills.agent(
                    version,
                    file,
                    url,
                    namespace,
                    name,
                    "--http",
                    http,
                    "--lease",
                    LEASE.length().toSeconds() + "s");
            isReady = () -> answers(URI.create("http://" + http + "/ready"));
        } else {
            program = version.application(
                    LaneNode.class,
                    List.of(
                            url,
                            namespace,
                            name,
                            folder.toString(),
                            LEASE.length().toString(),
                            (isOld ? Duration.ZERO : OUTLAST).toString(),
                            kind == Kind.LISTEN ? "auto" : "off",
                            (version.equals(Version.present()) ? OUTLAST : Duration.ZERO).toString()));
            isReady = () -> Files.exists(folder.resolve(name + ".ready"));
        }
        STARTS.acquire();
        try {
            members.put(name, new Member(Drills.start(name, folder, program), wire, isOld));
            await("the start of " + name, isReady);
        } finally {
            STARTS.release();
        }
    }

    private static boolean answers(URI address) {
        try {
            address.toURL().openStream().close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** The oldest comes first. */
    List<Member> members() {
        return List.copyOf(members.values());
    }

    Member holderOf(Journal.Entry run) {
        return members.get(run.node());
    }

    /** Sends the signal, and waits for the end of the process. After a TERM, its runs finish within their grace. */
    void end(Member member, String signal) throws Exception {
        String name = member.process.name();
        member.process.signal(signal);
        members.remove(name);
        try {
            await("the end of " + name, () -> {
                for (Journal.Entry run : journal.runs()) {
                    if (signal.equals("TERM") && run.node().equals(name) && !run.isDone()) {
                        finish(run);
                    }
                }
                return !member.process.isAlive();
            });
        } finally {
            member.process.close();
            member.wire.close();
        }
    }

    /** Waits until a long run on a living node takes a step. */
    Journal.Entry awaitRun() throws Exception {
        long now = MachineClock.nanos();
        Predicate<Journal.Entry> goesOn =
                run -> run.last() > now && members.containsKey(run.node()) && Files.notExists(endOf(run));
        await("a run", () -> firstLongRun(goesOn).isPresent());
        return firstLongRun(goesOn).orElseThrow();
    }

    Optional<Journal.Entry> runAfter(Journal.Entry run) {
        return firstLongRun(other -> other.first() > run.first());
    }

    private Optional<Journal.Entry> firstLongRun(Predicate<Journal.Entry> matches) {
        return journal.runs().stream()
                .filter(run -> run.job().equals("long"))
                .filter(matches)
                .findFirst();
    }

    /** Lets the run end with a success, unless it was stopped before. */
    void finish(Journal.Entry run) throws IOException {
        Files.writeString(endOf(run), "");
    }

    private Path endOf(Journal.Entry run) {
        return folder.resolve(run.id() + ".end");
    }

    /** The journal as the last wait has read it. */
    Journal journal() {
        return journal;
    }

    /** How many components have taken more than a lease to stop. */
    long longStops() {
        return components.runs().stream().filter(Journal.Entry::isDone).count();
    }

    /** Each wait fails at an overlap, at a repeated tick, and if a node has ended by itself. */
    void await(String what, Callable<Boolean> isSo) throws Exception {
        Drills.await(what + " in " + folder, () -> {
            journal.append(new String(lines.readAllBytes(), US_ASCII));
            assertThat(journal.violations()).as("violations in %s", folder).isEmpty();
            components.append(new String(linesOfComponents.readAllBytes(), US_ASCII));
            assertThat(components.violations()).as("components in %s", folder).isEmpty();
            members.forEach((name, member) -> assertThat(member.process.isAlive())
                    .as("%s is alive in %s", name, folder)
                    .isTrue());
            return isSo.call();
        });
    }

    @Override
    public String toString() {
        return service + " " + kind;
    }

    @Override
    public void close() throws IOException {
        for (Member member : members.values()) {
            member.process.close();
            member.wire.close();
        }
        lines.close();
        linesOfComponents.close();
    }
}
