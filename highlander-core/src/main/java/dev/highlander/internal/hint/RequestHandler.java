package dev.highlander.internal.hint;

import dev.highlander.Standstill;
import dev.highlander.Standstill.Kind;
import dev.highlander.State;
import dev.highlander.internal.hint.MoveMessage.Begin;
import dev.highlander.internal.hint.MoveMessage.Contenders;
import dev.highlander.internal.hint.MoveMessage.Contends;
import dev.highlander.internal.hint.MoveMessage.End;
import dev.highlander.internal.hint.MoveMessage.Leave;
import dev.highlander.internal.hint.MoveMessage.Obeys;
import dev.highlander.internal.hint.MoveMessage.Present;
import dev.highlander.internal.hint.MoveMessage.Share;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Subscription;
import dev.highlander.time.DurationText;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the questions and requests of a {@link Requester}. On request, this node leaves a key to others or obeys a
 * standstill. No request can make the node start a child or keep a key.
 */
public final class RequestHandler {
    /** A separate logger, so that the command line can show who sent a request. */
    private static final System.Logger LOG = System.getLogger("dev.highlander.requests");

    private static final int MOST_REMEMBERED = 100;

    /** Identifies this handler, because a process may have several. */
    private final String id = UUID.randomUUID().toString();

    private final Locks locks;
    private final Supplier<List<LocalSingleton>> singletons;
    private final KnownStandstills standstills;
    /**
     * The latest requests about standstills, so that a repeated request does not undo a newer one. Used on the thread
     * of the lock service.
     */
    private final Set<MoveMessage> done = new LinkedHashSet<>();

    private @Nullable Subscription subscription; // guarded by this

    /** {@code singletons} returns the singletons that are open now. */
    public RequestHandler(Locks locks, Supplier<List<LocalSingleton>> singletons) {
        this.locks = locks;
        this.singletons = singletons;
        this.standstills = new KnownStandstills(locks.node());
    }

    public KnownStandstills standstills() {
        return standstills;
    }

    /** Called when the first singleton opens, and when the last one has closed. */
    public synchronized void haveSingletons(boolean some) {
        if (some && subscription == null) {
            Subscription heard = locks.messages()
                    .map(nodes -> nodes.listen(text -> hear(nodes, text)))
                    .orElse(() -> {});
            Subscription told =
                    locks.notes().map(notes -> notes.listen(this::recall)).orElse(() -> {});
            Subscription reached = locks.listen(this::reached);
            subscription = () -> {
                heard.close();
                told.close();
                reached.close();
            };
        } else if (!some && subscription != null && standstills.all().isEmpty()) {
            // During a standstill the node keeps listening, or it would miss the end.
            subscription.close();
            subscription = null;
        }
    }

    private void recall(Map<String, String> notes) {
        standstills.recall(Requester.standstillsIn(notes)).forEach(each -> tell(describe(each)));
        singletons.get().forEach(LocalSingleton::standstillsChanged);
    }

    /**
     * Announces this node's standstills after a reconnect. If a standstill has ended meanwhile, other nodes resend the
     * request that ended it.
     */
    private void reached(Condition condition) {
        if (condition.isReached()) {
            locks.messages().ifPresent(nodes -> MessageCodec.send(nodes, MoveMessage.write(present())));
        }
    }

    private List<MoveMessage> present() {
        return standstills.all().stream().<MoveMessage>map(Present::new).toList();
    }

    /** Runs on the thread of the lock service. */
    private void hear(Messages nodes, String text) {
        List<MoveMessage> answers = new ArrayList<>();
        for (MoveMessage message : MoveMessage.parse(text)) {
            if (message instanceof Contenders question) {
                share(question.key()).ifPresent(share -> answers.add(answer(question.key(), share)));
            } else if (message instanceof Leave request && request.id().equals(id)) {
                leave(request);
                answers.add(answer(request.key(), Share.LEAVES));
            } else if (message instanceof Begin begin) {
                begin(begin).ifPresent(answers::add);
            } else if (message instanceof End end) {
                end(end).ifPresent(answers::add);
            } else if (message instanceof MoveMessage.Standstills) {
                answers.addAll(present());
            } else if (message instanceof Present present) {
                missedEnd(present.what()).ifPresent(answers::add);
            }
        }
        MessageCodec.send(nodes, MoveMessage.write(answers));
    }

    private Contends answer(Key key, Share share) {
        return new Contends(id, key, share, locks.node().name());
    }

    private void leave(Leave request) {
        String line = request.asker() + " asked this node to leave the key to others for "
                + DurationText.of(Duration.ofNanos(request.nanos()));
        for (LocalSingleton singleton : of(request.key())) {
            if (singleton.share() != Share.LEAVES && request.nanos() > 0) { // a move repeats its request; log it once
                singleton.report(() -> LOG.log(Level.INFO, singleton.key() + ": " + line));
            }
            if (request.nanos() > MoveMachine.MAKE_WAY_NANOS) {
                singleton.stepDown(request.nanos());
            } else {
                singleton.makeWay(request.nanos()); // this is part of a move
            }
        }
    }

    private boolean isFirst(MoveMessage request) {
        boolean first = done.add(request);
        if (done.size() > MOST_REMEMBERED) {
            done.remove(done.iterator().next());
        }
        return first;
    }

    private Optional<MoveMessage> begin(Begin request) {
        Standstill what = request.what();
        if (isFirst(request) && standstills.begin(what)) {
            tell(describe(what));
            singletons.get().forEach(LocalSingleton::standstillsChanged);
        }
        return obeys(what.kind(), what.name());
    }

    private Optional<MoveMessage> end(End request) {
        Standstill ended = isFirst(request) ? standstills.end(request.id()) : null;
        if (ended != null) {
            tell(request.asker() + " has ended this: " + ended);
            singletons.get().forEach(LocalSingleton::standstillsChanged);
        }
        return obeys(request.kind(), request.name());
    }

    /** Returns the latest request about the standstill {@code what}, if that request ended the standstill. */
    private Optional<MoveMessage> missedEnd(Standstill what) {
        return done.stream()
                .filter(each -> StandstillMachine.about(each).equals(MoveMessage.idOf(what)))
                .reduce((earlier, later) -> later)
                .filter(latest -> latest instanceof End end && end.at().isAfter(what.since()));
    }

    /** Returns this node's answer, if it is the named node or has a singleton of the named key. */
    private Optional<MoveMessage> obeys(Kind kind, String name) {
        List<LocalSingleton> concerned = kind == Kind.NODE ? singletons.get() : of(Key.parse(name));
        if (kind == Kind.NODE ? !standstills.isHere(name) : concerned.isEmpty()) {
            return Optional.empty();
        }
        boolean busy = concerned.stream()
                .anyMatch(each -> standstills.of(each.key()).isPresent()
                        && each.state() != State.STANDBY
                        && each.state() != State.CLOSED);
        return Optional.of(
                new Obeys(id, MoveMessage.idOf(kind, name), busy, locks.node().name()));
    }

    private static String describe(Standstill what) {
        return what + (what.kind() == Kind.NODE ? "; nothing runs here" : "; no node runs it")
                + " until somebody ends that";
    }

    /** Logs {@code line} once, not for each singleton. */
    private void tell(String line) {
        singletons.get().stream().findFirst().ifPresent(any -> any.report(() -> LOG.log(Level.INFO, line)));
    }

    /** This node's relation to {@code key}. If several local singletons claim the key, the strongest relation counts. */
    private Optional<Share> share(Key key) {
        return of(key).stream()
                .map(LocalSingleton::share)
                .filter(Objects::nonNull)
                .min(Comparator.naturalOrder());
    }

    private List<LocalSingleton> of(Key key) {
        return singletons.get().stream()
                .filter(each -> each.key().normal().equals(key.normal()))
                .toList();
    }
}
