package dev.highlander.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.State;
import dev.highlander.internal.singleton.SingletonMachine.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** What every event does in every state; what has no commands does nothing. */
class SingletonMachineCellsTest {
    /** Reached at time zero, but STUCK, which is reached at 6 s; the lease ends 10 s later, at 15 s when stuck. */
    private static final String CELLS = """
            STANDBY  Wake                -> STANDBY:
            STANDBY  Granted             -> SETTLING: SETTLING GRANTED
            STANDBY  Startable           -> STANDBY:
            STANDBY  Lost                -> STANDBY:
            STANDBY  ReservationUnneeded -> STANDBY:
            STANDBY  Started             -> STANDBY:
            STANDBY  Ended               -> STANDBY:
            STANDBY  FoundStuck          -> STANDBY:
            STANDBY  ChildStateUnknown   -> STANDBY:
            STANDBY  StopRequestFailed   -> STANDBY:
            STANDBY  Dying               -> STANDBY:
            STANDBY  Close               -> CLOSED: withdraw, CLOSED CLOSED, over STOPPED
            STANDBY  Hurry               -> STANDBY:
            STANDBY  Progressed          -> STANDBY:
            STANDBY  StepDown            -> STANDBY: withdraw
            STANDBY  Standstill          -> STANDBY: withdraw
            STANDBY  Deferral            -> STANDBY: withdraw

            SETTLING Wake                -> SETTLING:
            SETTLING Granted             -> SETTLING:
            SETTLING Startable           -> STARTING: STARTING SETTLED, start
            SETTLING Lost                -> STANDBY: release, STANDBY DISCONNECTED
            SETTLING ReservationUnneeded -> SETTLING:
            SETTLING Started             -> SETTLING:
            SETTLING Ended               -> SETTLING:
            SETTLING FoundStuck          -> SETTLING:
            SETTLING ChildStateUnknown   -> SETTLING:
            SETTLING StopRequestFailed   -> SETTLING:
            SETTLING Dying               -> SETTLING:
            SETTLING Close               -> CLOSED: withdraw, release, CLOSED CLOSED, over STOPPED
            SETTLING Hurry               -> SETTLING:
            SETTLING Progressed          -> SETTLING:
            SETTLING StepDown            -> STANDBY: withdraw, release, STANDBY STEPPED_DOWN
            SETTLING Standstill          -> STANDBY: withdraw, release, STANDBY STEPPED_DOWN
            SETTLING Deferral            -> STANDBY: withdraw, release, STANDBY STEPPED_DOWN

            STARTING Wake                -> STARTING:
            STARTING Granted             -> STARTING:
            STARTING Startable           -> STARTING:
            STARTING Lost                -> STOPPING: STOPPING DISCONNECTED, stop LOST 2.4s
            STARTING ReservationUnneeded -> STOPPING: STOPPING STOPPED, stop YIELDED 5.0s
            STARTING Started             -> RUNNING: RUNNING STARTED
            STARTING Ended               -> CLOSED: withdraw, release, CLOSED COMPLETED, over COMPLETED
            STARTING FoundStuck          -> STARTING:
            STARTING ChildStateUnknown   -> STOPPING: STOPPING FAILED, kill SHUTDOWN
            STARTING StopRequestFailed   -> STARTING:
            STARTING Dying               -> STOPPING: STOPPING FAILED, stop SHUTDOWN 5.0s
            STARTING Close               -> STOPPING: STOPPING CLOSED, stop SHUTDOWN 5.0s
            STARTING Hurry               -> STARTING:
            STARTING Progressed          -> STARTING:
            STARTING StepDown            -> STOPPING: STOPPING STEPPED_DOWN, stop YIELDED 5.0s
            STARTING Standstill          -> STOPPING: STOPPING STEPPED_DOWN, stop YIELDED 5.0s
            STARTING Deferral            -> STARTING:

            RUNNING  Wake                -> RUNNING:
            RUNNING  Granted             -> RUNNING:
            RUNNING  Startable           -> RUNNING:
            RUNNING  Lost                -> STOPPING: STOPPING DISCONNECTED, stop LOST 2.4s
            RUNNING  ReservationUnneeded -> STOPPING: STOPPING STOPPED, stop YIELDED 5.0s
            RUNNING  Started             -> RUNNING:
            RUNNING  Ended               -> CLOSED: withdraw, release, CLOSED COMPLETED, over COMPLETED
            RUNNING  FoundStuck          -> RUNNING:
            RUNNING  ChildStateUnknown   -> STOPPING: STOPPING FAILED, kill SHUTDOWN
            RUNNING  StopRequestFailed   -> RUNNING:
            RUNNING  Dying               -> STOPPING: STOPPING FAILED, stop SHUTDOWN 5.0s
            RUNNING  Close               -> STOPPING: STOPPING CLOSED, stop SHUTDOWN 5.0s
            RUNNING  Hurry               -> RUNNING:
            RUNNING  Progressed          -> RUNNING:
            RUNNING  StepDown            -> STOPPING: STOPPING STEPPED_DOWN, stop YIELDED 5.0s
            RUNNING  Standstill          -> STOPPING: STOPPING STEPPED_DOWN, stop YIELDED 5.0s
            RUNNING  Deferral            -> RUNNING:

            STOPPING Wake                -> STOPPING:
            STOPPING Granted             -> STOPPING:
            STOPPING Startable           -> STOPPING:
            STOPPING Lost                -> STOPPING: stop SHUTDOWN 2.4s
            STOPPING ReservationUnneeded -> STOPPING:
            STOPPING Started             -> STOPPING:
            STOPPING Ended               -> CLOSED: withdraw, release, CLOSED STOPPED, over COMPLETED
            STOPPING FoundStuck          -> STOPPING: kill SHUTDOWN
            STOPPING ChildStateUnknown   -> STOPPING: kill SHUTDOWN
            STOPPING StopRequestFailed   -> STOPPING: kill SHUTDOWN
            STOPPING Dying               -> STOPPING:
            STOPPING Close               -> STOPPING:
            STOPPING Hurry               -> STOPPING: stop SHUTDOWN 1.5s
            STOPPING Progressed          -> STOPPING:
            STOPPING StepDown            -> STOPPING:
            STOPPING Standstill          -> STOPPING:
            STOPPING Deferral            -> STOPPING:

            STUCK    Wake                -> STUCK:
            STUCK    Granted             -> STUCK:
            STUCK    Startable           -> STUCK:
            STUCK    Lost                -> STUCK: stuck lost halting
            STUCK    ReservationUnneeded -> STUCK:
            STUCK    Started             -> STUCK:
            STUCK    Ended               -> CLOSED: withdraw, release, CLOSED STOPPED, over COMPLETED
            STUCK    FoundStuck          -> STUCK:
            STUCK    ChildStateUnknown   -> STUCK:
            STUCK    StopRequestFailed   -> STUCK:
            STUCK    Dying               -> STUCK:
            STUCK    Close               -> STUCK:
            STUCK    Hurry               -> STUCK:
            STUCK    Progressed          -> STUCK:
            STUCK    StepDown            -> STUCK:
            STUCK    Standstill          -> STUCK:
            STUCK    Deferral            -> STUCK:

            CLOSED   Wake                -> CLOSED:
            CLOSED   Granted             -> CLOSED: release
            CLOSED   Startable           -> CLOSED:
            CLOSED   Lost                -> CLOSED:
            CLOSED   ReservationUnneeded -> CLOSED:
            CLOSED   Started             -> CLOSED:
            CLOSED   Ended               -> CLOSED:
            CLOSED   FoundStuck          -> CLOSED:
            CLOSED   ChildStateUnknown   -> CLOSED:
            CLOSED   StopRequestFailed   -> CLOSED:
            CLOSED   Dying               -> CLOSED:
            CLOSED   Close               -> CLOSED:
            CLOSED   Hurry               -> CLOSED:
            CLOSED   Progressed          -> CLOSED:
            CLOSED   StepDown            -> CLOSED:
            CLOSED   Standstill          -> CLOSED:
            CLOSED   Deferral            -> CLOSED:
            """;

    private record Cell(State state, String event, State next, String commands) {
        private static final Pattern LINE = Pattern.compile("(\\w+) +(\\w+) +-> (\\w+):(.*)");

        static Cell parse(String line) {
            Matcher parts = LINE.matcher(line);
            assertThat(parts.matches()).as(line).isTrue();
            return new Cell(
                    State.valueOf(parts.group(1)),
                    parts.group(2),
                    State.valueOf(parts.group(3)),
                    parts.group(4).trim());
        }

        String name() {
            return state + " on " + event;
        }
    }

    private static List<Cell> cells() {
        return CELLS.lines().filter(line -> !line.isBlank()).map(Cell::parse).toList();
    }

    @Test
    void every_event_is_answered_in_every_state() {
        List<String> all = new ArrayList<>();
        for (State state : State.values()) {
            for (Class<?> event : kindsOf(Event.class)) {
                all.add(state + " on " + event.getSimpleName());
            }
        }
        assertThat(cells()).extracting(Cell::name).containsExactlyInAnyOrderElementsOf(all);
    }

    @TestFactory
    Stream<DynamicTest> anEventDoesWhatItShouldOrNothing() {
        return cells().stream()
                .map(cell -> DynamicTest.dynamicTest(cell.name(), () -> {
                    MachineBench bench = MachineBench.plain().in(cell.state);
                    assertThat(bench.state()).isEqualTo(cell.state);
                    assertThat(bench.on(event(cell.event))).isEqualTo(cell.commands);
                    assertThat(bench.state()).isEqualTo(cell.next);
                }));
    }

    private static List<Class<?>> kindsOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses())
                        .flatMap(each -> kindsOf(each).stream())
                        .toList()
                : List.of(type);
    }

    private static Event event(String name) {
        Event event = switch (name) {
            case "Wake" -> MachineBench.TICK;
            case "Granted" -> MachineBench.GRANTED;
            case "Startable" -> MachineBench.STARTABLE;
            case "Lost" -> MachineBench.LOST;
            case "ReservationUnneeded" -> new Event.ReservationUnneeded();
            case "Hurry" -> new Event.Hurry();
            case "Started" -> MachineBench.STARTED;
            case "Ended" -> MachineBench.ENDED;
            case "FoundStuck" -> new Event.FoundStuck();
            case "ChildStateUnknown" -> new Event.ChildStateUnknown(new IllegalStateException("broken"));
            case "Dying" -> new Event.Dying(new IllegalStateException("dead"));
            case "StopRequestFailed" -> new Event.StopRequestFailed();
            case "Progressed" -> new Event.Progressed(0);
            case "Close" -> MachineBench.CLOSE;
            case "StepDown" -> MachineBench.stepDown(60);
            case "Standstill" -> new Event.Standstill(true);
            case "Deferral" -> new Event.Deferral(Long.MAX_VALUE);
            default -> throw new AssertionError(name);
        };
        assertThat(kindsOf(Event.class)).contains(event.getClass());
        return event;
    }
}
