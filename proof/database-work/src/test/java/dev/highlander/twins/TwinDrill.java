package dev.highlander.twins;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.highlander.twins.Aim.Command;
import dev.highlander.twins.Work.Gate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.slf4j.LoggerFactory;

/** Plays one scenario, in which the same fault strikes all three twins. It is a process, so that it can have a network of its own. */
final class TwinDrill {
    /** This file appears among the logs once the applications have started, and need little processor time. */
    static final String STARTED = "started";

    private static final Duration START_LIMIT = Duration.ofMinutes(5);
    /** TCP retransmits at least every 120 s, and a run waits at most 140 s for that. */
    private static final Duration HANG_LIMIT = Duration.ofSeconds(170);
    /** Enough to reconnect, but ends before the retransmission at about 53 s. */
    private static final Duration BETWEEN_CUTS = Duration.ofSeconds(15);
    /** By then a node has reconnected, and a run still waits for its answer. */
    private static final Duration LONG_GATE_DELAY = Duration.ofSeconds(25);

    private final Scenario scenario;
    private final Network network;
    private final Servers servers;
    private final Map<Twin, Books> books = new EnumMap<>(Twin.class);
    private final Map<Twin, Instance> instances = new EnumMap<>(Twin.class);

    private TwinDrill(Scenario scenario, Network network, Servers servers) {
        this.scenario = scenario;
        this.network = network;
        this.servers = servers;
    }

    /** The arguments are the setup, the fault, the crew, the released jar, a folder for logs and a temporary one. The status is the verdict. */
    public static void main(String[] args) throws Exception {
        Scenario scenario = new Scenario(Setup.valueOf(args[0]), Fault.valueOf(args[1]), Crew.valueOf(args[2]));
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.WARN);
        Path scratch = Path.of(args[5]);
        Network network = new Network();
        List<Verdict> verdicts;
        try (Servers servers = new Servers(scenario, Files.createDirectories(scratch.resolve(scenario.toString())))) {
            verdicts = new TwinDrill(scenario, network, servers)
                    .play(new Launcher(Path.of(args[3]), scratch), Path.of(args[4]));
        }
        System.out.println(Verdict.HEADER);
        verdicts.forEach(System.out::println);
        System.exit(verdicts.stream().allMatch(Verdict::passes) ? 0 : 1);
    }

    private List<Verdict> play(Launcher launcher, Path logs) throws IOException, InterruptedException {
        openBooks();
        books.values().forEach(Books::prepare);
        network.spareOpenConnections();
        try {
            for (Twin twin : Twin.values()) {
                instances.put(twin, new Instance(twin, scenario, servers.urlOfApplication(twin), launcher, logs));
            }
            require("start", (twin, instance) -> twin != Twin.PLAIN || instance.hasBegun());
            Files.createFile(logs.resolve(STARTED));
            require("bill", (twin, instance) -> instance.allHaveBilled());
            if (scenario.setup() == Setup.TWO_INSTANCES) {
                startStandbys();
            }
            send(Command.HOLD_UNLIMITED);
            require(
                    "await the fault",
                    (twin, instance) -> instance.worksNotHeld(books.get(twin))
                            == Work.withTimeLimit().size());
            send(Command.HOLD_LIMITED);
            require("await the fault", (twin, instance) -> instance.worksNotHeld(books.get(twin)) == 0);
            servers.awaitStandby();
            long faultEndMillis = strike();
            awaitRecovery(faultEndMillis);
            return judge(faultEndMillis);
        } finally {
            instances.values().forEach(Instance::close);
        }
    }

    private void startStandbys() throws IOException, InterruptedException {
        int port = network.openSparedPort(servers.port());
        for (Twin twin : List.of(Twin.RELEASED, Twin.CURRENT)) {
            instances.get(twin).startStandby(servers.urlOfApplication(twin).replace(":" + servers.port(), ":" + port));
        }
        require("get a standby", (twin, instance) -> instance.isReady());
    }

    private void openBooks() {
        for (Twin twin : Twin.values()) {
            books.put(twin, new Books(scenario.setup().dialect(), servers.urlOfDrill(twin)));
        }
    }

    /** Returns when the fault ended, in milliseconds since the epoch. */
    private long strike() throws IOException, InterruptedException {
        Fault fault = scenario.fault();
        boolean serverCrashes = fault == Fault.RESTART || fault == Fault.FAILOVER;
        if (fault == Fault.FREEZE) {
            signal("STOP");
        } else if (fault != Fault.RESTART) {
            network.cut(servers.port());
        }
        if (serverCrashes) {
            servers.crash();
        } else {
            open(Gate.SHORT);
        }
        send(Command.GO_ON);
        Thread.sleep(fault.length.toMillis());
        if (fault == Fault.TWO_CUTS) {
            network.heal();
            Thread.sleep(BETWEEN_CUTS.toMillis());
            network.cut(servers.port());
            Thread.sleep(fault.length.toMillis());
        }
        long endMillis = System.currentTimeMillis();
        switch (fault) {
            case CUT_5, CUT_30, CUT_60, TWO_CUTS -> network.heal();
            case RESTART -> servers.startAgain();
            case FAILOVER -> servers.failOver(network);
            case FORGOTTEN -> network.healOnlyNewConnections();
            case FREEZE -> signal("CONT");
            case SHUTDOWN -> signal("TERM");
        }
        if (fault != Fault.SHUTDOWN) {
            send(Command.END_PAUSE);
        }
        if (!serverCrashes && fault != Fault.SHUTDOWN) {
            Thread.sleep(LONG_GATE_DELAY.toMillis());
            open(Gate.LONG);
        }
        return endMillis;
    }

    private void awaitRecovery(long faultEndMillis) throws IOException, InterruptedException {
        long deadline = faultEndMillis + HANG_LIMIT.toMillis();
        awaitAll(deadline, (twin, instance) -> {
            if (instance.allHaveRecovered(faultEndMillis)) {
                instance.close(); // leaves the processor to the other scenarios
            }
            return instance.hasEnded();
        });
        if (scenario.fault() == Fault.SHUTDOWN) {
            network.heal();
        }
        while (network.mayDeliverLate(servers.port()) && System.currentTimeMillis() < deadline) {
            Thread.sleep(2000);
        }
    }

    private List<Verdict> judge(long faultEndMillis) throws IOException {
        openBooks(); // a crash has ended the first sessions
        Prices prices = Prices.ofPage();
        List<Verdict> verdicts = new ArrayList<>();
        for (Work work : scenario.crew().works()) {
            Map<Twin, Outcome> outcomes = new EnumMap<>(Twin.class);
            instances.forEach((twin, instance) ->
                    outcomes.put(twin, instance.outcome(work, scenario.fault(), faultEndMillis, books.get(twin))));
            verdicts.add(new Verdict(scenario, work, outcomes, prices));
        }
        return verdicts;
    }

    /** Waits for a step before the fault. An earlier failure would count as the fault's, and could excuse one of this version. */
    private void require(String step, BiPredicate<Twin, Instance> condition) throws InterruptedException {
        boolean isReached = awaitAll(System.currentTimeMillis() + START_LIMIT.toMillis(), (twin, instance) -> {
            if (instance.hasEnded() || instance.count(Event.Kind.FAILED) > 0) {
                throw new IllegalStateException("A twin failed before the fault. See " + instance.process.log());
            }
            return condition.test(twin, instance);
        });
        if (!isReached) {
            throw new IllegalStateException("Some work did not " + step + " within " + START_LIMIT + ".");
        }
    }

    private boolean awaitAll(long deadlineMillis, BiPredicate<Twin, Instance> condition) throws InterruptedException {
        boolean all;
        do {
            Thread.sleep(1000);
            all = true;
            for (Twin twin : Twin.values()) {
                instances.get(twin).refresh();
                all &= condition.test(twin, instances.get(twin));
            }
        } while (!all && System.currentTimeMillis() < deadlineMillis);
        return all;
    }

    private void open(Gate gate) {
        books.values().forEach(each -> each.open(gate));
    }

    private void send(Command command) {
        instances.values().forEach(instance -> instance.process.order(command.name()));
    }

    private void signal(String signal) {
        instances.values().forEach(instance -> instance.process.signal(signal));
    }
}
