package dev.highlander.demo;

import dev.highlander.drills.fault.Fault;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.Programs;
import dev.highlander.lock.Lease;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Runs one loop on three nodes with a real Postgres, and breaks the nodes and the database. Exits with 0 only if the logs show that two
 * nodes never ran the loop at once.
 */
public final class Main {
    /** What it shows, unless told otherwise. */
    static final List<Fault> WHOLE_STORY = List.of(
            Fault.SIGTERM,
            Fault.SIGKILL,
            Fault.FREEZE_NODE,
            Fault.TERMINATE_BACKEND,
            Fault.SILENCE,
            Fault.RESTART_IMMEDIATE);

    private static final String HELP = """
            usage: highlander demo [--short] [--beside naive] [--cluster] [--page] [--help]

            Starts Postgres and three nodes that all want to run one loop. The demo shuts down, kills, freezes and cuts
            off the active node, and restarts the database. Then it checks in the logs that two nodes never ran the loop
            at once. It takes about a minute, and removes its processes and files at the end, even after Ctrl-C.

              --short         only kill a node and restart the database (about 20 seconds)
              --beside naive  first run the same faults with a plain pg_advisory_lock, for comparison (twice as long)
              --cluster       show a network split among four nodes without a database (about 30 seconds)
              --page          show three agents in your browser, with buttons that kill, freeze and cut off a node
                              (until Ctrl-C)
              --help          print this text

            Exit status:
              0   two nodes never ran the loop at once, and it was running again after every fault
              1   that check failed, or the plain lock of --beside naive never ran two loops at once
              2   the demo could not run
              64  an option is wrong
            """;

    private Main() {}

    public static void main(String[] args) {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        List<Fault> story = WHOLE_STORY;
        boolean besideNaive = false;
        boolean cluster = false;
        boolean page = false;
        Iterator<String> words = List.of(args).iterator();
        while (words.hasNext()) {
            String arg = words.next();
            switch (arg) {
                case "--help", "-h" -> {
                    out.print(HELP);
                    return;
                }
                case "--cluster" -> cluster = true;
                case "--page" -> page = true;
                case "--short" -> story = List.of(Fault.SIGKILL, Fault.RESTART_IMMEDIATE);
                case "--beside" -> {
                    if (!words.hasNext() || !words.next().equals("naive")) {
                        refuse("--beside needs a value. Write --beside naive.");
                    }
                    besideNaive = true;
                }
                case "--beside=naive" -> besideNaive = true;
                default -> refuse("Unknown option " + arg + ".");
            }
        }
        if (page || !cluster) {
            hindrance(page).ifPresent(why -> {
                System.err.println(why);
                System.exit(Demo.NOT_CARRIED_OUT);
            });
        }
        Paper paper = new Paper(out, Terminal.wantsColours());
        if (page) {
            System.exit(PageDemo.run(paper));
        }
        if (cluster) {
            Logger.getLogger("").setLevel(Level.OFF); // what matters is told
            System.exit(new ClusterDemo(paper).run());
        }
        System.exit(new Demo(paper, Lease.of(Duration.ofSeconds(2)), story, besideNaive).run());
    }

    /** The reason why this machine can't run a demo with Postgres. */
    private static Optional<String> hindrance(boolean page) {
        if (System.getProperty("os.name").startsWith("Windows")) {
            return Optional.of("The demo needs Linux or macOS. On Windows, run it in WSL.");
        }
        if (page && Programs.missing("setsid").isPresent()) {
            return Optional.of("--page needs Linux with util-linux. Leave it out to see the demo in this terminal.");
        }
        return PostgresServer.missing();
    }

    private static void refuse(String why) {
        System.err.print(why + "\n\n" + HELP);
        System.exit(64);
    }
}
