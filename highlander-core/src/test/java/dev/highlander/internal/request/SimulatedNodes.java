package dev.highlander.internal.request;

import dev.highlander.Standstill;
import dev.highlander.internal.request.StandstillMachine.Action;
import dev.highlander.internal.request.StandstillMessage.Change;
import dev.highlander.internal.request.StandstillMessage.Here;
import dev.highlander.internal.request.StandstillMessage.Roll;
import dev.highlander.internal.request.StandstillMessage.Stand;
import dev.highlander.internal.shared.NotesInMemory;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.StoredRequests;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** Nodes with real machines, their channel and their store, in simulated time. All faults end at {@link #calmAt}. */
final class SimulatedNodes {
    static final long MILLI = 1_000_000;
    static final long SECOND = 1000 * MILLI;
    static final long ANSWER_NANOS = SECOND;
    /** The longest time of a text or a read, without faults. */
    static final long LATENCY = 5 * MILLI;

    /** The kinds of stores that a lock service may have. */
    enum Store {
        NONE,
        TABLE_MISSING,
        THERE
    }

    /** Checks a node. */
    interface Watcher {
        void afterStep(Node node);

        void beforeAnswer(Node node, Roll roll, Here answer);
    }

    private record Event(long at, long number, Runnable work) {}

    final Random random;
    final NotesInMemory notes;
    final List<Node> nodes = new ArrayList<>();
    /** The askers. */
    final List<Consumer<String>> others = new ArrayList<>();
    /** Each request that the store has taken, in order. */
    final List<Change> writes = new ArrayList<>();

    /** The version of each note that has one. */
    final Map<String, Long> versions = new HashMap<>();

    long now;
    long calmAt;
    /** The share of texts that are lost. As many are doubled, and as many are late. */
    double loss;

    int texts;

    private final StandstillSim.Parts parts;
    private final Store store;
    private final Watcher watcher;
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
    private final Map<String, List<StandstillMessage>> parsed = new HashMap<>();
    private long number;

    SimulatedNodes(long seed, StandstillSim.Parts parts, Store store, Watcher watcher) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.parts = parts;
        this.store = store;
        this.watcher = watcher;
        this.notes = parts.notes();
    }

    void at(long time, Runnable work) {
        events.add(new Event(Math.max(now, time), number++, work));
    }

    void runUntil(long end) {
        for (Event next = events.peek(); next != null && next.at <= end; next = events.peek()) {
            now = next.at;
            events.remove().work.run();
        }
        now = end;
    }

    /** The end of a fault that begins now. */
    long faultEnd(long longest) {
        return Math.min(calmAt, now + random.nextLong(longest));
    }

    String newId() {
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }

    /** Sends to everybody. Each copy has its own fate. */
    void send(String text) {
        texts++;
        List.copyOf(nodes).forEach(node -> carry(() -> node.receive(text)));
        List.copyOf(others).forEach(other -> carry(() -> other.accept(text)));
    }

    private void carry(Runnable arrival) {
        for (int copies = isUnlucky() ? 0 : isUnlucky() ? 2 : 1; copies > 0; copies--) {
            at(isUnlucky() ? faultEnd(15 * SECOND) : now + latency(), arrival);
        }
    }

    private boolean isUnlucky() {
        return now < calmAt && random.nextDouble() < loss;
    }

    private long latency() {
        return random.nextLong(MILLI, LATENCY);
    }

    Node start(String name) {
        Node node = new Node(name);
        nodes.add(node);
        node.connect();
        return node;
    }

    /** One process. It stands in for {@link StandstillRunner}. */
    final class Node {
        final String name;
        final StandstillMachine machine;
        /** The requests whose texts have reached this process. */
        final Set<Change> heard = new HashSet<>();
        /** The requests that the process had heard or read when a roll call first reached it, by call. */
        final Map<String, Set<Change>> knewAt = new HashMap<>();
        /** The number of writes at that moment. */
        final Map<String, Integer> writesAt = new HashMap<>();

        Map<String, Standstill> obeys = Map.of();
        /** The number of writes that the latest read has shown. */
        int readWrites;

        long frozenUntil;
        long deafUntil;
        long muteUntil;
        long readsFailUntil;
        long readsHangUntil;
        long readsCrawlUntil;

        private final String id = newId();
        private final long clockOffset = random.nextLong(100_000 * SECOND);
        private final List<LongFunction<List<Action>>> waiting = new ArrayList<>();
        private long timer = Long.MAX_VALUE;
        private long lastReadEnd;
        private boolean killed;

        private Node(String name) {
            this.name = name;
            this.machine = parts.machine(id, List.of(name), store != Store.NONE, ANSWER_NANOS);
        }

        void kill() {
            killed = true;
            nodes.remove(this);
        }

        void cutOff(long until) {
            deafUntil = Math.max(deafUntil, until);
            muteUntil = Math.max(muteUntil, until);
            readsFailUntil = Math.max(readsFailUntil, until);
            at(until, this::connect);
        }

        boolean isInformed() {
            return machine.isInformed(now + clockOffset);
        }

        private void connect() {
            if (store != Store.NONE && now >= readsFailUntil) {
                at(lastReadEnd, snapshot());
                at(lastReadEnd, () -> step(machine::connected));
            } else {
                step(machine::connected);
            }
        }

        private Runnable snapshot() {
            List<SharedRecord> records = StoredRequests.recordsIn(notes.all());
            int count = writes.size();
            return () -> step(time -> {
                readWrites = count;
                return machine.read(records, time);
            });
        }

        void receive(String text) {
            if (now < deafUntil) {
                return;
            }
            step(time -> {
                for (StandstillMessage each : parsed.computeIfAbsent(text, StandstillMessage::parse)) {
                    if (each instanceof Change change) {
                        heard.add(change);
                    } else if (each instanceof Roll roll) {
                        knewAt.putIfAbsent(roll.call(), knows());
                        writesAt.putIfAbsent(roll.call(), writes.size());
                    }
                }
                return machine.hear(text, time);
            });
        }

        private Set<Change> knows() {
            Set<Change> all = new HashSet<>(heard);
            all.addAll(writes.subList(0, readWrites));
            return all;
        }

        /** Runs the event now, or after all earlier ones when the process thaws. */
        private void step(LongFunction<List<Action>> event) {
            waiting.add(event);
            if (waiting.size() == 1) {
                work();
            }
        }

        private void work() {
            if (now < frozenUntil) {
                at(frozenUntil, this::work);
                return;
            }
            while (!killed && !waiting.isEmpty()) {
                List<Action> actions = waiting.remove(0).apply(now + clockOffset);
                watcher.afterStep(this);
                actions.forEach(this::carryOut);
                long wakeAt = machine.wakeAt(now + clockOffset) - clockOffset;
                if (wakeAt < timer) {
                    timer = wakeAt;
                    at(wakeAt, () -> wake(wakeAt));
                }
            }
        }

        private void wake(long plannedAt) {
            if (timer == plannedAt) {
                timer = Long.MAX_VALUE;
                step(machine::tick);
            }
        }

        private void carryOut(Action action) {
            if (action instanceof Action.Say say) {
                say(say.text());
            } else if (action instanceof Action.Load load) {
                load(load.number());
            } else if (((Action.Answer) action).question() instanceof Roll roll) {
                String trouble = machine.trouble();
                Here here = new Here(
                        roll.call(),
                        id,
                        name,
                        name,
                        machine.highestVersion(),
                        Stand.FREE,
                        trouble,
                        List.of(),
                        "",
                        false,
                        "");
                watcher.beforeAnswer(this, roll, here);
                say(StandstillMessage.write(here));
            }
        }

        private void say(String text) {
            if (now >= muteUntil) {
                send(text);
            }
        }

        private void load(long read) {
            if (now < readsHangUntil) {
                return;
            }
            lastReadEnd = Math.max(lastReadEnd, now < readsCrawlUntil ? faultEnd(15 * SECOND) : now + latency());
            if (now < readsFailUntil) {
                at(lastReadEnd, () -> step(time -> machine.failed(read, "The table is locked.", time)));
                return;
            }
            if (store == Store.THERE) {
                at(lastReadEnd, snapshot());
            }
            at(lastReadEnd, () -> step(time -> machine.loaded(read, store == Store.THERE, time)));
        }
    }
}
