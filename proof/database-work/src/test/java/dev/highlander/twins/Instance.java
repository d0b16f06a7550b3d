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
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/** A running {@link TwinApplication}, and the events that it had printed at the last {@link #refresh()}. */
final class Instance {
    final NodeProcess process;
    private final Set<Work> works;
    private List<Event> events = List.of();
    private OptionalLong endMillis = OptionalLong.empty();

    Instance(Twin twin, Scenario scenario, String url, Launcher launcher, Path logs) {
        List<String> arguments = new ArrayList<>(List.of(
                twin.name(), scenario.setup().name(), scenario.crew().name(), "--spring.datasource.url=" + url));
        arguments.addAll(scenario.setup().arguments());
        this.works = scenario.crew().works();
        this.process = NodeProcess.start(
                Names.of(twin), logs.resolve(Names.of(twin) + ".out"), launcher.command(twin, arguments));
    }

    void refresh() {
        if (endMillis.isPresent()) {
            return;
        }
        if (!process.isAlive()) {
            endMillis = OptionalLong.of(System.currentTimeMillis());
        }
        try (var lines = Files.lines(process.log(), StandardCharsets.ISO_8859_1)) {
            events = lines.flatMap(line -> Event.parse(line).stream()).toList();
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
