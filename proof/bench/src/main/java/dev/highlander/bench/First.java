package dev.highlander.bench;

import dev.highlander.drills.FirstHandover;
import dev.highlander.drills.FirstHandover.End;
import dev.highlander.drills.FirstHandover.Way;
import dev.highlander.drills.NaiveNode;
import dev.highlander.drills.NodeArguments.Mode;
import dev.highlander.drills.Program;
import dev.highlander.drills.UrlNode;
import dev.highlander.drills.site.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Compares the first handover of Highlander's lock services with that of a lock that is written by hand. */
final class First {
    /**
     * Megabytes. A node's start allocates about 52, and must leave room in the young generation. Otherwise every measured handover
     * includes a collection, which takes about as long as the handover itself.
     */
    private static final int HEAP = 256;

    private static final Program BY_HAND = new Program.OfClass(NaiveNode.class, Mode.TASK, HEAP, false);
    private static final Program LISTENING = new Program.OfClass(UrlNode.class, Mode.LISTENING_TASK, HEAP, true);
    private static final Program BY_URL = new Program.OfClass(UrlNode.class, Mode.TASK, HEAP, true);
    private static final Program COMPONENT = new Program.OfClass(UrlNode.class, Mode.COMPONENT, HEAP, true);
    private static final Program IN_CLUSTER = new Program.OfClass(ClusterNode.class, Mode.TASK, HEAP, true);

    /** The launcher of a checkout tells where it is. */
    private static final String LAUNCHER = System.getProperty("highlander.launcher", "highlander");

    private static final Program COMMAND = new Program.OfCommand(LAUNCHER, "off");
    private static final Program LISTENING_COMMAND = new Program.OfCommand(LAUNCHER, "auto");

    private static final List<Elsewhere> ELSEWHERE = List.of(
            new Elsewhere("**Highlander** on tables with `listen`", LISTENING, End.STOP, Server.TABLES),
            new Elsewhere("**Highlander** on tables with `listen`", LISTENING, End.KILL, Server.TABLES),
            new Elsewhere("**Highlander** on Kubernetes", BY_URL, End.STOP, Server.KUBERNETES),
            new Elsewhere("**Highlander** on Kubernetes with `listen`", LISTENING, End.KILL, Server.KUBERNETES),
            new Elsewhere("**Highlander** on Redis", BY_URL, End.STOP, Server.REDIS),
            new Elsewhere("**Highlander** on Redis with `listen`", LISTENING, End.KILL, Server.REDIS),
            new Elsewhere("`highlander run` on Redis with `listen`", LISTENING_COMMAND, End.KILL, Server.REDIS));

    /** A way that needs a server of its own. */
    private record Elsewhere(String name, Program program, End end, Server server) {
        String title() {
            return name + (end == End.STOP ? ", clean stop" : ", process killed");
        }
    }

    private First() {}

    private static List<Way> ways() {
        return List.of(
                new Way("plain `pg_advisory_lock`, clean stop", BY_HAND, End.STOP, true, true),
                new Way("**Highlander** on Postgres, clean stop", BY_URL, End.STOP, false, true),
                new Way("**Highlander** on Postgres with `listen`, clean stop", LISTENING, End.STOP, false, true),
                new Way("a component, clean stop", COMPONENT, End.STOP, false, true),
                new Way("**Highlander** on a peer cluster, clean stop", IN_CLUSTER, End.STOP, false, false),
                new Way("`highlander run` on Postgres, clean stop", COMMAND, End.STOP, false, true),
                new Way("plain `pg_advisory_lock`, process killed", BY_HAND, End.KILL, true, true),
                new Way("**Highlander** on Postgres with `listen`, process killed", LISTENING, End.KILL, false, true),
                new Way(
                        "`highlander run` on Postgres with `listen`, process killed",
                        LISTENING_COMMAND,
                        End.KILL,
                        false,
                        true),
                new Way("**Highlander** on a peer cluster, process killed", IN_CLUSTER, End.KILL, false, false),
                new Way("a component, process killed", COMPONENT, End.KILL, false, true),
                new Way("2 GB in use, hand-written lock, killed", BY_HAND, End.KILL_LARGE, true, true),
                new Way("2 GB in use, **Highlander** with `listen`, killed", LISTENING, End.KILL_LARGE, false, true));
    }

    /** The first start from a checkout builds the command, which takes minutes. */
    private static void prepareCommand() throws IOException, InterruptedException {
        Process version = new ProcessBuilder(LAUNCHER, "--version")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        if (version.waitFor() != 0) {
            throw new IOException(LAUNCHER + " does not start.");
        }
    }

    /** Measures each way that many times, or only the ways whose title contains one of {@code words}, and prints a table. */
    static void run(int times, List<String> words) throws IOException, InterruptedException {
        Predicate<String> isWanted = title -> words.isEmpty() || words.stream().anyMatch(title::contains);
        List<Way> wanted = new ArrayList<>(ways());
        wanted.removeIf(way -> !isWanted.test(way.title()));
        Path logs = Files.createTempDirectory("highlander-bench-");
        List<Site> sites = new ArrayList<>();
        try {
            for (Elsewhere way : ELSEWHERE) {
                if (isWanted.test(way.title()) && way.server.canMeasure(way.title())) {
                    Site site = way.server.start();
                    sites.add(site);
                    wanted.add(new Way(way.title(), way.program, way.end, false, false, site.url(site.ports())));
                }
            }
            if (wanted.stream().anyMatch(way -> way.program() instanceof Program.OfCommand)) {
                prepareCommand();
            }
            System.out.print(FirstHandover.run(wanted, times, logs));
        } finally {
            sites.forEach(Site::close);
        }
    }
}
