package dev.highlander.billing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.billing.BillingNode.Command;
import dev.highlander.billing.BillingNode.Event;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
            Fault fault, int doubleCharges, boolean hasHalted, List<Recovery> recoveries, OptionalLong nightlyMillis) {
        @Override
        public String toString() {
            return fault + ": " + doubleCharges + " double charges, " + (hasHalted ? "a halt" : "no halt")
                    + "; ms to takeover + to billing: "
                    + recoveries.stream().map(Recovery::toString).collect(Collectors.joining(", "))
                    + (nightlyMillis.isPresent()
                            ? "; ms from takeover to the nightly job's row: " + nightlyMillis.getAsLong()
                            : "");
        }
    }

    private final Contender contender;
    private final Path folder;
    private final Books books = new Books();
    private final List<Instance> instances = new ArrayList<>();

    BillingDrill(Contender contender) throws IOException {
        this.contender = contender;
        this.folder = Files.createTempDirectory(
                Files.createDirectories(Path.of("target", "drills")), "billing-" + contender + "-");
    }

    List<Outcome> run(int faults) throws IOException {
        List<Outcome> outcomes = new ArrayList<>();
        Instance holder = start();
        letContend(holder);
        awaitBilling(holder);
        for (int i = 0; i < faults; i++) {
            Instance successor = start();
            Outcome outcome = drill(Fault.values()[i % Fault.values().length], holder, successor);
            System.out.println(contender + ", " + outcome);
            outcomes.add(outcome);
            holder = successor;
        }
        assertThat(books.skippedOrders()).as("skipped orders").isZero();
        return outcomes;
    }

    private Instance start() {
        Instance instance = Instance.start(contender, "node" + instances.size(), books.server, folder);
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
        int earlierDoubles = books.doubleCharges();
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
        return new Outcome(fault, books.doubleCharges() - earlierDoubles, hasHalted, recoveries, nightlyMillis);
    }

    private static void strike(Fault fault, Instance holder) {
        switch (fault) {
            case KILL -> holder.process().signal("KILL");
            case FREEZE -> {
                holder.process().signal("STOP");
                holder.send(Command.RESUME_PARTNER);
            }
            case DEAD_MACHINE -> {
                holder.wire().silence(true, true);
                holder.process().signal("KILL");
            }
            case HEALING_CUT -> {
                holder.wire().silence(true, true);
                holder.send(Command.RESUME_PARTNER);
            }
        }
    }

    /** Ends a freeze or a cut, and waits until the old holder has stopped its work or has halted. Under ShedLock, it does neither. */
    private void bringBack(Instance holder, Instance successor) {
        holder.wire().heal();
        if (holder.process().isAlive()) {
            holder.process().signal("CONT");
        }
        awaitBilling(successor);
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
    }
}
