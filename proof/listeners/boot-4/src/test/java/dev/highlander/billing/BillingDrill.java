package dev.highlander.billing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.billing.BillingNode.Command;
import dev.highlander.billing.BillingNode.Event;
import dev.highlander.listeners.JmsBroker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Strikes the holder while all its works are about to commit. Each successor is the holder at the next fault. */
final class BillingDrill implements AutoCloseable {
    /** How long a fault lasts after the last takeover, unless all works bill again before, and the nightly job's row is free. */
    private static final Duration OBSERVATION = Duration.ofSeconds(5);

    enum Fault {
        KILL,
        FREEZE,
        DEAD_MACHINE,
        HEALING_CUT
    }

    /** The times from the fault to the takeover of one work, and from there to its first commit. A blocked work billed nothing until the fault was over. */
    record Recovery(String work, long takeoverMillis, long billingMillis, boolean isBlocked) {
        @Override
        public String toString() {
            return work + " " + takeoverMillis + " + " + (isBlocked ? "blocked" : billingMillis);
        }
    }

    /** {@code nightlyMillis} is how long the nightly job's row stayed locked after its takeover. ShedLock has no takeover between two runs. */
    record Outcome(
            Fault fault,
            List<String> doubleCharges,
            boolean hasHalted,
            List<Recovery> recoveries,
            OptionalLong nightlyMillis) {
        @Override
        public String toString() {
            return fault + ": " + doubleCharges.size() + " double charges " + doubleCharges + ", "
                    + (hasHalted ? "a halt" : "no halt")
                    + "; ms to takeover + to billing: "
                    + recoveries.stream().map(Recovery::toString).collect(Collectors.joining(", "))
                    + (nightlyMillis.isPresent()
                            ? "; ms from takeover to the nightly job's row: " + nightlyMillis.getAsLong()
                            : "");
        }
    }

    private final Contender contender;
    private final Database database;
    private final Path folder;
    private final String leaseSeconds;
    private final Books books;
    private final Optional<LockService.Running> locks;
    private final List<String> propertiesOfBroker = new ArrayList<>();
    private final List<Instance> instances = new ArrayList<>();

    private BillingDrill(Contender contender, Database database, LockService service, Path folder, String leaseSeconds)
            throws Exception {
        this.contender = contender;
        this.database = database;
        this.folder = folder;
        this.leaseSeconds = leaseSeconds;
        this.books = new Books(database);
        this.locks = service.start();
        JmsBroker broker = new JmsBroker();
        propertiesOfBroker.addAll(broker.properties());
        propertiesOfBroker.add("billing.queue=" + broker.backlog(10_000));
    }

    /** The arguments are the contender, the database, the lock service, the logs' folder, the lease in seconds, and the least number of faults. */
    @SuppressWarnings("CatchAndPrintStackTrace")
    public static void main(String[] args) {
        int status = 1;
        try {
            Wire.prepareNetwork();
            Contender contender = Contender.valueOf(args[0]);
            try (var drill = new BillingDrill(
                    contender, Database.valueOf(args[1]), LockService.valueOf(args[2]), Path.of(args[3]), args[4])) {
                judge(contender, drill.run(Math.max(Fault.values().length, Integer.parseInt(args[5]))));
            }
            status = 0;
        } catch (Exception | AssertionError e) {
            e.printStackTrace();
        } finally {
            System.exit(status); // also ends the broker
        }
    }

    /** The other contenders must show the harms, or the faults would prove nothing. */
    private static void judge(Contender contender, List<Outcome> outcomes) {
        if (contender == Contender.DEFAULTS) {
            assertThat(outcomes).allSatisfy(outcome -> {
                assertThat(outcome.doubleCharges()).isEmpty();
                assertThat(outcome.recoveries()).noneMatch(Recovery::isBlocked);
                assertThat(outcome.nightlyMillis().orElseThrow()).isLessThan(2000);
            });
        } else {
            // Without the fence, a node that has reconnected may still end its sessions before their late commits
            // arrive.
            if (contender == Contender.SHEDLOCK) {
                assertThat(outcomes)
                        .anyMatch(outcome -> !outcome.doubleCharges().isEmpty());
            }
            assertThat(outcomes)
                    .filteredOn(outcome -> outcome.fault() == Fault.DEAD_MACHINE)
                    .flatMap(Outcome::recoveries)
                    .anyMatch(Recovery::isBlocked);
        }
    }

    private List<Outcome> run(int faults) throws IOException {
        List<Outcome> outcomes = new ArrayList<>();
        Instance holder = start();
        letContend(holder);
        awaitBilling(holder);
        for (int i = 0; i < faults; i++) {
            Instance successor = start();
            Outcome outcome = drill(Fault.values()[i % Fault.values().length], holder, successor);
            System.out.println(contender + " on " + database + ", " + outcome);
            outcomes.add(outcome);
            holder = successor;
        }
        assertThat(books.skippedOrders()).as("skipped orders").isZero();
        return outcomes;
    }

    private Instance start() throws IOException {
        String name = "node" + instances.size();
        Wire wire = Wire.to(books.server.port(), instances.size());
        List<String> arguments =
                new ArrayList<>(List.of(contender.name(), name, database.urlOfApplication(wire.port()), leaseSeconds));
        arguments.addAll(propertiesOfBroker);
        if (locks.isPresent()) {
            arguments.add("highlander.url="
                    + locks.get().url().apply(wire.alsoTo(locks.get().server().port())));
        }
        Instance instance = Instance.start(name, wire, arguments, folder);
        instances.add(instance);
        instance.awaitAllWorks(Event.READY);
        return instance;
    }

    /** ShedLock's instances take turns, so the successor must stay out until the holder is in all its transactions. */
    private void letContend(Instance instance) {
        if (contender == Contender.SHEDLOCK) {
            instance.send(Command.SCHEDULE_WITH_SHEDLOCK);
        }
    }

    private Outcome drill(Fault fault, Instance holder, Instance successor) throws IOException {
        List<String> earlierDoubles = books.doubleCharges();
        boolean hasNightlyJob = contender != Contender.SHEDLOCK;
        if (hasNightlyJob) {
            holder.awaitTimeOf(Event.TOOK_OVER, Clerk.NIGHTLY);
            holder.send(Command.CLOSE_THE_DAY);
            holder.awaitTimeOf(Event.IN_TRANSACTION, Clerk.NIGHTLY);
        }
        CompletableFuture<Long> customer = books.visitAccount();
        holder.send(Command.STALL_PARTNER);
        holder.awaitAllWorks(Event.IN_TRANSACTION);
        assertThat(holder.timesOf(Event.STOPPED))
                .as("terms that ended without a fault; a busy machine needs -Ddrills.lease")
                .isEmpty();
        long struckAt = System.currentTimeMillis();
        strike(fault, holder);
        letContend(successor);
        successor.awaitAllWorks(Event.TOOK_OVER);
        long nightlyTakeover = hasNightlyJob ? successor.awaitTimeOf(Event.TOOK_OVER, Clerk.NIGHTLY) : 0;
        long observedUntil = System.currentTimeMillis() + OBSERVATION.toMillis();
        await().atMost(Instance.TIMEOUT)
                .until(() -> (billsAll(successor) && customer.isDone()) || System.currentTimeMillis() > observedUntil);

        Map<String, Long> duringFault = books.firstCommitsOf(successor.name());
        boolean hasHalted = false;
        if (fault == Fault.FREEZE || fault == Fault.HEALING_CUT) {
            bringBack(holder, successor);
            hasHalted = !holder.process().isAlive();
        }
        holder.close();
        holder.wire().heal();
        await().atMost(Instance.TIMEOUT).until(holder.wire()::isDrained);
        awaitBilling(successor);

        Map<String, Long> takeovers = successor.timesOf(Event.TOOK_OVER);
        Map<String, Long> commits = books.firstCommitsOf(successor.name());
        List<Recovery> recoveries = Clerk.WORKS.stream()
                .map(work -> new Recovery(
                        work,
                        takeovers.get(work) - struckAt,
                        commits.get(work) - takeovers.get(work),
                        !duringFault.containsKey(work)))
                .toList();
        long servedAt = customer.orTimeout(Instance.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
        OptionalLong nightlyMillis =
                hasNightlyJob ? OptionalLong.of(Math.max(0, servedAt - nightlyTakeover)) : OptionalLong.empty();
        List<String> doubles = new ArrayList<>(books.doubleCharges());
        earlierDoubles.forEach(doubles::remove);
        return new Outcome(fault, doubles, hasHalted, recoveries, nightlyMillis);
    }

    private static void strike(Fault fault, Instance holder) throws IOException {
        switch (fault) {
            case KILL -> holder.process().signal("KILL");
            case FREEZE -> {
                holder.process().signal("STOP");
                holder.send(Command.RESUME_PARTNER);
            }
            case DEAD_MACHINE -> {
                holder.wire().cut();
                holder.process().signal("KILL");
            }
            case HEALING_CUT -> {
                holder.wire().cut();
                holder.send(Command.RESUME_PARTNER);
            }
        }
    }

    /** Ends a freeze or a cut, and waits until the old holder has stopped its work or has halted. Under ShedLock, it does neither. */
    private void bringBack(Instance holder, Instance successor) throws IOException {
        holder.wire().heal();
        if (holder.process().isAlive()) {
            holder.process().signal("CONT");
        }
        awaitBilling(successor);
        await().atMost(Instance.TIMEOUT).until(holder.wire()::isDrained);
        // The two seconds let a late commit arrive.
        await().atMost(Instance.TIMEOUT)
                .during(Duration.ofSeconds(2))
                .until(() -> contender == Contender.SHEDLOCK
                        || !holder.process().isAlive()
                        || holder.allWorksHad(Event.STOPPED));
    }

    private boolean billsAll(Instance instance) {
        return books.firstCommitsOf(instance.name()).keySet().containsAll(Clerk.WORKS);
    }

    private void awaitBilling(Instance instance) {
        await("charges of " + instance.process().log()).atMost(Instance.TIMEOUT).until(() -> billsAll(instance));
    }

    @Override
    public void close() {
        instances.forEach(Instance::close);
        books.close();
        locks.ifPresent(each -> each.server().close());
    }
}
