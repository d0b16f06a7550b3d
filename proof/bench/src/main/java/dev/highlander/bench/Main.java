package dev.highlander.bench;

import dev.highlander.drills.ManyKeys;
import dev.highlander.drills.judge.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Prints how Highlander compares with others, how long a first handover takes, or what keys and decisions cost. */
public final class Main {
    private static final String HELP = """
            usage: highlander bench [--rounds N [WORD...]]
                   highlander bench ticks [N [FAULT...]]
                   highlander bench first [N [WORD...]]
                   highlander bench keys [N...]
                   highlander bench decisions [options of JMH]

            Without a word it causes the same faults for several ways to run one job on three nodes. On Postgres:
            Highlander, a plain pg_advisory_lock, Spring Integration's leader election and ShedLock. On Kubernetes:
            Highlander and fabric8's elector. On Redis: Highlander and Spring Integration. Also Curator on a ZooKeeper,
            and Pekko's cluster singleton. Each is told to give up a holder that has been silent for 2 s.
            Up to five faults, each N times, 3 unless given; a round takes some seven minutes. Then it prints what the
            judge found in the logs of all processes: medians of times, and the longest time for which two worked at
            once ("for good": until one was killed, after 4 s). With words, only the rows whose title contains one of
            them. Kubernetes needs kube-apiserver and etcd on the PATH, and Redis needs valkey-server.

            ticks: counts the ticks of scheduled jobs that ran twice, were lost or came late, with Highlander, ShedLock and
            db-scheduler. Each fault strikes N times, 2 unless given, and takes a minute. The faults are deployment, kill,
            freeze, cut and skew, which needs the program faketime. Name some of them to leave out the others.

            first: how long the first handover in the life of two JVMs takes, on Postgres, Kubernetes, Redis and a
            peer cluster, with highlander run, and with a plain pg_advisory_lock. N times, 30 unless given, which takes
            20 minutes. With words, only the rows whose title contains one of them.

            keys: what 1, 10, 100, 1000 and 10000 keys (or those numbers of them) cost three nodes, and how long it takes
            until all of them run elsewhere. Some eight minutes. More than 20000 need Java 21.

            decisions: what the pure decisions cost, measured by JMH. Some five minutes.
            """;

    private Main() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        String what = args.length == 0 ? "" : args[0];
        String[] rest = args.length == 0 ? args : Arrays.copyOfRange(args, 1, args.length);
        if (what.equals("--help") || what.equals("-h")) {
            System.out.print(HELP);
        } else if (what.equals("keys") && Arrays.stream(rest).allMatch(number -> number.matches("[1-9]\\d{0,5}"))) {
            ManyKeys.main(rest);
        } else if (what.equals("first") && (rest.length == 0 || rest[0].matches("[1-9]\\d{0,3}"))) {
            First.run(
                    rest.length == 0 ? 30 : Integer.parseInt(rest[0]),
                    List.of(rest).subList(Math.min(1, rest.length), rest.length));
        } else if (what.equals("ticks")
                && (rest.length == 0 || rest[0].matches("[1-9]\\d{0,2}"))
                && Arrays.stream(rest).skip(1).allMatch(TickFault.words()::contains)) {
            Ticks.run(
                    rest.length == 0 ? 2 : Integer.parseInt(rest[0]),
                    List.of(rest).subList(Math.min(1, rest.length), rest.length));
        } else if (what.equals("decisions")) {
            org.openjdk.jmh.Main.main(rest);
        } else if (args.length == 0) {
            compare(3, List.of());
        } else if (what.equals("--rounds") && rest.length >= 1 && rest[0].matches("[1-9]\\d{0,3}")) {
            compare(Integer.parseInt(rest[0]), List.of(rest).subList(1, rest.length));
        } else {
            System.err.print("Can't be understood: " + String.join(" ", args) + "\n\n" + HELP);
            System.exit(64);
        }
    }

    private static void compare(int rounds, List<String> words) throws IOException, InterruptedException {
        List<Rival> rivals = Rival.named(words);
        if (rivals.isEmpty()) {
            System.err.println("No row to measure has one of " + words + " in its title. Try Highlander or Redis.");
            System.exit(64);
        }
        Path logs = Files.createTempDirectory("highlander-bench-");
        long seed = System.nanoTime() & 0xffff;
        Map<Rival, Verdict> verdicts = Comparison.run(rivals, Comparison.FAULTS, rounds, seed, logs);
        Path plot = Files.writeString(logs.resolve("takeover.svg"), Plot.of(verdicts));
        System.out.println(
                "\n" + rounds + " of each fault, seed " + seed + "; logs in " + logs + ", a picture in " + plot + "\n");
        System.out.print(Table.of(verdicts));
    }
}
