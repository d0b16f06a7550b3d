package dev.highlander.twins;

import dev.highlander.WhenStuck;
import dev.highlander.drills.NodeProcess;
import dev.highlander.twins.Event.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiFunction;

/** A running {@link TwinApplication}, perhaps with a standby, and the events that they had printed at the last {@link #refresh()}. */
final class Instance {
    final NodeProcess process;
    private final Set<Work> works;
    private final BiFunction<String, String, NodeProcess> starter;
    private final List<NodeProcess> processes = new ArrayList<>();
    private List<Event> events = List.of();
    private OptionalLong endMillis = OptionalLong.empty();

    Instance(Twin twin, Scenario scenario, String url, Launcher launcher, Path logs) {
        this.works = scenario.crew().works();
        this.starter = (suffix, itsUrl) -> {
            List<String> arguments = new ArrayList<>(List.of(
                    twin.name(), scenario.setup().name(), scenario.crew().name(), "--spring.datasource.url=" + itsUrl));
            arguments.addAll(scenario.setup().arguments());
            String name = Names.of(twin) + suffix;
            return NodeProcess.start(name, logs.resolve(name + ".out"), launcher.command(twin, arguments));
        };
        this.process = starter.apply("", url);
        processes.add(process);
    }

    void startStandby(String url) {
        processes.add(starter.apply("-standby", url));
    }

    boolean isReady() {
        return processes.stream().allMatch(each -> linesOf(each).contains(TwinApplication.READY));
    }

    void close() {
        processes.forEach(NodeProcess::close);
    }

    void refresh() {
        if (endMillis.isPresent()) {
            return;
        }
        if (!process.isAlive()) {
            endMillis = OptionalLong.of(System.currentTimeMillis());
        }
        events = processes.stream()
                .flatMap(each -> linesOf(each).stream())
                .flatMap(line -> Event.parse(line).stream())
                .sorted(Comparator.comparingLong(Event::epochMillis))
                .toList();
    }

    private static List<String> linesOf(NodeProcess process) {
        try {
            return Files.readAllLines(process.log(), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean hasEnded() {
        return endMillis.isPresent();
    }

    boolean hasBegun() {
        return !events.isEmpty();
    }

    boolean allHaveBilled() {
        return works.stream().noneMatch(work -> events(Kind.BILLED, work, 0).isEmpty());
    }

    long worksNotHeld(Books books) {
        return works.size() - count(Kind.AWAITS_FAULT) - books.statementsAtGates();
    }

    long count(Kind kind) {
        return events.stream().filter(event -> event.kind() == kind).count();
    }

    boolean allHaveRecovered(long sinceMillis) {
        return works.stream().allMatch(work -> recoveryMillis(work, sinceMillis).isPresent());
    }

    Outcome outcome(Work work, Fault fault, long faultEndMillis, Books books) {
        long lastOrder = events(Kind.BILLED, work, 0).stream()
                .mapToLong(event -> Long.parseLong(event.detail()))
                .max()
                .orElseThrow();
        boolean isShutdown = fault == Fault.SHUTDOWN;
        OptionalLong recovery = isShutdown ? endMillis : recoveryMillis(work, faultEndMillis);
        return new Outcome(
                books.doubleRows(work),
                books.missingRows(work, lastOrder),
                // In a shutdown no call gets its answer, whether or not the JVM lives long enough to say so.
                isShutdown ? 1 : events(Kind.FAILED, work, 0).size(),
                hasEnded() && process.exitCode() == WhenStuck.EXIT_STATUS,
                recovery.stream()
                        .map(millis -> (millis - faultEndMillis) / 1000)
                        .findAny());
    }

    /** When the work first billed again. That counts only once a new run has followed. */
    private OptionalLong recoveryMillis(Work work, long sinceMillis) {
        List<Event> billed = events(Kind.BILLED, work, sinceMillis);
        return billed.size() > Clerk.ORDERS_PER_RUN
                ? OptionalLong.of(billed.get(0).epochMillis())
                : OptionalLong.empty();
    }

    private List<Event> events(Kind kind, Work work, long sinceMillis) {
        return events.stream()
                .filter(event -> event.kind() == kind && event.work() == work && event.epochMillis() >= sinceMillis)
                .toList();
    }
}
