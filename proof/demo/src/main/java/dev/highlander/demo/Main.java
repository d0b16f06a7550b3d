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
 * Shows, in about a minute, one job on three nodes with a real Postgres, while nodes are stopped, killed, frozen and cut
 * off and the database is restarted; then what the judge found in the logs. Exits with 0 only when that is good.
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

            Starts a Postgres and three node processes that all want to run one job, and shows who runs it while
            its node is stopped, killed, frozen and cut off, and while the database is restarted. At the end a judge
            reads what every process wrote and says whether there were ever two. Takes about a minute; what it starts
            and writes is gone when it ends, also when it is interrupted.

              --short         kills one node and restarts the database, no more; about 20 seconds
              --beside naive  does the same before to nodes that hold a pg_advisory_lock by hand, and shows for how
                              long two of them work at once; takes twice as long
              --cluster       instead: four nodes without any server, in one process, whose network splits and heals,
                              without a quorum and with one; about 30 seconds
              --page          instead: three agents with daemons and jobs, and their page in your browser, with buttons
                              that kill, freeze and cut off a node; until Ctrl-C
              --help          this text

            Exit status: 0 if there was never more than one with Highlander and the job always went on, 1 if not, or if
            the judge did not see two by hand either; 2 if the demo itself could not be carried out, 64 for a wrong option.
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
                        refuse("--beside takes one word, naive.");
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
