package dev.highlander.cli.report;

import dev.highlander.internal.job.schedule.Outlast;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.internal.supervisor.WorkKind;
import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Lease;
import dev.highlander.spi.Explanation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The table of {@code explain} that compares a loop or command with a component and a job's run, which have the graces of Java. */
final class WorkTimes {
    /**
     * One kind of work.
     *
     * @param afterGrace the time that a shutdown may take between the grace and the release
     * @param haltDelay the part of {@code reserved} that is for the stop. A run uses its reservation before it is told to stop
     */
    private record Column(
            String id,
            Duration grace,
            Duration afterGrace,
            Duration graceOnLoss,
            Duration reserved,
            Duration haltDelay) {}

    private record Row(String id, String title, Function<Column, Optional<Duration>> time) {}

    private final Guarantee guarantee;
    private final List<Column> columns;

    WorkTimes(Explanation texts, Duration scripts, Optional<Duration> outlast) {
        guarantee = texts.guarantee();
        Lease lease = guarantee.lease().orElse(Lease.DEFAULT);
        Duration reservable = texts.harmlessOutage().isPresent() ? new Outlast(outlast, lease).length() : Duration.ZERO;
        Duration ofRun = Duration.ofNanos(WorkKind.JOB.grace.nanos());
        columns = List.of(
                new Column(
                        "loop",
                        texts.stop().grace(),
                        scripts,
                        texts.stop().graceOnLoss(lease),
                        Duration.ZERO,
                        Duration.ZERO),
                component(lease, reservable),
                new Column(
                        "run", ofRun, WorkKind.JOB.cleanUp, min(ofRun, stopBudget(lease)), reservable, Duration.ZERO));
    }

    private static Column component(Lease lease, Duration reservable) {
        Duration grace = Duration.ofNanos(WorkKind.COMPONENT.grace.nanos());
        Duration outageGrace = WorkKind.COMPONENT.outageGrace;
        Duration reserved = outageGrace.toNanos() > lease.stopBudget()
                ? min(Collections.max(List.of(outageGrace, lease.length())), reservable)
                : Duration.ZERO;
        Duration onLoss = reserved.isZero() ? min(grace, stopBudget(lease)) : min(outageGrace, reserved);
        return new Column("component", grace, Duration.ZERO, onLoss, reserved, reserved);
    }

    private static Duration stopBudget(Lease lease) {
        return Duration.ofNanos(lease.stopBudget());
    }

    private static Duration min(Duration one, Duration other) {
        return Collections.min(List.of(one, other));
    }

    private List<Row> rows() {
        Optional<Duration> budget = guarantee.lease().map(WorkTimes::stopBudget);
        Optional<Duration> halt = budget.filter(_ -> guarantee.neverTwo());
        Duration release = guarantee.lease().map(Lease::length).orElse(Duration.ZERO);
        return List.of(
                new Row("crashMillis", "Takeover after a kill", it -> takeover(Mishap.CRASH, it)),
                new Row("hangMillis", "Takeover after a freeze", it -> takeover(Mishap.HANG, it)),
                new Row("graceMillis", "Grace in a shutdown", it -> Optional.of(it.grace)),
                new Row("graceOnLossMillis", "Time to stop after a lost key", it -> budget.map(_ -> it.graceOnLoss)),
                new Row("haltMillis", "The JVM halts if that stop takes", it -> halt.map(it.haltDelay::plus)),
                new Row(
                        "longestStopMillis",
                        "Termination period",
                        it -> Optional.of(it.grace.plus(it.afterGrace).plus(release))));
    }

    private Optional<Duration> takeover(Mishap mishap, Column work) {
        return guarantee.bounds().takeoverAfter(mishap).map(Reservation.waitingTime(work.reserved)::plus);
    }

    List<String> lines() {
        List<List<String>> table = new ArrayList<>();
        for (Row row : rows()) {
            List<String> cells = new ArrayList<>(List.of(row.title));
            columns.forEach(work ->
                    cells.add(row.time.apply(work).map(Explanation::atMost).orElse("-")));
            table.add(cells);
        }
        List<String> header = List.of("", "loop or command", "component", "run of a job");
        return (StatusText.aligned(header, table.stream()) + """

        Allow at least the termination period in terminationGracePeriodSeconds or TimeoutStopSec, and 90 s for an agent.
        --grace, --takeover-within and --stop-within apply only to the first column. The others have the default graces of Java.
        Spring's listener methods and flows are components.""").lines().toList();
    }

    Map<String, Map<String, Optional<Long>>> json() {
        Map<String, Map<String, Optional<Long>>> json = new LinkedHashMap<>();
        for (Column work : columns) {
            Map<String, Optional<Long>> times = new LinkedHashMap<>();
            rows().forEach(row -> times.put(row.id, row.time.apply(work).map(Duration::toMillis)));
            json.put(work.id, times);
        }
        return json;
    }
}
