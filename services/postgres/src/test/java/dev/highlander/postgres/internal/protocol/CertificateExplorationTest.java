package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.internal.lifeline.Certificates;
import dev.highlander.internal.lifeline.Certificates.Action;
import dev.highlander.internal.lifeline.Certificates.Event;
import dev.highlander.internal.lifeline.LifelineProof;
import dev.highlander.internal.lifeline.ListenAddress;
import dev.highlander.internal.lifeline.ProcessInstanceId;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The real {@link Certificates} in every order of what can happen to what they ask for, so many steps deep: two processes,
 * the second of which takes the address of the first when that is dead; connections that are made, answered by who lives
 * there, ended by a death, by their listener, or by somebody between; refused where nobody listens; and time. A run must
 * never be found dead whose process lives.
 *
 * <p>There are two worlds, since two things are trusted and either is to be enough. In one, refusals are forged for the
 * living, by a firewall or another machine that has the address now, and a listener closes only connections on which it has
 * not answered within a lease, as a full one does. In the other nobody forges, and listeners hang up as they like.
 *
 * <p>A machine is never copied: a new one goes through the shortest history that led to a state.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES) // of work alone, seconds; but machines are busy
@Tag("thorough")
class CertificateExplorationTest {
    private static final int STEPS = Integer.getInteger("cert.steps", 8);
    private static final long LEASE = 10;
    private static final long STEP = LEASE / 5;

    private static final ListenAddress AT = ListenAddress.parse("10.0.0.1:7000");
    private static final InetSocketAddress HERE = new InetSocketAddress("10.0.0.9", 40_000);
    private static final List<Announcement> RUNS = List.of(
            new Announcement(ProcessInstanceId.parse("0000000000000000000000000000000a"), AT),
            new Announcement(ProcessInstanceId.parse("0000000000000000000000000000000b"), AT));

    /** The answer of each process. All challenges are equal here. */
    private static final List<byte[]> ANSWERS = RUNS.stream()
            .map(one -> LifelineProof.answer(
                    one.process(),
                    LifelineProof.socket(AT),
                    HERE,
                    LifelineProof.challenge(new byte[LifelineProof.NONCE])))
            .toList();

    private static final Map<Class<?>, Field[]> FIELDS = new ConcurrentHashMap<>();
    /** Fields that are constant, or known from the rest. */
    private static final Set<String> LEFT_OUT =
            Set.of("rules", "lease", "nonces", "connections", "lastConnection", "actions", "from", "pair");

    /** What can happen. */
    private enum Move {
        /** A fifth of the lease goes by. */
        TIME,
        /** More than a lease goes by, while whoever asks is frozen. */
        SLEEP,
        /** What was sent arrives: a dial, a challenge with its answer, or the end that a death has made. */
        ARRIVES,
        /** A dial comes to nothing, by a reset or a timeout. */
        FAILS,
        /** The process that has the address dies. */
        DIES,
        /** The second process takes the address. */
        TAKES,
        /** Somebody between resets the connection. */
        RESET,
        /** The listener ends the connection. */
        HANGS_UP,
        /** From now on nothing reaches the address. */
        SILENCE,
        /** From now on somebody else refuses and resets whatever reaches the address. */
        FORGED,
        /** Neither any more. */
        CLEARED,
        /** The second process is the one to be watched, for the first or for both. */
        NAMED
    }

    /** A move, and the connection that it strikes if it needs one: 0 for the older, 1 for the newer. */
    private record Step(Move move, int call) {
        static final List<Step> ALL = Stream.concat(
                        Stream.of(Move.values()).map(move -> new Step(move, 0)),
                        Stream.of(Move.ARRIVES, Move.FAILS, Move.RESET, Move.HANGS_UP)
                                .map(move -> new Step(move, 1)))
                .toList();
    }

    /** A dial, and the connection that comes of it. */
    private static final class Call {
        private final long number;
        private boolean open;
        private long heardAt;
        private byte[] challenge;
        private boolean ending;

        Call(long number) {
            this.number = number;
        }
    }

    /** One machine, and the world that it is in. */
    private static final class World {
        private final List<Action> ordered = new ArrayList<>();
        private final Certificates certificates;
        private final boolean[] dead = new boolean[2];
        private int living;
        private boolean taken;
        private boolean named;
        private long now = 2 * LEASE; // so a time that was never set is equally old in all states

        private final boolean forging;
        private boolean silent;
        private boolean forged;
        private int clearings;
        private final List<Call> calls = new ArrayList<>();
        private String violation;
        private boolean certified;

        World(SimLifelines.Makers makers, boolean forging) {
            this.forging = forging;
            certificates = makers.make(LEASE, () -> new byte[LifelineProof.NONCE]);
            on(new Event.Watch(Set.of(RUNS.get(0))), now);
            pump();
        }

        /** Returns false, and changes nothing, if that can't happen now. */
        boolean make(Step step) {
            switch (step.move) {
                case TIME -> {
                    now += STEP;
                    on(new Event.Wake(), now);
                }
                case SLEEP -> now += LEASE + STEP;
                case ARRIVES, FAILS, RESET, HANGS_UP -> {
                    if (step.call >= calls.size() || !make(step.move, calls.get(step.call))) {
                        return false;
                    }
                }
                case DIES -> {
                    if (living < 0) {
                        return false;
                    }
                    dead[living] = true;
                    calls.forEach(call -> call.ending = call.open);
                    living = -1;
                }
                case TAKES -> {
                    if (living >= 0 || taken) {
                        return false;
                    }
                    taken = true;
                    living = 1;
                }
                case SILENCE -> {
                    if (silent) {
                        return false;
                    }
                    silent = true;
                    forged = false;
                }
                case FORGED -> {
                    if (forged || !forging) {
                        return false;
                    }
                    forged = true;
                    silent = false;
                }
                case CLEARED -> {
                    if ((!silent && !forged) || clearings == 2) {
                        return false;
                    }
                    clearings++;
                    silent = false;
                    forged = false;
                }
                case NAMED -> {
                    if (!taken || named) {
                        return false;
                    }
                    named = true;
                    on(new Event.Watch(Set.of(RUNS.get(1))), now);
                }
            }
            pump();
            return true;
        }

        private boolean make(Move move, Call call) {
            if (move == Move.ARRIVES) {
                return !silent && arrives(call);
            } else if (move == Move.FAILS && !call.open) {
                end(call, new Event.Failed(call.number));
            } else if (move == Move.RESET && call.open) {
                end(call, new Event.Ended(call.number, false));
            } else if (move == Move.HANGS_UP && call.open && !call.ending && (!forging || !isHeard(call))) {
                call.ending = true;
            } else {
                return false;
            }
            return true;
        }

        private boolean isHeard(Call call) {
            return now - call.heardAt <= LEASE;
        }

        private boolean arrives(Call call) {
            if (!call.open && (forged || living < 0)) {
                end(call, new Event.Refused(call.number));
            } else if (!call.open) {
                call.open = true;
                on(new Event.Connected(call.number, HERE), now);
            } else if (call.ending) {
                end(call, new Event.Ended(call.number, true)); // it was on its way before anybody forged anything
            } else if (call.challenge == null) {
                return false;
            } else if (forged) {
                end(call, new Event.Ended(call.number, false));
            } else {
                byte[] answer = ANSWERS.get(living);
                call.challenge = null;
                call.heardAt = now;
                on(new Event.Answered(call.number, answer), now);
                on(new Event.Wake(), now);
            }
            return true;
        }

        private void end(Call call, Event how) {
            calls.remove(call);
            on(how, now);
        }

        private int indexOf(long connection) {
            int index = calls.size() - 1;
            while (index >= 0 && calls.get(index).number != connection) {
                index--;
            }
            return index;
        }

        private void on(Event event, long at) {
            ordered.addAll(certificates.on(event, at));
        }

        /** Returns the actions since the last call. */
        private List<Action> takeActions() {
            List<Action> taken = List.copyOf(ordered);
            ordered.clear();
            return taken;
        }

        private void pump() {
            for (Action action : takeActions()) {
                if (action instanceof Action.Dial dial) {
                    calls.add(new Call(dial.connection()));
                } else if (action instanceof Action.Challenge asked) {
                    calls.get(indexOf(asked.connection())).challenge = asked.bytes();
                } else if (action instanceof Action.HangUp hangUp) {
                    calls.removeIf(call -> call.number == hangUp.connection());
                } else if (action instanceof Action.CertifiedDead found) {
                    certified = true;
                    for (int i = 0; i < RUNS.size(); i++) {
                        if (RUNS.get(i).process().equals(found.process()) && !dead[i]) {
                            violation = "process " + i + " was found dead and lives";
                        }
                    }
                }
            }
        }

        /** All that makes a difference from here on. */
        String image() {
            StringBuilder image = new StringBuilder();
            image.append(dead[0]).append(dead[1]).append(living).append(taken).append(named);
            image.append(silent).append(forged).append(clearings);
            for (Call call : calls) {
                image.append(Math.min(now - call.heardAt, LEASE + 1));
                image.append(call.open).append(call.challenge != null).append(call.ending);
            }
            add(image, certificates, Certificates.class);
            return image.toString();
        }

        private void add(StringBuilder image, Object of, Class<?> type) {
            for (Field field : FIELDS.computeIfAbsent(type, Class::getDeclaredFields)) {
                if (Modifier.isStatic(field.getModifiers()) || field.isSynthetic()) {
                    continue;
                }
                String name = field.getName();
                if (LEFT_OUT.contains(name)) {
                    continue;
                }
                try {
                    field.setAccessible(true);

                    add(image, name, field.get(of));
                    image.append(' ');
                } catch (ReflectiveOperationException e) {
                    throw new LinkageError("A field can't be read.", e);
                }
            }
        }

        private void add(StringBuilder image, String name, Object value) {
            if (name.equals("again")) {
                image.append(value);
            } else if (name.equals("wakeAt") || name.equals("turnAt")) {
                image.append(Math.max(0, Math.min(LEASE + 1, (Long) value - now)));
            } else if (value instanceof Long time) {
                image.append(
                        name.equals("connection")
                                ? indexOf(time)
                                : Math.max(-LEASE - 1, Math.min(LEASE + 1, time - now)));
            } else if (value instanceof Map<?, ?> map) {
                map.forEach((key, each) -> add(image, key.toString(), each));
            } else if (value instanceof List<?> all) {
                all.forEach(each -> add(image, name, each));
            } else if (value instanceof Collection<?> all) {
                all.stream().map(Object::toString).sorted().forEach(image::append);
            } else if (value == null || value instanceof byte[]) {
                image.append(value != null);
            } else if (Set.of("Certificates", "KnownProcesses")
                            .contains(value.getClass().getNestHost().getSimpleName())
                    && !(value instanceof Enum)) {
                add(image, value, value.getClass());
            } else {
                image.append(value);
            }
        }
    }

    /** Both connections are made and answered. These steps do not count for the depth. */
    private static final List<Step> CONNECTING =
            Stream.of(0, 0, 1, 1).map(call -> new Step(Move.ARRIVES, call)).toList();

    private record Start(List<Step> history, int stepsLeft) {}

    /** How an exploration went. */
    private record Outcome(
            int states, int certified, Map<Move, Integer> moves, List<Step> violated, String violation) {}

    private static World replay(SimLifelines.Makers makers, boolean forging, List<Step> history) {
        World world = new World(makers, forging);
        history.forEach(world::make);
        return world;
    }

    private static Outcome explore(SimLifelines.Makers makers, boolean forging, int steps) {
        Set<String> known = new HashSet<>();
        Map<Move, Integer> moves = new EnumMap<>(Move.class);
        ArrayDeque<Start> todo = new ArrayDeque<>();
        for (int i = 0; i <= CONNECTING.size(); i++) {
            todo.add(new Start(CONNECTING.subList(0, i), steps));
        }
        int certified = 0;
        while (!todo.isEmpty()) {
            Start start = todo.poll();
            List<Step> history = start.history;
            World untouched = null;
            for (Step step : Step.ALL) {
                World world = untouched != null ? untouched : replay(makers, forging, history);
                if (!world.make(step)) {
                    untouched = world;
                    continue;
                }
                untouched = null;
                moves.merge(step.move, 1, Integer::sum);
                List<Step> longer = new ArrayList<>(history);
                longer.add(step);
                if (world.violation != null) {
                    return new Outcome(known.size(), certified, moves, longer, world.violation);
                }
                certified += world.certified ? 1 : 0;
                if (start.stepsLeft > 1 && known.add(world.image())) {
                    todo.add(new Start(longer, start.stepsLeft - 1));
                }
            }
        }
        return new Outcome(known.size(), certified, moves, List.of(), null);
    }

    @Test
    void nobody_is_ever_found_dead_who_lives() {

        for (boolean forging : new boolean[] {true, false}) {
            Outcome outcome = explore(CertificateMutants.REAL.certificates(), forging, STEPS);
            System.out.println("Exploration of certificates, " + STEPS + " steps deep, "
                    + (forging ? "refusals are forged: " : "listeners hang up: ") + outcome);

            assertThat(outcome.violation()).as("%s", outcome.violated()).isNull();
            assertThat(outcome.certified()).as("some are found dead").isPositive();
            Set<Move> moves = EnumSet.allOf(Move.class);
            moves.removeIf(move -> move == Move.FORGED && !forging);
            assertThat(outcome.moves().keySet()).isEqualTo(moves);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "takes a refusal at an address that never answered, true",
        "takes a refusal where it answered longer ago than a lease, true",
        "takes the end of a connection for death, true",
        "takes a reset for a refusal, false",
        "takes the end of one connection for that of the other, true",
        "takes a reset for an orderly end, true"
    })
    void a_mistake_is_found(String mistake, boolean forging) {
        SimLifelines.Makers makers = CertificateMutants.all().get(mistake).certificates();
        Outcome found = explore(makers, forging, STEPS);
        System.out.println("Exploration of certificates, who " + mistake + ": " + found);

        assertThat(found.violation()).isNotNull();
    }
}
