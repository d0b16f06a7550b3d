package dev.highlander.demo;

import dev.highlander.demo.Paper.Ink;
import dev.highlander.drills.Listener;
import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.Line;
import dev.highlander.drills.judge.Marker;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Tells what happens while it happens: who runs the loop, what is done to whom, how long nobody ran it. */
final class Narrator implements Listener {
    private final Paper paper;
    private final Map<String, Integer> steps = new TreeMap<>();
    private final Set<String> contending = new TreeSet<>();
    private final Set<String> running = new TreeSet<>();
    private OptionalLong faultAt = OptionalLong.empty();

    Narrator(Paper paper) {
        this.paper = paper;
    }

    @Override
    public synchronized void wrote(String process, Line line) {
        switch (line.kind()) {
            case READY -> {
                if (contending.add(process)) {
                    paper.line(line.at(), Ink.FAINT, process + " is connected");
                }
            }
            case UNREADY -> {
                if (contending.remove(process)) {
                    paper.line(line.at(), Ink.FAINT, process + " has lost its connection to the database");
                }
            }
            case START -> started(process, line);
            case RUN -> steps.merge(process, 1, Integer::sum);
            // These lines are of a command's guard, or come right before a STOP.
            case RELEASED, GRANTED, STARTING, STOPPING -> {}
            case STOP -> {
                running.remove(process);
                paper.line(line.at(), Ink.PLAIN, process + " has stopped the loop");
            }
        }
    }

    private void started(String process, Line line) {
        running.add(process);
        String after = faultAt.isPresent() ? ", " + seconds(line.at() - faultAt.getAsLong()) + " after the fault" : "";
        faultAt = OptionalLong.empty();
        paper.line(line.at(), Ink.LOUD, process + " starts the loop with token " + line.token() + after);
    }

    @Override
    public synchronized void did(Marker marker) {
        String process = marker.process();
        switch (marker.what()) {
            case FAULT -> {
                faultAt = OptionalLong.of(marker.at());
                paper.text(Ink.PLAIN, "");
                paper.line(marker.at(), Ink.BAD, "! " + told(marker.fault(), process));
            }
            case FROZEN -> {}
            case RESUMED -> paper.line(marker.at(), Ink.BAD, "! " + process + " wakes up from its freeze");
            case HEALED -> paper.line(marker.at(), Ink.BAD, "! the network of " + process + " works again");
            case DEAD -> {
                running.remove(process);
                contending.remove(process);
                paper.line(marker.at(), Ink.FAINT, process + " has ended. The demo starts a new node in its place");
            }
        }
    }

    private static String told(Fault fault, String process) {
        return switch (fault) {
            case SIGTERM -> process + " is shut down (SIGTERM), as in a deployment";
            case SIGKILL, SIGKILL_GROUP -> process + " is killed (SIGKILL), as in a crash";
            case FREEZE_AND_SIGKILL -> process + " is frozen (SIGSTOP), then killed";
            case FORGED_DEATH -> process + " is cut off, and looks dead to the others";
            case FREEZE_NODE, FREEZE_GROUP, FREEZE_SHORT ->
                process + " is frozen (SIGSTOP), as in a long garbage collection";
            case SILENCE, SILENCE_TO_SERVER, SILENCE_FROM_SERVER ->
                process + " is cut off from the database: the network drops its packets";
            case TERMINATE_BACKEND -> "the database closes the connection of " + process + " (pg_terminate_backend)";
            case RESTART_FAST -> "the database is restarted";
            case RESTART_IMMEDIATE -> "the database goes down and restarts, so all nodes lose their connections";
            case CRASH -> "the database crashes (SIGKILL)";
            case PROMOTION, PROMOTION_LOST_TAIL -> "a standby takes the database's place";
            default -> fault.toString();
        };
    }

    /** The last second's work. */
    synchronized void tick() {
        if (steps.isEmpty()) {
            paper.line(Ink.FAINT, "  ..........  no node runs the loop" + why());
        } else {
            boolean two = steps.keySet().stream().filter(running::contains).count() > 1;
            steps.forEach((process, count) -> paper.line(
                    two ? Ink.BAD : Ink.GOOD,
                    "  " + "#".repeat(Math.max(1, Math.min(10, count / 20)))
                            + " ".repeat(10 - Math.max(1, Math.min(10, count / 20))) + "  " + process + " took "
                            + count + " steps in the past second"
                            + (two && running.contains(process) ? "   <-- TWO AT ONCE" : "")));
        }
        steps.clear();
    }

    private String why() {
        return contending.isEmpty()
                ? ": none is connected to the database"
                : ": waiting, in case an earlier loop is still running";
    }

    static String seconds(long nanos) {
        return nanos < 1_000_000_000L ? nanos / 1_000_000 + " ms" : String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
    }
}
