package dev.highlander.internal.singleton.hints;

import dev.highlander.Standstill;
import dev.highlander.internal.access.OptionalRecords;
import dev.highlander.internal.location.Locatable;
import dev.highlander.internal.location.LocationMessage;
import dev.highlander.internal.location.LocationRunner;
import dev.highlander.internal.request.LocalSingleton;
import dev.highlander.internal.request.MoveHandler;
import dev.highlander.internal.request.StandstillRunner;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.time.Agenda;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The handlers of locations, moves, drains and pauses that the singletons of one node share. */
public final class NodeHints {
    private final Locks locks;
    private final LocationRunner locations;
    private final Supplier<List<Locatable>> locatables;
    final MoveHandler moves;
    final StandstillRunner standstills;
    private volatile int serverPort;

    public <S extends LocalSingleton & Locatable> NodeHints(Locks locks, Supplier<List<S>> singletons) {
        this.locks = locks;
        this.locatables = () -> List.copyOf(singletons.get());
        this.locations = new LocationRunner(locks, locatables);
        this.moves = new MoveHandler(locks, () -> List.copyOf(singletons.get()));
        this.standstills = new StandstillRunner(locks, () -> List.copyOf(singletons.get()));
    }

    /** Call this when the first singleton opens. */
    public void begin(Agenda decisions) {
        locations.haveSingletons(true);
        moves.haveSingletons(true);
        standstills.begin(decisions);
    }

    /** Call this when the last singleton has closed. */
    public void end() {
        locations.haveSingletons(false);
        moves.haveSingletons(false);
        standstills.end();
    }

    public LocationRunner locations() {
        return locations;
    }

    /** Sets the port that replaces 0 in the address of this node. A framework knows it only once its server has started. */
    public void useServerPort(int port) {
        serverPort = port;
        locatables.get().forEach(locations::changed);
    }

    @Nullable
    URI withServerPort(@Nullable URI address) {
        return address == null ? null : LocationMessage.withPortForZero(address, serverPort);
    }

    /** A pause of a shared key pauses all its jobs. It comes before a drain, during which these jobs may go on. */
    public Optional<Standstill> standstillOf(Key key, Optional<Key> sharedKey, boolean onlyStored) {
        Optional<Standstill> own = standstills.of(key, onlyStored);
        boolean isPaused = own.isPresent() && own.get().kind() == Standstill.Kind.KEY;
        return isPaused || sharedKey.isEmpty() ? own : standstills.of(sharedKey.get(), onlyStored);
    }

    /** Makes pauses outlast a restart, if the lock service keeps no notes but can store the records of jobs. */
    public void copyPauses() {
        if (locks.notes().isEmpty()) {
            OptionalRecords.of(locks).ifPresent(standstills::copyPausesTo);
        }
    }
}
