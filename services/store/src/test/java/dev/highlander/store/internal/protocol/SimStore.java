package dev.highlander.store.internal.protocol;

import static dev.highlander.store.internal.protocol.SimWorld.L;

import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A store with one server and ordered watches, such as Kubernetes, and the network that leads to it. */
class SimStore {
    final SimWorld world;
    private final Server only = new Server();
    private final List<Watch> watches = new ArrayList<>();
    private long lastVersion;
    private long downUntil;
    private long refusesUntil;

    static class Server {
        SimRecords records = SimRecords.NONE;
    }

    SimStore(SimWorld world) {
        this.world = world;
    }

    /** The server that gets the requests of a node. Operators and foreign electors pass null. */
    Server serverOf(SimNode node) {
        return only;
    }

    /** A request of a node. */
    interface Request {
        /** Returns when the request arrives, if it is sent now. */
        long arrival();

        /** Does the work on the server. Returns whether it has written. */
        boolean execute(Server server);

        /** Sends the reply. A request that is never answered times out. */
        void answer();
    }

    void serve(SimNode node, Request request, boolean isRead) {
        world.at(request.arrival(), () -> {
            if (isUp()) {
                request.execute(only);
                request.answer();
            }
        });
    }

    final boolean isUp() {
        return world.now() >= downUntil;
    }

    final SimRecords records() {
        return serverOf(null).records;
    }

    final String fresh() {
        return Long.toString(++lastVersion);
    }

    final void set(Server server, SimRecords records) {
        if (!records.equals(server.records)) {
            server.records = records;
            watches.removeIf(watch -> watch.isOver || !watch.node.follows(watch.number));
            for (Watch watch : List.copyOf(watches)) {
                if (watch.server == server) {
                    watch.hint();
                }
            }
        }
    }

    /** Executes a write or a batch now, much later or never, and brings its reply unless that is lost. */
    void write(SimNode node, List<Action.Write> writes, Consumer<Optional<Item>> reply) {
        boolean isBatch = writes.size() > 1;
        if (isBatch && !world.has(Fault.FAILOVER) && world.happens(Fault.BATCHES, 0.3)) {
            world.troubleFor(node.lease.replyLimit());
            writes.forEach(write -> write(node, List.of(write), lost -> {}));
            return;
        }
        boolean isKey = !RecordNames.isLife(writes.get(0).name());
        Request request = new Request() {
            private Optional<Item> result = Optional.empty();

            @Override
            public long arrival() {
                boolean isLost = node.isMute() || world.happens(Fault.LATE_WRITES, 0.02);
                return isLost ? Long.MAX_VALUE : world.trip(Fault.LATE_WRITES, isKey ? 0.5 : 0.08);
            }

            @Override
            public boolean execute(Server server) {
                boolean hasWritten = false;
                for (Action.Write write : writes) {
                    boolean isBlind = isBatch && world.mistakes.contains(Mutant.BATCH_UNCONDITIONAL);
                    hasWritten |= executeOne(server, isBlind ? server.records.atPresentVersion(write) : write);
                }
                return hasWritten;
            }

            private boolean executeOne(Server server, Action.Write write) {
                if (isKey && write instanceof Action.Create && world.happens(Fault.DELETE_BEFORE_CREATION, 1)) {
                    set(server, server.records.without(write.name()));
                }
                SimRecords before = server.records;
                result = SimStore.this.execute(server, write);
                if (isKey && result.isPresent()) {
                    world.strikeAfterAWrite(node);
                }
                return result.isPresent() || !before.equals(server.records);
            }

            @Override
            public void answer() {
                if (!node.isDeaf()) {
                    world.at(
                            world.trip(Fault.LATE_WRITES, 0.05),
                            () -> reply.accept(isBatch ? Optional.empty() : result));
                }
            }
        };
        serve(node, request, false);
    }

    final Optional<Item> execute(Server server, Action.Write write) {
        SimRecords.Outcome outcome = server.records.after(write, fresh(), world.mistakes);
        world.trace(
                () -> "store: " + SimWorld.brief(write) + (outcome.records().equals(server.records) ? " fails" : ""));
        set(server, outcome.records());
        return outcome.reply();
    }

    void follow(SimNode node, long number) {
        Watch watch = new Watch(node, number, serverOf(node));
        serve(node, watch, true);
        watches.add(watch);
    }

    // Faults.

    /** Ends the watches of a node, or of all nodes for null. Some fall silent, and the others report their end. */
    void breakWatches(SimNode node, double oddsOfSilence) {
        for (Watch watch : watches) {
            if (!watch.isOver && (node == null || node == watch.node)) {
                watch.end(world.chance(oddsOfSilence));
            }
        }
    }

    final void goDown(long length) {
        downUntil = Math.max(downUntil, world.troubleFor(length));
        breakWatches(null, 0.7);
    }

    /** Like a server that restarts: all connections end, and new requests fail at once. */
    final void refuse(long length) {
        refusesUntil = Math.max(refusesUntil, world.troubleFor(length));
        breakWatches(null, 0);
    }

    final boolean refuses() {
        return world.now() < refusesUntil;
    }

    final void restore(SimRecords backup) {
        goDown(world.mistakes.contains(Mutant.QUICK_RESTORE) ? 0 : world.longestLease() / 4 * 5);
        serverOf(null).records = backup;
    }

    /** Deletes or edits one run or key, as an operator might. */
    final void tamper(boolean isLife, boolean deletes) {
        List<Item> items = records().items().values().stream()
                .filter(item -> RecordNames.isLife(item.name()) == isLife)
                .toList();
        if (items.isEmpty()) {
            return;
        }
        Item item = world.oneOf(items);
        Server server = serverOf(null);
        if (deletes) {
            execute(server, new Action.Delete(item));
        } else if (world.chance(0.8)) {
            execute(server, new Action.Replace(item, edit(item.content(), isLife)));
        } else { // a saved copy is applied after a deletion
            execute(server, new Action.Delete(item));
            world.at(
                    world.troubleFor(world.upTo(L / 100)),
                    () -> execute(server, new Action.Create(item.name(), item.content())));
        }
    }

    /** No edit raises a token or a lease. A node would obey that, and the judge would not know. */
    private Content edit(Content old, boolean isLife) {
        if (!isLife && !world.deadProcesses.isEmpty() && world.chance(0.3)) {
            return SimRecords.edited(old, ParsedRecord.ANNOUNCEMENT, world.oneOf(List.copyOf(world.deadProcesses)));
        }
        return switch (world.oneOf(List.of(0, 1, 2, 3, 4, 5))) {
            case 0 -> new Content("", old.since(), old.written(), old.seconds(), old.facts());
            case 1 -> new Content(old.holder(), 0, world.oneOf(List.of(0L, 1L, 2 * old.written())), 0, old.facts());
            case 2 -> SimRecords.edited(old, ParsedRecord.LEASE, world.oneOf(List.of("1", "", "soon")));
            case 3 -> SimRecords.edited(old, isLife ? ParsedRecord.OVER : ParsedRecord.LIFE, isLife ? "true" : "");
            case 4 -> SimRecords.edited(old, world.oneOf(List.of(ParsedRecord.TOKEN, ParsedRecord.SEAL)), "1");
            default -> SimRecords.edited(old, "remark", "keeps the seal");
        };
    }

    /** One list and the changes since. */
    private final class Watch implements Request {
        final SimNode node;
        final long number;
        final Server server;
        SimRecords read;
        SimRecords shown;
        long shownAt;
        long keysAreOldUntil;
        boolean isReading = true;
        boolean isBehind;
        boolean isOver;

        Watch(SimNode node, long number, Server server) {
            this.node = node;
            this.number = number;
            this.server = server;
        }

        void hint() {
            isBehind = true;
            if (!isReading) {
                isReading = true;
                serve(node, this, true);
            }
        }

        @Override
        public long arrival() {
            if (shown == null) {
                return node.isMute() ? Long.MAX_VALUE : world.now() + world.delay();
            }
            return world.happens(Fault.OLD_VIEWS, 0.1) ? world.troubleFor(world.upTo(L / 2)) : world.now();
        }

        @Override
        public boolean execute(Server from) {
            isBehind = false;
            read = world.mistakes.contains(Mutant.TORN_VIEW) ? torn() : from.records;
            return false;
        }

        @Override
        public void answer() {
            isOver |= node.isDeaf();
            if (isOver) {
                return;
            }
            SimRecords before = shown;
            SimRecords view = read;
            shown = view;
            shownAt = Math.max(shownAt, world.trip(Fault.OLD_VIEWS, 0.1));
            world.at(shownAt, () -> node.sees(number, before, view));
            isReading = false;
            if (isBehind) {
                hint();
            }
        }

        private SimRecords torn() {
            SimRecords view = server.records;
            if (shown != null && world.now() < keysAreOldUntil) {
                for (Item item : shown.items().values()) {
                    view = RecordNames.isLife(item.name()) ? view : view.with(item);
                }
            } else if (world.chance(0.1)) {
                keysAreOldUntil = world.now() + world.upTo(3 * L);
            }
            return view;
        }

        void end(boolean silently) {
            isOver = true;
            if (!silently) {
                world.at(Math.max(shownAt, world.now() + world.delay()), () -> node.viewEnds(number));
            }
        }
    }
}
