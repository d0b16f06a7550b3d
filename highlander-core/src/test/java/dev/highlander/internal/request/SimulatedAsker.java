package dev.highlander.internal.request;

import static dev.highlander.internal.request.SimulatedNodes.ANSWER_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Standstill;
import dev.highlander.internal.request.RollCall.Answers;
import dev.highlander.internal.request.StandstillMessage.Begin;
import dev.highlander.internal.request.StandstillMessage.Change;
import dev.highlander.internal.request.StandstillMessage.End;
import dev.highlander.internal.request.StandstillMessage.Here;
import dev.highlander.internal.request.StandstillMessage.Roll;
import dev.highlander.internal.request.StandstillMessage.Subject;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import dev.highlander.internal.shared.StoredRequests;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** One request. It takes the steps of {@link Requester} with a real roll call and a real store, or edits the note by hand. */
final class SimulatedAsker {
    final Change change;
    final boolean stores;
    final boolean editsByHand;
    /** The requests that this asker could know of, and that it must therefore overrule. */
    final Set<Change> follows = new HashSet<>();
    /** The roll call that goes with the text of the request. */
    final String lastCall;

    long diesAt = Long.MAX_VALUE;
    boolean diesAfterItsWrite;

    private final SimulatedNodes world;
    private final Map<Here, Set<Change>> knowledge;

    /** {@code knowledge} has the requests that a node knew when it gave an answer. */
    SimulatedAsker(
            SimulatedNodes world,
            Map<Here, Set<Change>> knowledge,
            Subject subject,
            boolean begins,
            boolean stores,
            boolean editsByHand) {
        this.world = world;
        this.knowledge = knowledge;
        this.stores = stores;
        this.editsByHand = editsByHand;
        this.lastCall = world.newId();
        String name = lastCall.substring(0, 8);
        Instant wallClock = Instant.ofEpochSecond(1_766_000_000L + world.random.nextInt(-20_000, 20_000));
        this.change = begins
                ? new Begin(new Standstill(subject.kind(), subject.name(), name, wallClock, stores))
                : new End(subject, wallClock, name);
    }

    /** Asks who is there. The write of {@code rival} comes between this asker's read and its write. */
    void ask(Runnable rival) {
        if (editsByHand) {
            editNote();
            return;
        }
        call(world.newId(), List.of(), answers -> {
            answers.nodes().forEach(each -> follows.addAll(knowledge.getOrDefault(each, Set.of())));
            if (stores) {
                world.notes.beforeNextWrite(rival);
            }
            tell(answers.highestVersion());
        });
    }

    /** Stores the request, and then tells the nodes. */
    void tell(long known) {
        SharedRecord record = stores
                ? write(known)
                : new SharedRecord(
                        change.subject().id(), Stamp.above(known, 0, world.newId()), StandstillMessage.write(change));
        if (!diesAfterItsWrite) {
            call(lastCall, List.of(record.text()), answers -> {});
        }
    }

    private SharedRecord write(long known) {
        try {
            String id = change.subject().id();
            SharedRecord written =
                    new StoredRequests(world.notes, world::newId).write(id, StandstillMessage.write(change), known);
            assertThat(written.stamp().version())
                    .as("the version of a note rises")
                    .isGreaterThan(world.versions.getOrDefault(id, 0L));
            world.versions.put(id, written.stamp().version());
            follows.addAll(world.writes);
            world.writes.add(change);
            return written;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private void editNote() {
        world.notes.keep(change.subject().id(), change instanceof Begin ? StandstillMessage.write(change) : "");
        world.versions.remove(change.subject().id());
        world.writes.add(change);
    }

    private void later(long time, Runnable work) {
        if (time < diesAt) {
            world.at(time, work);
        }
    }

    private void call(String id, List<String> preamble, Consumer<Answers> then) {
        Roll roll = new Roll(id, Optional.of(change.subject()));
        Call call = new Call(
                new RollCall(roll, preamble, Optional.empty(), List.of(), true, ANSWER_NANOS, world.now), then);
        world.others.add(call);
        call.step(List.of());
    }

    private final class Call implements Consumer<String> {
        private final RollCall machine;
        private final Consumer<Answers> then;
        private long timer;

        Call(RollCall machine, Consumer<Answers> then) {
            this.machine = machine;
            this.then = then;
        }

        @Override
        public void accept(String text) {
            step(List.of(text));
        }

        void step(List<String> heard) {
            if (world.now >= diesAt || machine.result().isPresent()) {
                world.others.remove(this);
                return;
            }
            machine.on(heard, world.now).forEach(world::send);
            machine.result().ifPresent(then);
            if (timer != machine.wakeAt()) {
                timer = machine.wakeAt();
                later(timer, () -> step(List.of()));
            }
        }
    }
}
