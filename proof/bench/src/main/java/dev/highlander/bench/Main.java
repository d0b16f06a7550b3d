package dev.highlander.bench;

import dev.highlander.drills.Deaths;
import dev.highlander.drills.Deaths.Work;
import dev.highlander.drills.ManyKeys;
import dev.highlander.drills.NodeArguments.Mode;
import dev.highlander.drills.UrlNode;
import dev.highlander.drills.judge.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Prints how Highlander compares with others, how long a first handover takes, or what jobs and keys cost. */
public final class Main {
    private static final String HELP = """
            usage: highlander bench [--rounds N [WORD...]]
                   highlander bench defaults [N [WORD...]]
                   highlander bench deaths [N]
                   highlander bench ticks [N [FAULT...]]
                   highlander bench outage
                   highlander bench costs [WORD...]
                   highlander bench first [N [WORD...]]
                   highlander bench keys [N...]
                   highlander bench items [N]
                   highlander bench lists [N]

            Without a word it causes the same faults for several ways to run one job on three nodes. On Postgres:
            Highlander's locks and tables, a plain pg_advisory_lock, Spring Integration and ShedLock. On Kubernetes:
            Highlander and fabric8's elector. On Redis: Highlander and Spring Integration. Also Curator on a ZooKeeper,
            and Pekko's cluster singleton. Each is told to give up a holder that has been silent for 10 s.
            Up to five faults, each N times, 3 unless given; a round takes some 8 minutes. Then it prints what the
            judge found in the logs of all processes: medians of times, and the longest time for which two worked at
            once ("beyond the fault": still 4 s after its end). With words, only the rows whose title contains one of
            them. The words stop, kill, freeze, cut and restart choose faults instead.
            Kubernetes needs kube-apiserver and etcd on the PATH, and Redis needs valkey-server.

            defaults: the same with each system's default timeout, and four faults. A round takes longer.

            deaths: how soon a loop, a tree with a component and a running job work again after a deployment, after a kill
            with listen, after a kill and a restart, and when their node stays dead, beside the alternatives on Postgres.
            N rounds, 3 unless given, of six minutes each.

            ticks: counts the ticks of scheduled jobs that ran twice, were lost or came late, with Highlander, ShedLock and
            db-scheduler. Each fault strikes N times, 2 unless given, and takes a minute. The faults are deployment, kill,
            freeze, cut and skew, which needs the program faketime. Name some of them to leave out the others.

            outage: stops Postgres for 60 s during a long run, with Highlander and ShedLock. It shows whether the run
            finished, any overlap, and the time until the next run. It shows the same for a node that is killed during
            its run, with and without a restart. This takes up to 8 minutes.

            costs: counts the round trips and bytes of idle nodes, of a job's run and of an open page, on each lock service
            and beside ShedLock and db-scheduler. This takes about five minutes. MongoDB needs mongod on the PATH. With
            words, only the rows whose title contains one of them.

            first: how long the first handover in the life of two JVMs takes, on each lock service, with
            highlander run, and with a plain pg_advisory_lock. N times, 10 unless given, which takes
            about 25 minutes. With words, only the rows whose title contains one of them.

            keys: what 1, 10, 100, 1000 and 10000 keys (or those numbers of them) cost three nodes, and how long it takes
            until all of them run elsewhere. Some eight minutes.

            items: the throughput of Term.forEach and of invokeAll, with items of 1 ms on eight threads. N rounds, 10 unless
            given, which takes two minutes.

            lists: what 300 and 3000 listed jobs cost if they are due together, beside db-scheduler. N rounds, 3 unless given, of
            two minutes each.
            """;

    private Main() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        // ZooKeeper installs a default handler that prints nothing here.
        Thread.currentThread().setUncaughtExceptionHandler((_, failure) -> {
            System.err.println("highlander bench: " + failure);
            System.exit(70);
        });
        String what = args.length == 0 ? "" : args[0];
        String[] rest = args.length == 0 ? args : Arrays.copyOfRange(args, 1, args.length);
        if (what.equals("--help") || what.equals("-h")) {
            System.out.print(HELP);
        } else if (what.equals("keys") && Arrays.stream(rest).allMatch(number -> number.matches("[1-9]\\d{0,5}"))) {
            ManyKeys.main(rest);
        } else if (what.equals("first") && (rest.length == 0 || rest[0].matches("[1-9]\\d{0,3}"))) {
            First.run(times(rest, 10), words(rest));
        } else if (what.equals("defaults") && (rest.length == 0 || rest[0].matches("[1-9]\\d{0,3}"))) {
            compare(Comparison.atDefaults(), times(rest, 3), words(rest));
        } else if (what.equals("deaths") && (rest.length == 0 || rest[0].matches("[1-9]\\d{0,3}"))) {
            deaths(times(rest, 3));
        } else if (what.equals("ticks")
                && (rest.length == 0 || rest[0].matches("[1-9]\\d{0,2}"))
                && Arrays.stream(rest).skip(1).allMatch(TickFault.words()::contains)) {
            Ticks.run(times(rest, 2), words(rest));
        } else if (what.equals("outage") && rest.length == 0) {
            LongRun.run();
        } else if (what.equals("costs") && !Costs.named(List.of(rest)).isEmpty()) {
            Costs.run(Costs.named(List.of(rest)));
        } else if (what.equals("items") && (rest.length == 0 || rest[0].matches("[1-9]\\d{0,3}"))) {
            Items.run(times(rest, 10));
        } else if (what.equals("lists") && (rest.length == 0 || rest[0].matches("[1-9]\\d{0,3}"))) {
            Lists.run(times(rest, 3));
        } else if (args.length == 0
                || (what.equals("--rounds") && rest.length >= 1 && rest[0].matches("[1-9]\\d{0,3}"))) {
            compare(Comparison.atEqualTimeouts(), times(rest, 3), words(rest));
        } else {
            System.err.print("Can't be understood: " + String.join(" ", args) + "\n\n" + HELP);
            System.exit(64);
        }
    }

    private static int times(String[] rest, int byDefault) {
        return rest.length == 0 ? byDefault : Integer.parseInt(rest[0]);
    }

    private static List<String> words(String[] rest) {
        return List.of(rest).subList(Math.min(1, rest.length), rest.length);
    }

    private static void deaths(int rounds) throws IOException, InterruptedException {
        List<Work> rows = List.of(
                new Work("**Highlander**, a loop", UrlNode.class, Mode.TASK),
                new Work("**Highlander**, a tree with a component", UrlNode.class, Mode.TREE),
                new Work("**Highlander**, a running job", UrlNode.class, Mode.RESERVED_JOB),
                Rival.SHEDLOCK.work(),
                Rival.SPRING.work(),
                Rival.BY_HAND.work());
        Path logs = Files.createTempDirectory("highlander-bench-");
        System.err.println("highlander bench: each round takes six minutes; logs in " + logs);
        System.out.print(Deaths.run(rows, rounds, logs));
    }

    private static void compare(Comparison comparison, int rounds, List<String> words)
            throws IOException, InterruptedException {
        List<Rival> rivals = Rival.named(words.stream()
                .filter(word -> !Comparison.FAULTS.containsKey(word))
                .toList());
        if (rivals.isEmpty()) {
            System.err.println("No row to measure has one of " + words + " in its title. Try Highlander or Redis.");
            System.exit(64);
        }
        Path logs = Files.createTempDirectory("highlander-bench-");
        long seed = System.nanoTime() & 0xffff;
        Map<Rival, Verdict> verdicts =
                comparison.withFaults(words).run(rivals, Comparison.RIVALS_AT_ONCE, rounds, seed, logs);
        System.out.println("\n" + rounds + " of each fault, seed " + seed + "; logs in " + logs + "\n");
        System.out.print(Table.of(verdicts));
    }
}
